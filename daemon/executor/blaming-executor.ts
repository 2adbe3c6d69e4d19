import { DISK_FILLED_BY } from "../../model/job/part-report.ts";
import type { CommandExit, PartHandle } from "./executor.ts";
import { tokenEntry } from "./part-folder.ts";
import { ProcessExecutor } from "./process-executor.ts";
import { findTaggedProcesses } from "./processes/tagged-processes.ts";
import { sendSignal } from "./processes/processes.ts";

/** The exit code that shells give for a command that TERM has ended. */
const EXIT_TERM = 143;

/** Runs commands as processes. It can also end the commands of a job because of something that the job has done. */
export class BlamingExecutor extends ProcessExecutor {
  /** The job, such as `job 12`, that has just filled a disk of this node; null for none. */
  findCulprit = (): Promise<string | null> => Promise.resolve(null);
  readonly #reasons = new Map<string, string>();

  /** The live processes of the part. */
  processesOf(part: PartHandle): Promise<readonly number[]> {
    return findTaggedProcesses(tokenEntry(part));
  }

  /**
   * Ends all processes of the part. Each of its commands counts as failed by itself, for this reason.
   *
   * @param whileHeld is called while all processes of the part are suspended, before they are ended
   */
  async blame(id: string, reason: string, graceMs: number, whileHeld: () => void): Promise<void> {
    const found = (await this.list()).find(({ part }) => part.id === id);
    if (found === undefined) return;
    await this.#hold(found.part);
    whileHeld();
    this.#reasons.set(id, reason);
    const running = found.commands.filter(({ state }) => state.kind === "running");
    await Promise.all(running.map(({ name }) => this.stop(found.part, name, graceMs)));
  }

  override async wait(part: PartHandle, name: string, signal?: AbortSignal): Promise<CommandExit> {
    const exit = await super.wait(part, name, signal);
    const reason = this.#reasons.get(part.id);
    const { code, endedBy } = exit;
    const culprit =
      reason === undefined && endedBy === "itself" && code !== 0 ? await this.findCulprit() : null;
    if (culprit !== null && culprit !== `job ${Number.parseInt(part.id, 10)}`)
      return { ...exit, reason: `${DISK_FILLED_BY} ${culprit}` };
    if (reason === undefined || endedBy === "deadline" || (endedBy === "itself" && code === 0)) return exit;
    // A command that exits with 0 when it is asked to end has failed all the same.
    return { ...exit, code: code === 0 ? EXIT_TERM : code, endedBy: "itself", reason };
  }

  override async forgetPart(part: PartHandle): Promise<void> {
    await super.forgetPart(part);
    this.#reasons.delete(part.id);
  }

  /** Suspends all processes. TERM comes with CONT, so that they can end (`ask` in shim/stop.sh). */
  async #hold(part: PartHandle): Promise<void> {
    const held = new Set<number>();
    for (let before = -1; before < held.size;) {
      before = held.size;
      // A process that was not suspended yet may have started others.
      for (const pid of await this.processesOf(part)) if (sendSignal(pid, "SIGSTOP")) held.add(pid);
    }
  }
}
