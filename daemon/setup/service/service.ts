/** What a service runs: `<program> run --data <data>`. */
export interface ServiceSettings {
  /** The absolute path of `gpumeshd`. It stays the same when another version is put in. */
  readonly program: string;
  /** The daemon's data folder. */
  readonly data: string;
  /** The daemon's NODE_COMPILE_CACHE. */
  readonly compileCache: string;
}

/** The lines of `endOfLog`. */
export const END_OF_LOG_LINES = 10;

export type ServiceState =
  | { readonly kind: "absent" }
  | { readonly kind: "stopped" }
  /** `restarts` counts how often the daemon has ended by itself since the last `start`. */
  | { readonly kind: "running"; readonly restarts: number };

/**
 * Keeps one daemon running on this machine, also after the daemon has failed. Jobs outlive `stop`, and the next daemon
 * adopts them.
 */
export interface Service {
  readonly kind: "systemd" | "supervisor";
  /** The command that prints the daemon's log. */
  readonly logCommand: string;
  /** What the operator has to do after a reboot; null if the daemon starts by itself. */
  readonly atBoot: string | null;
  /** The last lines of the log. */
  endOfLog(): Promise<string>;
  /** Makes or changes the service, without starting or stopping anything. */
  install(): Promise<void>;
  /** Does nothing if the service runs. */
  start(): Promise<void>;
  /** Resolves once the daemon has ended. Does nothing if the service does not run. */
  stop(): Promise<void>;
  /**
   * Ends the daemon and starts it anew, with the program that is now in its place. Once that has begun, it goes on
   * without this process.
   */
  restart(): Promise<void>;
  state(): Promise<ServiceState>;
  /** Removes the stopped service. Does nothing if there is none. */
  remove(): Promise<void>;
}
