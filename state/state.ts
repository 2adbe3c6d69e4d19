import type { ApplyResult } from "../model/command.ts";
import type { DaySums } from "../model/job/day-sums.ts";
import type { JobId, NodeId, PoolId } from "../model/ids.ts";
import {
  activeAttempt,
  isLive,
  isWholeJob,
  type ArrayMember,
  type Dependency,
  type JobRecord,
  type JobSummary,
  type Submission,
  type Attempt,
} from "../model/job/job.ts";
import type { JoinToken } from "../model/tokens/join-token.ts";
import { lastMemberId, withoutTask, type JobArray } from "../model/job/job-array.ts";
import type { NodeRecord } from "../model/node/node.ts";
import { holderKey, type Account } from "../model/queueing/account.ts";
import { quotaKey, type Quota, type Usage } from "../model/queueing/quota.ts";
import type { Sweep } from "../model/job/sweep.ts";
import { allocationsBy, withAllocation, type Allocation } from "./capacity.ts";
import { CloudRecords } from "./cloud/cloud-records.ts";
import { ArrayIndex, type MemberCounts } from "./indexes/array-index.ts";
import { startsBefore } from "../model/job/time-limits.ts";
import { DueIndex } from "./indexes/due-index.ts";
import { DurationIndex } from "./indexes/duration-index.ts";
import { ResourceRecords } from "./resources/resource-records.ts";
import { JobIndex, type JobClass } from "./indexes/job-index.ts";
import { NameIndex } from "./indexes/name-index.ts";
import { OrderIndex, type IndexedQueue } from "./indexes/order-index.ts";
import type { PreemptionCost } from "./planning/preemption-cost.ts";
import { NodeIndex } from "./indexes/node-index.ts";
import { NumberIndex } from "./indexes/number-index.ts";
import { PoolIndex } from "./indexes/pool-index.ts";
import { ShapeIndex } from "./indexes/shape-index.ts";
import { TrialIndex, type Standing } from "./indexes/trial-index.ts";
import { UsageIndex } from "./indexes/usage-index.ts";
import { afterGiving, freeCapacityOf, type FreeCapacity } from "./planning/free-capacity.ts";
import { ANSWERS_MAX, type Answer, type Mesh, type PoolSize } from "./state-view.ts";
import type { RecordKey, StateView } from "./state-view.ts";
import { FileRecords } from "./files/file-records.ts";
import { followMain } from "./components.ts";
import { isSidecar } from "../model/job/components.ts";

/**
 * An empty state, before the first command. `onChange` gets the key of each record that is written or removed, before
 * the call that does so returns. The same key may come many times.
 */
export function createState(onChange: (key: RecordKey) => void = () => {}): State {
  return new State(onChange);
}

/**
 * The state with its indexes. Only this class changes the indexes, from the difference between the old and the new
 * record. Jobs are written only through `transition.ts` and `records.ts`.
 */
export class State implements StateView {
  #version = 0;
  #mesh: Mesh | null = null;
  readonly #tokens = new Map<string, JoinToken>();
  readonly #admissions = new Map<NodeId, string | null>();
  readonly #nodes = new Map<NodeId, NodeRecord>();
  readonly #jobs = new Map<JobId, JobSummary>();
  #newestJob = 0;
  #newJobRecords = 0;
  #newestQueuedFrom = 0;

  readonly #jobIndex = new JobIndex((line) => this.#order.update(line));
  readonly #jobNumbers = new NumberIndex();
  readonly #arrayIndex = new ArrayIndex();
  readonly #deadlines = new DueIndex();
  readonly #hubReaders = new Map<JobId, Submission>();
  readonly #beginTimes = new DueIndex();
  readonly #sweeps = new Map<JobId, Sweep>();
  readonly #trials = new TrialIndex();
  readonly #names = new NameIndex();
  readonly #quotas = new Map<string, Quota>();
  readonly #usage = new UsageIndex();
  readonly durations = new DurationIndex();
  readonly #order = new OrderIndex();
  readonly asked = new ShapeIndex();
  readonly #accounts = new Map<string, Account>();
  readonly #pools = new PoolIndex();
  readonly #days = new Map<number, DaySums>();
  readonly #dependents = new Map<JobId, Set<JobId>>();
  readonly #nodeIndex = new NodeIndex();
  readonly #drained = new Map<NodeId, NodeRecord>();
  readonly #reserved = new Map<NodeId, NodeRecord>();
  readonly #allocations = new Map<NodeId, readonly Allocation[]>();
  readonly #numbers = new Map<number, NodeId>();
  readonly #requests = new Map<string, JobId>();
  readonly #answers = new Map<number, Answer>();
  readonly #answered = new Map<string, Answer>();
  #nextAnswer = 0;
  readonly cloud: CloudRecords;
  readonly resources: ResourceRecords;
  readonly files: FileRecords;
  readonly #onChange: (key: RecordKey) => void;

  constructor(onChange: (key: RecordKey) => void) {
    this.#onChange = onChange;
    this.cloud = new CloudRecords(onChange);
    this.resources = new ResourceRecords(onChange);
    this.files = new FileRecords(this.#jobs, onChange);
  }

  get version(): number {
    return this.#version;
  }
  get committed(): StateView {
    return this;
  }
  get mesh(): Mesh | null {
    return this.#mesh;
  }
  get tokens(): ReadonlyMap<string, JoinToken> {
    return this.#tokens;
  }
  get admissions(): ReadonlyMap<NodeId, string | null> {
    return this.#admissions;
  }
  get nodes(): ReadonlyMap<NodeId, NodeRecord> {
    return this.#nodes;
  }
  get jobs(): ReadonlyMap<JobId, JobSummary> {
    return this.#jobs;
  }
  get preemptionCosts(): ReadonlyMap<JobId, PreemptionCost> {
    return this.#jobIndex.preemptionCosts;
  }
  get newestQueuedFrom(): number {
    return this.#newestQueuedFrom;
  }
  get newestJob(): number {
    return this.#newestJob;
  }
  /** How many records of jobs the present command has added so far. */
  get newJobRecords(): number {
    return this.#newJobRecords;
  }

  jobNumbers(below = Infinity): IteratorObject<JobId> {
    return this.#jobNumbers.below(below);
  }
  get answers(): ReadonlyMap<number, Answer> {
    return this.#answers;
  }
  liveJob(id: JobId): JobRecord | undefined {
    const job = this.job(id);
    return isLive(job) ? job : undefined;
  }
  job(id: JobId): JobSummary | undefined {
    return this.#jobs.get(id) ?? this.#arrayIndex.member(id);
  }
  get quotas(): ReadonlyMap<string, Quota> {
    return this.#quotas;
  }
  usageOf(key: string): Usage {
    return this.#usage.get(key);
  }
  get accounts(): ReadonlyMap<string, Account> {
    return this.#accounts;
  }
  poolSize(pool: PoolId): PoolSize {
    return this.#pools.get(pool);
  }
  get days(): ReadonlyMap<number, DaySums> {
    return this.#days;
  }
  get sweeps(): ReadonlyMap<JobId, Sweep> {
    return this.#sweeps;
  }
  trialsOf(sweep: JobId): ReadonlyMap<number, JobSummary> {
    return this.#trials.of(sweep);
  }
  standingAtRung(sweep: JobId, rung: number, cost: number): Standing {
    return this.#trials.standing(sweep, rung, cost);
  }
  bestTrialOf(sweep: JobId): JobId | undefined {
    return this.#trials.best(sweep);
  }
  openTrialsOf(sweep: JobId): number {
    return this.#trials.open(sweep);
  }
  arrays(): Iterable<JobArray> {
    return this.#arrayIndex.all();
  }
  array(id: JobId): JobArray | undefined {
    return this.#arrayIndex.get(id);
  }
  memberCounts(array: JobArray): MemberCounts {
    return this.#arrayIndex.counts(array);
  }
  hasTasksToStart(array: JobArray): boolean {
    return this.#arrayIndex.hasTasksToStart(array);
  }
  placesLeft(array: JobArray): number {
    return this.#arrayIndex.placesLeft(array);
  }
  *queuedJobs(): Iterable<JobRecord> {
    for (const line of this.jobClasses()) yield* line.jobs();
  }
  *jobClasses(): Iterable<JobClass> {
    yield* this.#jobIndex.lines();
    yield* this.#arrayIndex.lines();
  }
  indexedQueue(): IndexedQueue {
    return { index: this.#order, unindexed: this.#arrayIndex.lines() };
  }
  dependentsOf(id: JobId): Iterable<JobId> {
    return this.#dependents.get(id) ?? [];
  }
  namesakesOf(one: Submission): Iterable<JobId> {
    return this.#names.find(one);
  }
  jobsInBackoff(): Iterable<JobRecord> {
    return this.#jobIndex.inBackoff();
  }
  activeJobs(): Iterable<JobRecord> {
    return this.#jobIndex.active();
  }
  preparedJobs(): Iterable<JobRecord> {
    return this.#jobIndex.prepared();
  }
  endingJobs(): Iterable<JobRecord> {
    return this.#jobIndex.ending();
  }
  jobsShortOfSpace(): Iterable<JobRecord> {
    return this.#jobIndex.shortOfSpace();
  }
  jobsRetryingSpace(): Iterable<JobRecord> {
    return this.#jobIndex.retryingSpace();
  }
  get saving(): StateView["saving"] {
    return this.#jobIndex.saving;
  }
  risingJobs(): Iterable<JobRecord> {
    return this.#jobIndex.rising();
  }
  pointsIn(pool: PoolId): Iterable<number> {
    return this.#jobIndex.pointsIn(pool);
  }
  limitedJobs(): Iterable<JobRecord> {
    return this.#jobIndex.limited();
  }
  waitingWithDeadline(): Iterable<Submission> {
    return this.#deadlines.all();
  }
  waitingWithHubData(): Iterable<Submission> {
    return this.#hubReaders.values();
  }
  waitingToBegin(): Iterable<Submission> {
    return this.#beginTimes.all();
  }
  drainedNodes(): Iterable<NodeRecord> {
    return this.#drained.values();
  }
  reservedNodes(): Iterable<NodeRecord> {
    return this.#reserved.values();
  }
  freeCapacityOf(node: NodeId): FreeCapacity | null {
    return this.#nodeIndex.get(node) ?? null;
  }
  freeCapacities(): NodeIndex {
    return this.#nodeIndex.copy();
  }
  allocationsOf(node: NodeId): readonly Allocation[] {
    return this.#allocations.get(node) ?? [];
  }
  nodeByNumber(number: number): NodeRecord | null {
    const id = this.#numbers.get(number);
    return id === undefined ? null : (this.#nodes.get(id) ?? null);
  }
  madeByRequest(requestId: string): JobId | null {
    return this.#requests.get(requestId) ?? null;
  }
  answerTo(requestId: string): ApplyResult | null {
    return this.#answered.get(requestId)?.result ?? null;
  }

  /** Moves to a later raft index. Throws if the index does not rise. */
  advance(index: number): void {
    if (index <= this.#version) throw new Error(`index ${index} was applied after index ${this.#version}`);
    this.#version = index;
    this.#newJobRecords = 0;
  }

  setMesh(mesh: Mesh): void {
    this.#mesh = mesh;
    this.#onChange("mesh");
  }

  putToken(token: JoinToken): void {
    this.#tokens.set(token.id, token);
    this.#onChange(`token/${token.id}`);
  }

  removeToken(id: string): void {
    this.#tokens.delete(id);
    this.#onChange(`token/${id}`);
  }

  putAdmission(node: NodeId, requestId: string | null): void {
    this.#admissions.set(node, requestId);
    this.#onChange(`admission/${node}`);
  }

  /** Keeps the answer to a request, in place of the oldest one. */
  remember(requestId: string, result: ApplyResult): void {
    this.putAnswer({ sequence: this.#nextAnswer, requestId, result });
  }

  putAnswer(answer: Answer): void {
    const place = placeOf(answer);
    const before = this.#answers.get(place);
    if (before !== undefined) this.#answered.delete(before.requestId);
    this.#answers.set(place, answer);
    this.#answered.set(answer.requestId, answer);
    this.#nextAnswer = Math.max(this.#nextAnswer, answer.sequence + 1);
    this.#onChange(`answer/${place}`);
  }

  putNode(node: NodeRecord): void {
    this.#pools.move(this.#nodes.get(node.id), node);
    this.#nodes.set(node.id, node);
    this.#numbers.set(node.number, node.id);
    if (node.drain === null) this.#drained.delete(node.id);
    else this.#drained.set(node.id, node);
    if (node.reservation === undefined) this.#reserved.delete(node.id);
    else this.#reserved.set(node.id, node);
    this.#nodeIndex.put(freeCapacityOf(node, this.allocationsOf(node.id)));
    this.#onChange(`node/${node.id}`);
  }

  /** Forgets a node on which nothing runs. */
  removeNode(id: NodeId): void {
    const node = this.#nodes.get(id);
    if (node === undefined) return;
    this.#pools.move(node, undefined);
    this.#nodes.delete(id);
    this.#numbers.delete(node.number);
    this.#drained.delete(id);
    this.#reserved.delete(id);
    this.#nodeIndex.remove(id);
    this.#admissions.delete(id);
    this.#onChange(`node/${id}`);
    this.#onChange(`admission/${id}`);
  }

  putQuota(quota: Quota): void {
    this.#quotas.set(quotaKey(quota), quota);
    this.#onChange(`quota/${quotaKey(quota)}`);
  }

  removeQuota(key: string): void {
    this.#quotas.delete(key);
    this.#onChange(`quota/${key}`);
  }

  putAccount(account: Account): void {
    const key = holderKey(account);
    this.#accounts.set(key, account);
    this.#onChange(`account/${key}`);
  }

  putDay(day: number, sums: DaySums | null): void {
    if (sums === null) this.#days.delete(day);
    else this.#days.set(day, sums);
    this.#onChange(`day/${day}`);
  }

  putSweep(sweep: Sweep): void {
    this.#sweeps.set(sweep.id, sweep);
    this.#requests.set(sweep.requestId, sweep.id);
    this.#noteNewest(sweep.id, sweep.queuedFrom);
    this.#onChange(`sweep/${sweep.id}`);
  }

  putArray(array: JobArray): void {
    const isWaiting = array.cancelled === null && array.together.length > 0;
    this.#names.put(this.#arrayIndex.get(array.id), array, isWaiting);
    this.#arrayIndex.put(array);
    this.files.noteHubTrees(array.spec);
    this.#jobNumbers.add(array.id);
    this.#noteWaiting(array, isWaiting);
    this.#noteDependencies(array.id, array.waitsFor);
    this.#requests.set(array.requestId, array.id);
    this.#noteNewest(lastMemberId(array), array.queuedFrom);
    this.#onChange(`array/${array.id}`);
  }

  /** Gives an array task a record of its own. */
  #setApart({ array: id, index }: ArrayMember): void {
    const array = this.#arrayIndex.get(id);
    // While records are restored, a member may come before its array. The stored array already leaves it out.
    const rest = array && withoutTask(array, index);
    if (rest) this.putArray(rest);
  }

  /** The record replaces the one on the disk, so it must be whole. */
  putJob(job: JobRecord): void {
    const before = this.#jobs.get(job.id);
    if (before === undefined) this.#newJobRecords++;
    this.restoreJob(job);
    if (job.spec.sidecars) for (const sidecar of followMain(this, before, job)) this.restoreJob(sidecar);
  }

  /** Only for `restoreRecord`, whose job is on the disk already. */
  restoreJob(job: JobSummary): void {
    const before = this.#jobs.get(job.id);
    this.#jobs.set(job.id, job);
    if (before === undefined) this.#jobNumbers.add(job.id);
    const { member } = job.spec;
    if (member === undefined) this.#requests.set(job.requestId, job.id);
    else if (before === undefined) this.#setApart(member);
    this.#noteNewest(job.id, job.queuedFrom);
    this.#onChange(`job/${job.id}`);

    this.#jobIndex.put(before, job);
    this.#arrayIndex.move(before, job);
    // A job leaves these indexes when it ends, and is still whole then.
    if (isWholeJob(job)) this.#noteWaiting(job, job.state.kind === "queued");
    this.#names.put(before, job, isLive(job) && !isSidecar(job));
    this.#trials.move(before, job);
    this.#usage.move(before, job);
    this.durations.move(before, job);
    this.asked.move(before, job);
    this.files.index(before, job);
    if (job.state.kind === "queued") this.#noteDependencies(job.id, job.state.waitsFor);
    const attempt = activeAttempt(job);
    // Only the start of an attempt, an early release, its end and a new priority change the allocations.
    const held = before === undefined ? null : activeAttempt(before);
    const isSame = held?.number === attempt?.number && before?.spec.priority === job.spec.priority;
    if (isSame && (job.state.kind !== "terminating" || countReleased(held) === countReleased(attempt)))
      return;
    for (const part of held?.parts ?? []) this.#release(part.node, job.id);
    if (attempt === null || !isLive(job)) return;
    const { number, parts } = attempt;
    const { rendezvousPort } = attempt.launch;
    const gang = { job: job.id, spec: job.spec, attempt: number, parts, rendezvousPort };
    for (const [node, allocation] of allocationsBy(gang)) this.#hold(node, allocation);
  }

  /** Deletes the record of a removed job, array or sweep. */
  purge(id: JobId): void {
    const [job, array] = [this.#jobs.get(id), this.#arrayIndex.get(id)];
    const { requestId = "" } = job ?? array ?? this.#sweeps.get(id) ?? {};
    if (this.#requests.get(requestId) === id) this.#requests.delete(requestId);
    this.durations.move(job, undefined);
    this.asked.move(job, undefined);
    for (const index of [
      this.#jobs,
      this.#sweeps,
      this.#dependents,
      this.#jobNumbers,
      this.#arrayIndex,
      this.#trials,
    ])
      index.delete(id);
    this.#onChange(`${job ? "job" : array ? "array" : "sweep"}/${id}`);
  }

  /** @param isWaiting whether the job may still start, or a task of the array that has no record of its own */
  #noteWaiting(one: JobRecord | JobArray, isWaiting: boolean): void {
    this.#deadlines.put(one, isWaiting ? startsBefore(one) : null);
    this.#beginTimes.put(one, isWaiting ? (one.spec.begin ?? null) : null);
    if (isWaiting && one.spec.data?.some(({ hub }) => hub) && !isSidecar(one))
      this.#hubReaders.set(one.id, one);
    else this.#hubReaders.delete(one.id);
  }

  #noteDependencies(id: JobId, waitsFor: readonly Dependency[] = []): void {
    for (const { job } of waitsFor) {
      const dependents = this.#dependents.get(job) ?? new Set<JobId>();
      this.#dependents.set(job, dependents.add(id));
    }
  }

  #noteNewest(id: JobId, queuedFrom: number): void {
    this.#newestJob = Math.max(this.#newestJob, id);
    this.#newestQueuedFrom = Math.max(this.#newestQueuedFrom, queuedFrom);
  }

  /** The node may still be unknown: while records are restored, a job may come before its nodes. */
  #hold(node: NodeId, allocation: Allocation): void {
    this.#allocations.set(node, withAllocation(this.allocationsOf(node), allocation));
    const freeCapacity = this.#nodeIndex.get(node);
    if (freeCapacity !== undefined) this.#nodeIndex.put(afterGiving(freeCapacity, allocation));
  }

  #release(node: NodeId, job: JobId): void {
    const left = this.allocationsOf(node).filter((allocation) => allocation.job !== job);
    if (left.length === 0) this.#allocations.delete(node);
    else this.#allocations.set(node, left);
    const record = this.#nodes.get(node);
    if (record !== undefined) this.#nodeIndex.put(freeCapacityOf(record, left));
  }
}

/** Where an answer is kept: its sequence modulo `ANSWERS_MAX`. */
export function placeOf({ sequence }: Answer): number {
  return sequence % ANSWERS_MAX;
}

function countReleased(attempt: Attempt | null): number {
  return attempt?.parts.filter(({ releasedAt }) => releasedAt !== undefined).length ?? 0;
}
