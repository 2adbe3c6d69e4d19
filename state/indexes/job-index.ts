import sortedBTree from "sorted-btree";
import { listServers } from "../../model/job/server.ts";
import { describeGpuPart, gpuPartOf } from "../../model/job/gpu-part.ts";
import { type JobId, type PoolId, jobId } from "../../model/ids.ts";
import {
  activeAttempt,
  isLive,
  priorityPoints,
  type JobRecord,
  type JobSpec,
  type JobSummary,
  type Priority,
} from "../../model/job/job.ts";
import { isOwedStart } from "../../model/job/job-reservation.ts";
import { listNeededTools } from "../../model/job/needed-tools.ts";
import { ownRunMs } from "../../model/queueing/need.ts";
import { mayLeaveSpot } from "../../model/job/alternatives.ts";
import { isDeferred } from "../../model/job/job-change.ts";
import { movesUpFrom, runsUntil } from "../../model/job/time-limits.ts";
import { isResumable } from "../protection.ts";
import { preemptionCostOf, type PreemptionCost } from "../planning/preemption-cost.ts";
import { SavingIndex } from "./saving-index.ts";
import { listTightNodes, nameDiskShortages } from "../../model/job/disk-shortage.ts";
import { hasMissedStart } from "../../model/job/vain-preemptions.ts";
import { isSidecar } from "../../model/job/components.ts";
import { isPrepared } from "../components.ts";
import { splitComponents } from "../../model/job/component-specs.ts";

const { default: BTree } = sortedBTree;

/** Everything in a job's request that may affect the choice of its nodes, except its owner. */
export type ResourceRequest = Pick<
  JobSpec,
  | "pool"
  | "nodeCount"
  | "shape"
  | "gpu"
  | "spot"
  | "nodeLabels"
  | "nodeNames"
  | "sameLabel"
  | "volumes"
  | "container"
  | "sharedWorkingDirectory"
  | "onOneMachine"
  | "resumeBucket"
  | "uploadedEnvironment"
  | "confined"
  | "maxRunSeconds"
  | "alternatives"
>;

/**
 * Queued jobs of one user, workspace and priority that ask for the same. If one of them does not fit, no other does.
 * A job for which a place is kept has a line of its own.
 */
export interface JobClass {
  readonly priority: Priority;
  /** Equal for jobs that ask for the same, whatever their time limits. */
  readonly request: string;
  /** Sorted by number; never empty. */
  readonly jobs: () => Iterable<JobRecord>;
}

/** Jobs sorted by what the scheduler has to do with them. */
export class JobIndex {
  readonly saving = new SavingIndex();
  readonly #lines = new Map<string, IndexedJobClass>();
  readonly #active = new Map<JobId, JobRecord>();
  readonly #prepared = new Map<JobId, JobRecord>();
  readonly #inBackoff = new Map<JobId, JobRecord>();
  readonly #ending = new Map<JobId, JobRecord>();
  readonly #rising = new Map<JobId, JobRecord>();
  readonly #shortOfSpace = new Map<JobId, JobRecord>();
  readonly #retryingSpace = new Map<JobId, JobRecord>();
  readonly #limited = new BTree<Limited, JobRecord>([], (a, b) => a.untilMs - b.untilMs || a.id - b.id);
  readonly #preemptionCosts = new Map<JobId, PreemptionCost>();
  /** For each pool and priority (in points), how many jobs hold resources and are not about to end. */
  readonly #holding = new Map<PoolId, Map<number, number>>();
  readonly #onChange: (line: JobClass) => void;

  /** @param onChange is called after a job has joined or left a line */
  constructor(onChange: (line: JobClass) => void = () => {}) {
    this.#onChange = onChange;
  }

  lines(): Iterable<JobClass> {
    return this.#lines.values();
  }

  active(): Iterable<JobRecord> {
    return this.#active.values();
  }

  prepared(): Iterable<JobRecord> {
    return this.#prepared.values();
  }

  inBackoff(): Iterable<JobRecord> {
    return this.#inBackoff.values();
  }

  ending(): Iterable<JobRecord> {
    return this.#ending.values();
  }

  rising(): Iterable<JobRecord> {
    return this.#rising.values();
  }

  shortOfSpace(): Iterable<JobRecord> {
    return this.#shortOfSpace.values();
  }

  retryingSpace(): Iterable<JobRecord> {
    return this.#retryingSpace.values();
  }

  /** Sorted by time limit, the earliest first. */
  limited(): Iterable<JobRecord> {
    return this.#limited.values();
  }

  get preemptionCosts(): ReadonlyMap<JobId, PreemptionCost> {
    return this.#preemptionCosts;
  }

  pointsIn(pool: PoolId): Iterable<number> {
    return this.#holding.get(pool)?.keys() ?? [];
  }

  /** @param before the job until now; undefined for a new job */
  put(before: JobSummary | undefined, job: JobSummary): void {
    this.saving.move(before, job);
    if (isLive(before)) this.#withdraw(before);
    if (isLive(job)) return this.#enter(job);
    const byId = [
      this.#active,
      this.#prepared,
      this.#ending,
      this.#rising,
      this.#preemptionCosts,
      this.#inBackoff,
      this.#shortOfSpace,
      this.#retryingSpace,
    ];
    for (const index of byId) index.delete(job.id);
  }

  #withdraw(job: JobRecord): void {
    if (job.state.kind === "queued") this.#leave(job);
    const limit = limitOf(job);
    if (limit !== null) this.#limited.delete(limit);
    this.#count(job, -1);
  }

  #enter(job: JobRecord): void {
    const { id, state } = job;
    const limit = limitOf(job);
    if (limit !== null) this.#limited.set(limit, job);
    if (state.kind === "queued" && state.waitsFor === undefined && !isDeferred(job) && !isSidecar(job))
      this.#queue(job);
    keep(this.#active, id, activeAttempt(job) === null ? null : job);
    keep(this.#prepared, id, isPrepared(job) ? job : null);
    keep(this.#ending, id, state.kind === "terminating" ? job : null);
    keep(this.#rising, id, movesUpFrom(job) !== null || mayLeaveSpot(job) ? job : null);
    keep(this.#preemptionCosts, id, preemptionCostOf(job));
    this.#count(job, 1);
    keep(this.#shortOfSpace, id, state.kind === "queued" && job.diskShortages !== undefined ? job : null);
    keep(this.#retryingSpace, id, state.kind === "starting" && listTightNodes(job).length > 0 ? job : null);
    keep(this.#inBackoff, id, state.kind === "queued" && state.notBefore !== null ? job : null);
  }

  #count({ state, spec }: JobRecord, change: number): void {
    if (state.kind !== "starting" && state.kind !== "running") return;
    const counts = this.#holding.get(spec.pool) ?? new Map<number, number>();
    this.#holding.set(spec.pool, counts);
    const points = priorityPoints(spec.priority);
    const count = (counts.get(points) ?? 0) + change;
    keep(counts, points, count === 0 ? null : count);
  }

  #queue(job: JobRecord): void {
    const request = lineOf(job);
    const key = keyOf(job, request);
    const line = this.#lines.get(key) ?? new IndexedJobClass(job.spec.priority, request);
    line.tree.set(job.id, job);
    this.#lines.set(key, line);
    this.#onChange(line);
  }

  #leave(job: JobRecord): void {
    const key = keyOf(job, lineOf(job));
    const line = this.#lines.get(key);
    if (line?.tree.delete(job.id) !== true) return;
    if (line.tree.isEmpty) this.#lines.delete(key);
    this.#onChange(line);
  }
}

interface Limited {
  readonly untilMs: number;
  readonly id: JobId;
}

function limitOf(job: JobRecord): Limited | null {
  const untilMs = runsUntil(job);
  return untilMs === null ? null : { untilMs, id: job.id };
}

class IndexedJobClass implements JobClass {
  readonly priority: Priority;
  readonly request: string;
  readonly tree = new BTree<JobId, JobRecord>([], (a, b) => a - b);

  constructor(priority: Priority, request: string) {
    this.priority = priority;
    this.request = request;
  }

  readonly jobs = (): Iterable<JobRecord> => this.tree.values();
}

function keep<K, V>(map: Map<K, V>, key: K, value: V | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

/** The key of the job's line. */
function keyOf(job: JobRecord, request: string): string {
  const { priority, workspace, maxRunSeconds, deadline } = job.spec;
  // Jobs of one line need the same.
  const limit = `${maxRunSeconds === undefined ? "ran" : "limit"} ${ownRunMs(job)}`;
  // The size of one with a deadline does not count.
  const urgency = deadline === undefined ? "" : "in time";
  return `${priority} ${workspace} ${job.submittedBy} ${limit} ${urgency} ${isResumable(job)} ${request}`;
}

/** The request of the job's line. */
export function lineOf(job: JobRecord): string {
  const { id, state, spec, attempts } = job;
  if (isOwedStart(job) || (state.kind === "queued" && state.room !== undefined))
    return `reservation of job ${id}`;
  // Its sidecars may have limits from earlier attempts too.
  return spec.sidecars && attempts > 0 ? `components of job ${id}` : requestOfJob(job);
}

/** As `requestOf`, with the limits that come from earlier attempts. */
export function requestOfJob(job: Pick<JobRecord, "spec" | "vainPreemptions" | "diskShortages">): string {
  const vain = hasMissedStart(job) ? ` vain at ${job.vainPreemptions?.at}` : "";
  const servers = listServers(job.spec).map((server) => ` after ${server.job}`);
  const request =
    job.spec.sidecars === undefined
      ? requestOf(job.spec)
      : splitComponents(job.spec, jobId(1)).map(requestOf).join(" and ");
  return request + vain + nameDiskShortages(job) + servers.join("");
}

/** See `JobClass`. */
export function requestOf(request: ResourceRequest): string {
  const { pool, nodeCount, shape, gpu, spot, nodeLabels, sameLabel, alternatives } = request;
  const part = gpuPartOf(shape);
  const gpus = part === null ? "" : ` ${describeGpuPart(part)}`;
  const each = shape.kind === "share" ? `${shape.gpus} ${shape.slots}${gpus}` : `whole ${shape.gpusAtLeast}`;
  const isAny = (gpu ?? spot ?? nodeLabels ?? sameLabel) === undefined;
  const kind = isAny ? "" : JSON.stringify([gpu, spot, nodeLabels, sameLabel]);
  const names = request.nodeNames === undefined ? "" : JSON.stringify(request.nodeNames);
  const others = alternatives === undefined ? "" : ` of ${alternatives.map(requestOf).join(", ")}`;
  const kinds = listNeededTools(request);
  const mounts = kinds.length === 0 ? "" : ` ${kinds.toSorted().join(",")}`;
  const { uploadedEnvironment, confined = false } = request;
  const platform =
    uploadedEnvironment === undefined ? "" : ` ${uploadedEnvironment.architecture} ${confined}`;
  return `${pool} ${nodeCount} ${each} ${shape.memoryMiB ?? 0} ${kind}${names}${mounts}${platform}${others}`;
}
