import { isUnderMpirun } from "../../../model/job/ranks.ts";
import type { Executor, PartHandle } from "../../executor/executor.ts";
import { measureWork } from "./command-work.ts";
import { FailedRank } from "./failed-rank.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { isUserCommand } from "./part-plan.ts";
import { IdleDetector, type GpuActivity, type PartIdleness, type Work } from "./idle-detector.ts";
import { hangAfterMs } from "../../../model/job/hang.ts";

/** The resolution of the boot clock. */
const CLOCK_STEP_MS = 10;
/** The watch checks four times in the time after which a part counts as hanging, and at least this often. */
const LOOK_EVERY_MS_MAX = 30_000;

interface WatchedPart {
  readonly gpus: () => GpuActivity;
  /** Saves the stacks of its processes. Never rejects. */
  readonly dump: () => Promise<void>;
  /** For how long it has not been paused; 0 while it is. */
  readonly runningMs: () => number;
}

/**
 * Checks from time to time whether a part still does something: it prints output, or uses a CPU or a GPU. A restarted
 * daemon begins anew, because it does not know what happened before. So does the watch after a pause.
 *
 * If a hang ends the job, the part is dumped before it is reported as still. The leader waits for the reports of all
 * nodes, so no rank is ended, and takes its peers with it, before all stacks are saved.
 */
export class HangWatch {
  readonly #executor: Pick<Executor, "cpuMs">;
  readonly #part: PartHandle;
  readonly #entry: Pick<AssignedEntry, "spec" | "partIndex">;
  readonly #hangAfterMs: number;
  readonly #watched: WatchedPart;
  /** Null while the watch does not run. */
  #detector: IdleDetector | null = null;
  #failedRank: FailedRank | null = null;
  #resetAtMs = 0;
  #isLooking = false;
  #phase: "moving" | "dumped" | "still" = "moving";

  constructor(
    executor: Pick<Executor, "cpuMs">,
    part: PartHandle,
    entry: Pick<AssignedEntry, "spec" | "partIndex">,
    watched: WatchedPart,
  ) {
    this.#executor = executor;
    this.#part = part;
    this.#entry = entry;
    this.#hangAfterMs = hangAfterMs(entry.spec);
    this.#watched = watched;
  }

  /** As `IdleDetector.activity`. */
  get activity(): PartIdleness | null {
    if (this.#wasPaused) return null;
    const clockStart = Date.now() - performance.now();
    const seen = this.#detector?.activity(clockStart) ?? null;
    const still = seen === null || this.#phase === "still" ? seen : { ...seen, stillSinceMs: 0 };
    const failed = this.#failedRank?.describe(clockStart) ?? null;
    return failed === null
      ? still
      : { text: failed, stillSinceMs: still?.stillSinceMs ?? 0, rankFailed: true };
  }

  /**
   * Checks until the signal aborts. Does nothing if it runs already.
   *
   * @param commands the names of all commands that have started; the set may grow
   */
  begin(
    signal: AbortSignal,
    commands: ReadonlySet<string>,
    logOf: (command: string) => CommandLog | null,
  ): void {
    if (this.#detector !== null || signal.aborted || this.#hangAfterMs === Infinity) return;
    this.#reset();
    const everyMs = Math.min(this.#hangAfterMs / 4, LOOK_EVERY_MS_MAX);
    const timer = setInterval(() => void this.#look(commands, logOf), everyMs).unref();
    signal.addEventListener("abort", () => {
      clearInterval(timer);
      this.#detector = null;
      this.#failedRank = null;
    });
  }

  #reset(): void {
    this.#resetAtMs = performance.now();
    this.#detector = new IdleDetector(this.#entry, this.#hangAfterMs, this.#resetAtMs);
    if (isUnderMpirun(this.#entry.spec)) this.#failedRank = new FailedRank(this.#hangAfterMs);
  }

  /** Whether a pause lies in the time that the detector has seen. */
  get #wasPaused(): boolean {
    return this.#watched.runningMs() + CLOCK_STEP_MS < performance.now() - this.#resetAtMs;
  }

  async #look(commands: ReadonlySet<string>, logOf: (command: string) => CommandLog | null): Promise<void> {
    if (this.#wasPaused) this.#reset();
    const detector = this.#detector;
    if (this.#isLooking || detector === null) return;
    this.#isLooking = true;
    const found = await this.#measure(commands, logOf);
    const [mpirun, work] = [logOf("task-0"), found.get("task-0") ?? null];
    if (mpirun !== null && work !== null)
      await this.#failedRank?.look(performance.now(), work.outputBytes, mpirun);
    detector.look(performance.now(), found, this.#watched.gpus());
    if (!detector.isStill) this.#phase = "moving";
    else if (this.#phase === "moving" && this.#entry.spec.onHang !== undefined) {
      await this.#watched.dump();
      detector.disregard(performance.now(), await this.#measure(commands, logOf));
      // The next look shows whether the job has continued meanwhile.
      this.#phase = "dumped";
    } else this.#phase = "still";
    this.#isLooking = false;
  }

  /** Handles one file after the other, to keep the load on the machine low. */
  async #measure(
    commands: ReadonlySet<string>,
    logOf: (command: string) => CommandLog | null,
  ): Promise<ReadonlyMap<string, Work | null>> {
    const found = new Map<string, Work | null>();
    for (const command of commands) {
      const log = isUserCommand(command) ? null : logOf(command);
      if (log === null || log.ended) continue;
      found.set(command, await measureWork(this.#executor, this.#part, command, log).catch(() => null));
    }
    return found;
  }
}
