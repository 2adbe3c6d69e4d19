import type { JobId, NodeId } from "../../model/ids.ts";
import { isTerminal, type JobRecord } from "../../model/job/job.ts";
import type { JobResults } from "../../model/job/results.ts";
import type { Copies } from "../../model/copies.ts";

export interface FileView {
  /** Results that were copied, or made on a pool's machine. They have their own records: an ended job never changes. */
  readonly copied: ReadonlyMap<JobId, JobResults>;
  /** By the id of the artifact. */
  readonly copies: ReadonlyMap<string, Copies>;
  /** Rises when a node has reported a lost or found copy. It is no part of the replicated state. */
  readonly audits: number;
  /** The jobs with results at risk, by the machine that made them. No set is empty. */
  readonly atRisk: ReadonlyMap<NodeId, ReadonlySet<JobId>>;
  /** The jobs that have not ended, and have inputs or a checkpoint. */
  readonly readers: ReadonlyMap<JobId, JobRecord>;
}

/** A part of `State`: where copies of results are, and which jobs still need stored files. */
export class FileRecords implements FileView {
  readonly copied = new Map<JobId, JobResults>();
  readonly copies = new Map<string, Copies>();
  readonly atRisk = new Map<NodeId, Set<JobId>>();
  readonly readers = new Map<JobId, JobRecord>();
  audits = 0;
  readonly #onChange: (key: `${"results" | "copies"}/${string}`) => void;

  constructor(onChange: (key: `${"results" | "copies"}/${string}`) => void) {
    this.#onChange = onChange;
  }

  put(results: JobResults): void {
    this.#unindex(results.job);
    for (const { node, atRisk } of results.parts)
      if (atRisk !== undefined)
        this.atRisk.set(node, (this.atRisk.get(node) ?? new Set<JobId>()).add(results.job));
    this.copied.set(results.job, results);
    this.#onChange(`results/${results.job}`);
  }

  remove(job: JobId): void {
    this.#unindex(job);
    if (this.copied.delete(job)) this.#onChange(`results/${job}`);
  }

  putCopies(copies: Copies): void {
    this.copies.set(copies.id, copies);
    this.#onChange(`copies/${copies.id}`);
  }

  removeCopies(id: string): void {
    if (this.copies.delete(id)) this.#onChange(`copies/${id}`);
  }

  index(job: JobRecord): void {
    const reads = !isTerminal(job.state) && (job.spec.inputsFrom ?? job.steps) !== undefined;
    if (reads) this.readers.set(job.id, job);
    else this.readers.delete(job.id);
  }

  #unindex(job: JobId): void {
    for (const { node } of this.copied.get(job)?.parts ?? []) {
      const jobs = this.atRisk.get(node);
      if (jobs?.delete(job) === true && jobs.size === 0) this.atRisk.delete(node);
    }
  }
}
