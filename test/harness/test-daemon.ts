import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { closeSync, existsSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  cgroupFolders,
  findCgroup2,
  killCgroup,
  removeCgroup,
} from "../../daemon/executor/processes/cgroup.ts";
import { findTmpfs } from "../../daemon/executor/shim/deadline-file.ts";
import { removeShortPaths } from "../../daemon/executor/short-path.ts";
import { backoffMs } from "../../runtime/backoff.ts";
import { daemonProgram } from "../../package/programs.fixture.ts";

const START_MS_MAX = 60_000;
const END_MS_MAX = 60_000;
/** Most conditions call a daemon, so asking often would take more CPU than the work that is awaited. */
const LOOKS = { firstMs: 20, maxMs: 250 };

export interface TestDaemonOptions {
  readonly name: string;
  readonly address: string;
  /** The daemon's data folder. */
  readonly folder: string;
  /** The daemon's program; by default that of this repository. */
  readonly program?: string | undefined;
  /** Words to put before the daemon's command line, e.g. to run it in a network namespace. */
  readonly wrap: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** One daemon of a test mesh, as a separate process. */
export class TestDaemon {
  readonly name: string;
  readonly address: string;
  readonly folder: string;
  readonly #options: TestDaemonOptions;
  #process: ChildProcess | null = null;

  constructor(options: TestDaemonOptions) {
    this.#options = options;
    this.name = options.name;
    this.address = options.address;
    this.folder = options.folder;
  }

  /** Makes its data folder, as the first node of a new mesh. Returns the join token. */
  async init(...options: readonly string[]): Promise<string> {
    const words = [...this.#place(), ...options];
    if (this.#isLikeThisProcess()) return (await import("./set-up-node.ts")).initHere(words);
    const output = await this.run("init", "--no-start", ...words);
    const [token] = /gpumesh1\/\S+/.exec(output) ?? [];
    if (token === undefined) throw new Error(`gpumeshd init printed no join token: ${output}`);
    return token;
  }

  /** Makes its data folder, as a further node of a mesh. The node's own client context goes there too. */
  async join(token: string, ...options: readonly string[]): Promise<void> {
    const words = [...this.#place(), "--context-dir", join(this.folder, "context"), ...options];
    if (this.#isLikeThisProcess()) await (await import("./set-up-node.ts")).joinHere(token, words);
    else await this.run("join", token, "--no-start", ...words);
  }

  /** Runs the daemon's program with these arguments until it ends, and returns its output. Rejects if it fails. */
  async run(...words: readonly string[]): Promise<string> {
    const { code, output } = await this.attempt(...words);
    if (code !== 0) throw new Error(`gpumeshd ${words.join(" ")} exited with ${code}: ${output}`);
    return output;
  }

  /** Like `run`, for a command that is expected to fail. */
  async attempt(
    ...words: readonly string[]
  ): Promise<{ readonly code: number | null; readonly output: string }> {
    const child = this.#spawn(words, "pipe");
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream?.on("data", (chunk: Buffer) => (output += chunk.toString()));
    const code = await new Promise<number | null>((done) => child.once("close", done));
    return { code, output };
  }

  /** Moves its data folder to a tmpfs of this size, before its first start. Needs root. */
  moveToOwnDisk(size: string): void {
    const script = `cp -a "$1" "$1.copy"; mount -t tmpfs -o size=${size} none "$1"; cp -a "$1.copy/." "$1"`;
    execFileSync("sh", ["-ec", script, "sh", this.folder]);
  }

  /** Changes settings in its data folder, for its next start. */
  configure(settings: Readonly<Record<string, unknown>>): void {
    const path = join(this.folder, "daemon.json");
    writeFileSync(
      path,
      JSON.stringify({ ...(JSON.parse(readFileSync(path, "utf8")) as object), ...settings }),
    );
  }

  /** Resolves once the daemon serves. */
  async start(): Promise<void> {
    const ready = join(this.folder, "ready");
    rmSync(ready, { force: true });
    // With a pipe, the last lines could arrive after the daemon has ended and its folder is gone.
    const log = openSync(join(this.folder, "daemon.log"), "a");
    const child = this.#spawn(["run", "--data", this.folder], log);
    closeSync(log);
    this.#process = child;
    await untilOrThrow(
      () => {
        if (child.exitCode !== null || child.signalCode !== null)
          throw new Error(`${this.name} did not start: ${this.log()}`);
        return existsSync(ready);
      },
      START_MS_MAX,
      () => `${this.name} does not serve: ${this.log()}`,
      { firstMs: 20, maxMs: 20 },
    );
  }

  /** Kills only the daemon, with SIGKILL. Its shims and ranks go on. */
  kill(): Promise<void> {
    return this.#end("SIGKILL");
  }

  stop(): Promise<void> {
    return this.#end("SIGTERM");
  }

  /** Stops the daemon with SIGSTOP until `resume`. Its connections stay open. */
  pause(): void {
    this.#process?.kill("SIGSTOP");
  }

  resume(): void {
    this.#process?.kill("SIGCONT");
  }

  /**
   * Kills everything on the node with SIGKILL, which loses no write: daemon, shims, watcher, ranks, and the daemon's own
   * commands.
   */
  async killNode(): Promise<void> {
    const alive = (): readonly number[] => [...this.processes(), ...this.processesWith(`${this.folder}\0`)];
    const ended = this.#end("SIGKILL");
    const base = this.#cgroup();
    if (base !== null && existsSync(base)) await killCgroup(base);
    await ended;
    await untilOrThrow(
      () => {
        const left = alive();
        for (const pid of left) killProcess(pid);
        return left.length === 0;
      },
      END_MS_MAX,
      () => `processes of ${this.name} do not die: ${alive().join(", ")}`,
    );
  }

  /** Removes the daemon's files outside its data folder. Call it only after `killNode`. */
  async removeTraces(): Promise<void> {
    const tmpfs = findTmpfs();
    const instance = this.#instance();
    if (instance === null) return;
    removeShortPaths(this.folder);
    for (const folder of cgroupFolders(instance)) await removeCgroup(folder);
    if (tmpfs !== undefined) rmSync(join(tmpfs, instance), { recursive: true, force: true });
  }

  /** The shims, watcher and ranks of this node: all processes with its data folder in their arguments or environment. */
  processes(): readonly number[] {
    return this.processesWith(`${this.folder}/`);
  }

  /** Whether the daemon was started and has ended, by itself or by a signal. */
  get hasEnded(): boolean {
    const child = this.#process;
    return child === null || child.exitCode !== null || child.signalCode !== null;
  }

  /** The daemon's pid; 0 while it does not run. */
  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  /** An index up to which the raft log is on disk. Soon after a newer entry is synced, this index reaches it too. */
  syncedIndex(): number {
    // The file has two slots, see daemon/raft/log/synced-mark.ts.
    const bytes = readFileSync(join(this.folder, "raft", "last-synced"));
    return Math.max(...[8, 40].map((at) => (bytes.length < at + 8 ? 0 : Number(bytes.readBigUInt64BE(at)))));
  }

  log(): string {
    const path = join(this.folder, "daemon.log");
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  }

  /** The processes with the text in their arguments or environment, except the daemon itself. */
  processesWith(text: string): readonly number[] {
    const holds = (pid: number): boolean => {
      try {
        const environment = readFileSync(`/proc/${pid}/environ`, "utf8");
        const command = readFileSync(`/proc/${pid}/cmdline`, "utf8");
        return `${environment}\0${command}`.includes(text);
      } catch {
        return false;
      }
    };
    return readdirSync("/proc")
      .map(Number)
      .filter((pid) => pid > 0 && pid !== process.pid && pid !== this.pid && holds(pid));
  }

  #place(): readonly string[] {
    return ["--data", this.folder, "--name", this.name, "--advertise", this.address];
  }

  /** Whether it has this process's version and network. Then `init` and `join` need no process of their own, which takes a second of CPU. */
  #isLikeThisProcess(): boolean {
    const { program = daemonProgram, wrap } = this.#options;
    return program === daemonProgram && wrap.length === 0;
  }

  /** The name of the daemon's folder on tmpfs and of its cgroup; null before it is set up. */
  #instance(): string | null {
    const path = join(this.folder, "daemon.json");
    if (!existsSync(path)) return null;
    const { meshId } = JSON.parse(readFileSync(path, "utf8")) as { readonly meshId: string };
    return `gpumesh-${meshId}-${this.name}`;
  }

  #cgroup(): string | null {
    const root = findCgroup2(readFileSync("/proc/mounts", "utf8"));
    const instance = this.#instance();
    return root === undefined || instance === null ? null : join(root, instance);
  }

  #spawn(words: readonly string[], output: "pipe" | number): ChildProcess {
    const { wrap, program = daemonProgram, environment } = this.#options;
    const [command = process.execPath, ...rest] = [...wrap, process.execPath, program, ...words];
    return spawn(command, rest, {
      stdio: ["ignore", output, output],
      // The folder without a slash at its end marks commands that the daemon runs for itself. `processes` leaves those
      // out.
      env: { ...process.env, ...environment, GPUMESH_TEST_DAEMON: this.folder },
    });
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#process;
    this.#process = null;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;
    const exited = new Promise((done) => child.once("exit", done));
    child.kill(signal);
    await exited;
  }
}

/** Checks the condition repeatedly until it holds. Throws with `what` if that takes longer than `msMax`. */
export async function untilOrThrow(
  holds: () => boolean | Promise<boolean>,
  msMax: number,
  what: () => string,
  pace = LOOKS,
): Promise<void> {
  const deadline = performance.now() + msMax;
  for (let looks = 1; !(await holds()); looks++) {
    if (performance.now() > deadline) throw new Error(`not within ${msMax} ms: ${what()}`);
    await delay(backoffMs(pace, looks));
  }
}

/** The arguments of a process, each followed by NUL; empty if it has ended. */
export function commandOf(pid: number): string {
  return readOrEmpty(`/proc/${pid}/cmdline`);
}

/** Whether SIGSTOP or the freezer of cgroup v2 holds the process. */
export function isPaused(pid: number): boolean {
  const [, group] = /^0::(.*)$/m.exec(readOrEmpty(`/proc/${pid}/cgroup`)) ?? [];
  const events = readOrEmpty(`${findCgroup2(readOrEmpty("/proc/self/mounts"))}${group}/cgroup.events`);
  return /^frozen 1$/m.test(events) || /^State:\s+T/m.test(readOrEmpty(`/proc/${pid}/status`));
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** Whether the process is gpumesh-rsh. */
export function isRemoteShell(pid: number): boolean {
  return /^\/bin\/sh\0[^\0]*\/gpumesh-rsh\0/.test(commandOf(pid));
}

function killProcess(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has ended by itself meanwhile.
  }
}
