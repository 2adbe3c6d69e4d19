import { isFrozen } from "../../../migration/frozen.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { every } from "../../../runtime/periodic.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import type { PartHandle } from "../../executor/executor.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { PartContext } from "./part-context.ts";

const LOOK_EVERY_MS = 2_000;
/** As after SIGKILL. */
const OOM_EXIT_CODE = 137;
const OOM_VICTIM = "subprocess";

/** Notices when a part reaches its limit of memory or processes. A program that loses a worker may hang, or succeed. */
export class LimitWatch {
  readonly #context: PartContext;
  readonly #handle: PartHandle;
  readonly #entry: AssignedEntry;
  readonly #reached = new Set<string>();
  #reported = "";
  #hasBegun = false;

  constructor(context: PartContext, handle: PartHandle, entry: AssignedEntry) {
    this.#context = context;
    this.#handle = handle;
    this.#entry = entry;
  }

  /** Safe to repeat. */
  begin(signal: AbortSignal): void {
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    const check = async (): Promise<void> => {
      // The report comes a turn after the look, so that a job which has died of the limit gets no warning as well.
      await this.report([]);
      this.look();
    };
    every(LOOK_EVERY_MS, check, { signal, onError: (error) => this.#log(error) });
  }

  /** Reads the kernel's counters, which go when the executor ends the part. Never throws. */
  look(): void {
    try {
      for (const limit of this.#context.executor.limitsReached(this.#handle)) this.#reached.add(limit);
    } catch (error) {
      this.#log(error);
    }
  }

  /**
   * Adds a failure to exits that are all good, if a process was killed for lack of memory. Slurm ends such a job as OUT_OF_MEMORY.
   * A map counts its failed items instead, and an attempt of a frozen format ends by the rules under which it began.
   */
  withOomKill(exits: readonly ReportedExit[], serves: (command: string) => boolean): readonly ReportedExit[] {
    const { spec, attempt } = this.#entry;
    const limit = [...this.#reached].find((reached) => reached.startsWith("out of memory"));
    const isAllowed = spec.limits?.allowOomKills || spec.items !== undefined || isFrozen(attempt);
    const hasSucceeded = exits.every(({ command, code, endedBy }) =>
      endedBy === "itself" ? code === 0 : serves(command),
    );
    if (limit === undefined || isAllowed || !hasSucceeded) return exits;
    const reason = `${limit}; give more --memory, or --set resources.allowOomKills=true if the program survives this`;
    return [...exits, { command: OOM_VICTIM, code: OOM_EXIT_CODE, endedBy: "itself", reason }];
  }

  /** Warns of the limits, except one that is the reason of a failure among these exits. */
  async report(exits: readonly ReportedExit[]): Promise<void> {
    // The failure that is added to a stopped server counts only if the job would succeed.
    const wasStopped = exits.some(({ endedBy }) => endedBy !== "itself");
    const failures = exits.filter(
      ({ command, endedBy }) => endedBy === "itself" && !(wasStopped && command === OOM_VICTIM),
    );
    const isTold = (limit: string): boolean => failures.some(({ reason }) => reason?.startsWith(limit));
    const limits = [...this.#reached].filter((limit) => !isTold(limit)).join("; ");
    if (limits === "" || limits === this.#reported) return;
    const text = `${limits}. The job may lack the work of a process, so check its results`;
    await this.#context.storage.warn(this.#entry, "limitReached", text);
    this.#reported = limits;
  }

  #log(error: unknown): void {
    this.#context.log(
      `cannot check the limits of attempt ${this.#handle.id}: ${errorMessage(error)}`,
      "warn",
    );
  }
}
