import type { Logger } from "../../../runtime/logger.ts";
import { entryKey, type AssignedEntry } from "../../agent/ledger.ts";
import type { MeshAccess } from "../../mesh/leader-client.ts";
import { warnJob } from "../../mesh/warn-job.ts";
import { isLeaderless, reportCheckpoint } from "../report-checkpoint.ts";

/** Longer than the leader takes to lose a node. It ends the wait if only the link between two nodes is broken. */
const SILENT_MS_MAX = 15_000;
const GIVEN_UP =
  "another node of the job did not answer within the grace period, so the last save may be missing. To wait longer, submit the job with a longer stopGrace";

type Mesh = MeshAccess & { readonly log: Logger; readonly ending: AbortSignal };

/**
 * Decides for how long the last snapshot waits for a node of the gang that does not answer. A failed call cannot tell a
 * daemon that restarts from a dead machine, but the leader can.
 */
export class GangSilence {
  readonly #mesh: Mesh;
  readonly #entry: AssignedEntry;
  #since: number | null = null;

  constructor(mesh: Mesh, entry: AssignedEntry) {
    this.#mesh = mesh;
    this.#entry = entry;
  }

  answered(): void {
    this.#since = null;
  }

  /** To be called after each failed call. `endsAt` is as in `CoordinatorOptions`. */
  async mayAnswerAgain(endsAt: number): Promise<boolean> {
    if (this.#since === null)
      this.#mesh.log(
        `the last snapshot of attempt ${entryKey(this.#entry)} waits for a node that does not answer`,
      );
    this.#since ??= performance.now();
    if (performance.now() > Math.max(endsAt, this.#since + SILENT_MS_MAX)) {
      // It rejects only if this daemon ends, and then the next one takes the last snapshot.
      await warnJob(this.#mesh, this.#entry, "droppedSave", GIVEN_UP).catch(() => undefined);
      return false;
    }
    return reportCheckpoint(this.#mesh, this.#entry, {}).then(({ hasAllNodes }) => hasAllNodes, isLeaderless);
  }
}
