/** A batch system on three nodes of two slots each, and the lines that users type for it. */
export interface Contender {
  readonly name: "gpumesh" | "slurm";
  readonly environment: Readonly<Record<string, string>>;
  /** The words that run a shell in its network namespace, if it has its own. */
  readonly enter?: readonly string[];
  /** Submits a job of one slot, or an array of them, and prints its number. */
  submit(commandLine: string, members?: number): string;
  /** Submits a job that takes all nodes until it is cancelled. */
  readonly hold: string;
  /** Runs `true` and waits for it. */
  readonly run: string;
  readonly list: string;
  cancel(job: string): string;
  readonly cancelAll: string;
  /** How many jobs wait or run. */
  unfinished(): Promise<number>;
  /** The process that schedules. */
  controller(): Promise<number>;
  /** Kills that process with SIGKILL, and starts it again. */
  crash(): Promise<void>;
  stop(): Promise<void>;
}
