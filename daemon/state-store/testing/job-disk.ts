import type { JobId } from "../../../model/ids.ts";
import { isTerminal, isWholeJob, type JobRecord, type JobSummary } from "../../../model/job/job.ts";
import { inShort } from "../../../model/job/removal.ts";
import { recordAt, restoreRecord } from "../../../state/records.ts";
import type { RecordKey } from "../../../state/state-view.ts";
import { createState } from "../../../state/state.ts";

/** A state for test stores that, like a voter's, has the details of ended jobs only on a disk. */
export class JobDisk {
  readonly #changed = new Set<RecordKey>();
  readonly #stored = new Map<JobId, JobSummary>();
  readonly state = createState((key) => this.#changed.add(key));

  /** Stores the changed jobs, and leaves only summaries of the ended ones in the state. */
  flush(): void {
    for (const key of this.#changed) {
      const record = recordAt(this.state, key);
      if (record?.kind !== "job") continue;
      const { job } = record;
      this.#stored.set(job.id, job);
      if (isTerminal(job.state) && job.removed === undefined)
        restoreRecord(this.state, { kind: "job", job: inShort(job) });
    }
    this.#changed.clear();
  }

  /** As `Store.wholeJob`. */
  wholeJob(job: JobSummary): JobRecord | null {
    if (isWholeJob(job)) return job;
    const stored = this.#stored.get(job.id);
    return stored !== undefined && isWholeJob(stored) ? stored : null;
  }
}
