import type { TaskLaunch } from "../../../launch/launch.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import { hasFailedSince, type PartReport } from "../../../model/job/part-report.ts";
import { isUnderMpirun, partHasTasks } from "../../../model/job/ranks.ts";
import { saysPeerIsLost } from "./cause-in.ts";
import type { AssignedEntry } from "../ledger.ts";
import { ON_PREEMPT } from "./on-preempt.ts";
import { isUserCommand } from "./part-plan.ts";
import { READY_COMMAND } from "./ready-watch.ts";

/** After a remote command was cut off, the report waits this long for mpirun's own exit, which says more about the job. */
const REMOTE_FAILURE_GRACE_MS = 3_000;
/** After a rank has lost another one, the report waits this long for the other one's end, or for that of its node. */
export const LOST_PEER_GRACE_MS = 10_000;

/** How the commands of one part have ended, and which of these exits decide the job's result. */
export class PartExits {
  /** The leader has settled the first report of the exits. */
  areTaken = false;
  readonly #exits: Map<string, ReportedExit>;
  readonly #tasks: readonly TaskLaunch[];
  readonly #isUnderMpirun: boolean;
  /** The mesh has started other ranks too, and hears how they end. */
  readonly #hasPeers: boolean;
  readonly #doubts = new Set<symbol>();
  #isCutOff = false;
  #isKilledInPause = false;

  constructor({ exits, spec, attempt }: AssignedEntry, tasks: readonly TaskLaunch[]) {
    this.#exits = new Map(exits.map((exit) => [exit.command, exit]));
    this.#tasks = tasks;
    this.#isUnderMpirun = isUnderMpirun(spec);
    const partsWithTasks = attempt.parts.filter((_, index) => partHasTasks(spec, index)).length;
    this.#hasPeers = partsWithTasks > 1 || tasks.length > 1;
  }

  add(exit: ReportedExit): void {
    const isOurDoing = this.#isCutOff && exit.code !== 0 && this.#isTask(exit);
    const endedBy = isOurDoing ? "stopped" : exit.endedBy;
    const isFenced = this.#isKilledInPause && endedBy === "stopped";
    this.#exits.set(exit.command, { ...exit, endedBy: isFenced ? "deadline" : endedBy });
  }

  /** The part is killed without running again, so its commands have ended by their deadline. */
  killedInPause(): void {
    this.#isKilledInPause = true;
  }

  get(command: string): ReportedExit | undefined {
    return this.#exits.get(command);
  }

  has(command: string): boolean {
    return this.#exits.has(command);
  }

  /** Whether the command runs until it is stopped, also in a job that succeeds. */
  serves(command: string): boolean {
    return this.#tasks.some(({ name, serves }) => serves === true && name === command);
  }

  /** Every task that ends by itself has ended, and no exit is in doubt. */
  get areComplete(): boolean {
    return (
      this.#doubts.size === 0 && this.#tasks.every(({ name, serves }) => serves === true || this.has(name))
    );
  }

  /** Puts mpirun's exit in doubt: the exits are complete only after the returned function was called. */
  doubt(): () => void {
    if (!this.#isUnderMpirun) return () => undefined;
    const doubt = Symbol("doubt");
    this.#doubts.add(doubt);
    return () => void this.#doubts.delete(doubt);
  }

  /**
   * An agent of mpirun was killed, and the mesh now ends the ranks that it has left. If mpirun fails after that, the mesh has
   * ended it too, and the job is not charged.
   */
  cutOff(): void {
    this.#isCutOff = this.#isUnderMpirun;
  }

  /**
   * What to report after the newest report; null for nothing. A server that ends after its workers does not change the
   * result of a job whose workers have all succeeded. So the leader must know the workers' exits first.
   */
  toReport(said: PartReport | null): readonly ReportedExit[] | null {
    const exits = this.reportable(false);
    if (said?.kind !== "exited") return exits;
    return this.areTaken && hasFailedSince(said.exits, exits) ? exits : null;
  }

  /**
   * The exits that decide the job's result, the one to blame first.
   *
   * @param isEnding the whole part is being stopped
   */
  reportable(isEnding: boolean): readonly ReportedExit[] {
    return [...this.#exits.values()]
      .filter((exit) => this.#isTask(exit) || this.#isFailureOfJob(exit, isEnding))
      .toSorted((one, other) => Number(this.#hasLostPeer(one)) - Number(this.#hasLostPeer(other)));
  }

  /** How long after this exit the job ends, unless another exit explains more; null if the job goes on. */
  graceMs(exit: ReportedExit, isEnding: boolean): number | null {
    if (!this.#isTask(exit)) return this.#isFailureOfJob(exit, isEnding) ? REMOTE_FAILURE_GRACE_MS : null;
    if (exit.code === 0 && exit.endedBy === "itself") return null;
    return this.#hasLostPeer(exit) ? LOST_PEER_GRACE_MS : 0;
  }

  #isTask({ command }: ReportedExit): boolean {
    return this.#tasks.some(({ name }) => name === command);
  }

  #hasLostPeer({ reason }: ReportedExit): boolean {
    return this.#hasPeers && reason !== null && saysPeerIsLost(reason);
  }

  /**
   * A remote command's exit code goes to its caller, as with ssh, and the caller decides what it means: the job ends as
   * its tasks do. The same holds for a command that its caller stopped. But an mpirun may wait forever when the command
   * that holds its ranks on a node is gone. So that command must exit with 0, unless it is stopped with the part.
   * Commands that users run beside the job do not count, nor do `onPreempt` and the readiness check.
   */
  #isFailureOfJob({ command, code, endedBy }: ReportedExit, isEnding: boolean): boolean {
    if (isUserCommand(command) || command === ON_PREEMPT || command === READY_COMMAND) return false;
    if (endedBy !== "itself" && endedBy !== "stopped") return true;
    return this.#isUnderMpirun && code !== 0 && !(isEnding && endedBy === "stopped");
  }
}
