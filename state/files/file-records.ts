import type { JobId, NodeId } from "../../model/ids.ts";
import { findGroup, isExportOpen, type JobExport } from "../../model/job/export.ts";
import { isLive, type JobRecord, type JobSummary, type JobSpec } from "../../model/job/job.ts";
import { resultsKey, type JobResults } from "../../model/job/results.ts";
import type { Copies } from "../../model/copies.ts";
import { listStoredParts } from "../../model/job/checkpoint.ts";
import { storedContents } from "../../model/job/retention.ts";
import { nameRepository } from "../../model/data/hub.ts";

export interface FileView {
  /** Results that were copied, want a copy, or were made on a pool's machine. They have their own records: an ended job never changes. */
  readonly copied: ReadonlyMap<JobId, JobResults>;
  /** By the id of the artifact. */
  readonly copies: ReadonlyMap<string, Copies>;
  readonly exports: ReadonlyMap<JobId, JobExport>;
  /** The jobs for which `isExportOpen` holds. */
  readonly exporting: ReadonlyMap<JobId, JobSummary>;
  /** Rises when a node has reported a lost or found copy. It is no part of the replicated state. */
  readonly audits: number;
  /** The jobs with results at risk, by the machine that made them. No set is empty. */
  readonly atRisk: ReadonlyMap<NodeId, ReadonlySet<JobId>>;
  /** The ids of the results that want a copy, and have never had one. */
  readonly uncopied: ReadonlySet<string>;
  /** The jobs that have not ended, and have inputs, a chain or a checkpoint. */
  readonly readers: ReadonlyMap<JobId, JobRecord>;
  /** The jobs that name each digest and are not removed, in no fixed order. */
  readonly owners: ReadonlyMap<string, readonly JobId[]>;
  /** The trees that jobs have had of the hub's files, by repository and key. It is a hint, and no part of the replicated state. */
  readonly hubTrees: ReadonlyMap<string, ReadonlyMap<string, string>>;
  /** The ids of the artifacts whose records name the node. */
  recordedOn(node: NodeId): ReadonlySet<string>;
}

/** A part of `State`: where copies of results are, and which jobs still need stored files. */
export class FileRecords implements FileView {
  readonly copied = new Map<JobId, JobResults>();
  readonly copies = new Map<string, Copies>();
  readonly atRisk = new Map<NodeId, Set<JobId>>();
  readonly uncopied = new Set<string>();
  readonly readers = new Map<JobId, JobRecord>();
  readonly owners = new Map<string, JobId[]>();
  readonly exports = new Map<JobId, JobExport>();
  readonly exporting = new Map<JobId, JobSummary>();
  readonly hubTrees = new Map<string, Map<string, string>>();
  audits = 0;
  readonly #copiesOn = new Map<NodeId, Set<string>>();
  readonly #resultsOn = new Map<NodeId, Set<string>>();
  readonly #jobs: ReadonlyMap<JobId, JobSummary>;
  readonly #onChange: (key: `${"results" | "copies" | "export"}/${string}`) => void;

  constructor(
    jobs: ReadonlyMap<JobId, JobSummary>,
    onChange: (key: `${"results" | "copies" | "export"}/${string}`) => void,
  ) {
    this.#jobs = jobs;
    this.#onChange = onChange;
  }

  recordedOn(node: NodeId): ReadonlySet<string> {
    return new Set([...(this.#copiesOn.get(node) ?? []), ...(this.#resultsOn.get(node) ?? [])]);
  }

  put(results: JobResults): void {
    this.#indexResults(results.job, false);
    this.copied.set(results.job, results);
    this.#indexResults(results.job, true);
    this.#onChange(`results/${results.job}`);
  }

  remove(job: JobId): void {
    this.#indexResults(job, false);
    if (this.copied.delete(job)) this.#onChange(`results/${job}`);
    if (!this.exports.delete(job)) return;
    for (const one of this.listCovered(job)) this.#indexExport(one);
    this.#onChange(`export/${job}`);
  }

  putExport(done: JobExport): void {
    this.exports.set(done.job, done);
    for (const job of this.listCovered(done.job)) this.#indexExport(job);
    this.#onChange(`export/${done.job}`);
  }

  /** The job of this number, or those of the array or sweep. */
  listCovered(id: JobId): readonly JobSummary[] {
    const job = this.#jobs.get(id);
    return job
      ? [job]
      : this.#jobs
          .values()
          .filter((one) => findGroup(one) === id)
          .toArray();
  }

  putCopies(copies: Copies): void {
    this.#indexCopies(copies.id, false);
    this.copies.set(copies.id, copies);
    this.#indexCopies(copies.id, true);
    this.#onChange(`copies/${copies.id}`);
  }

  removeCopies(id: string): void {
    this.#indexCopies(id, false);
    if (this.copies.delete(id)) this.#onChange(`copies/${id}`);
  }

  index(before: JobSummary | undefined, job: JobSummary): void {
    const reads =
      isLive(job) &&
      (job.spec.inputsFrom ?? job.spec.follows ?? job.spec.resumes?.isAwaited ?? job.steps) !== undefined;
    if (reads) this.readers.set(job.id, job);
    else this.readers.delete(job.id);
    this.#indexExport(job);
    if (before?.spec === job.spec && before.steps === job.steps) return;
    const [old, present] = [namedDigests(before), namedDigests(job)];
    if (old.size === 0 && present.size === 0) return;
    this.noteHubTrees(job.spec);
    for (const id of old.difference(present)) {
      const owners = this.owners.get(id) ?? [];
      owners.splice(owners.indexOf(job.id), 1);
      if (owners.length === 0) this.owners.delete(id);
    }
    for (const id of present.difference(old))
      if (this.owners.get(id)?.push(job.id) === undefined) this.owners.set(id, [job.id]);
  }

  noteHubTrees({ data = [] }: Pick<JobSpec, "data">): void {
    for (const one of data)
      if (one.hub && one.content)
        this.hubTrees.getOrInsert(nameRepository(one), new Map()).set(one.hub.key, one.content.id);
  }

  #indexExport(job: JobSummary): void {
    if (isExportOpen(this.exports, job)) this.exporting.set(job.id, job);
    else this.exporting.delete(job.id);
  }

  #indexResults(job: JobId, isIn: boolean): void {
    for (const { attempt, node, holders, atRisk, wantsCopy } of this.copied.get(job)?.parts ?? []) {
      if (atRisk !== undefined) setMembership(this.atRisk, node, job, isIn);
      const id = resultsKey(job, attempt, node);
      if (isIn && wantsCopy && holders.length === 1) this.uncopied.add(id);
      else this.uncopied.delete(id);
      for (const holder of holders) setMembership(this.#resultsOn, holder, id, isIn);
    }
  }

  #indexCopies(id: string, isIn: boolean): void {
    const { added = [], lacking = [] } = this.copies.get(id) ?? {};
    for (const node of [...added, ...lacking]) setMembership(this.#copiesOn, node, id, isIn);
  }
}

/** Of its uploads and checkpoints. */
export function namedDigests(job: JobSummary | undefined): ReadonlySet<string> {
  if (job === undefined || job.removed !== undefined) return new Set();
  const contents = [...storedContents(job.spec), ...(job.steps ?? []).flatMap(listStoredParts)];
  return new Set(contents.map(({ id }) => id));
}

function setMembership<T>(sets: Map<NodeId, Set<T>>, node: NodeId, value: T, isIn: boolean): void {
  const set = sets.get(node) ?? new Set<T>();
  if (isIn) sets.set(node, set.add(value));
  else if (set.delete(value) && set.size === 0) sets.delete(node);
}
