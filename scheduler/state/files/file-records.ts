import type { JobId } from "../../model/ids.ts";
import { isTerminal, type JobRecord } from "../../model/job/job.ts";
import type { JobResults } from "../../model/job/results.ts";

export interface FileView {
  /** Results that the leader has had copied. They have records of their own, because an ended job never changes. */
  readonly copied: ReadonlyMap<JobId, JobResults>;
  /** The jobs that have not ended, and have inputs or a checkpoint. */
  readonly readers: ReadonlyMap<JobId, JobRecord>;
}

/** A part of `State`: where copies of results are, and which jobs still need stored files. */
export class FileRecords implements FileView {
  readonly copied = new Map<JobId, JobResults>();
  readonly readers = new Map<JobId, JobRecord>();
  readonly #onChange: (key: `results/${string}`) => void;

  constructor(onChange: (key: `results/${string}`) => void) {
    this.#onChange = onChange;
  }

  put(results: JobResults): void {
    this.copied.set(results.job, results);
    this.#onChange(`results/${results.job}`);
  }

  remove(job: JobId): void {
    if (this.copied.delete(job)) this.#onChange(`results/${job}`);
  }

  index(job: JobRecord): void {
    const reads = !isTerminal(job.state) && (job.spec.inputsFrom ?? job.steps) !== undefined;
    if (reads) this.readers.set(job.id, job);
    else this.readers.delete(job.id);
  }
}
