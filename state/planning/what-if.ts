import type { JobId, NodeId, PoolId } from "../../model/ids.ts";
import { membersTogether } from "../../model/job/job-array.ts";
import { activeAttempt, type JobRecord, type JobSummary } from "../../model/job/job.ts";
import { holderKey, holdersOf } from "../../model/queueing/account.ts";
import { accountsAfter } from "../fair-share.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import type { PoolRules } from "../../model/pool/pool-rules.ts";
import { lineOf, type JobClass } from "../indexes/job-index.ts";
import type { StateView } from "../state-view.ts";
import { usageWith } from "../indexes/usage-index.ts";
import { freeCapacityOf } from "./free-capacity.ts";

/** All parts of the state that a decision of the scheduler depends on. */
export interface PlanView extends Pick<
  StateView,
  | "mesh"
  | "liveJob"
  | "jobClasses"
  | "indexedQueue"
  | "freeCapacities"
  | "asked"
  | "drainedNodes"
  | "reservedNodes"
  | "allocationsOf"
  | "limitedJobs"
  | "waitingWithDeadline"
  | "waitingToBegin"
  | "preparedJobs"
  | "endingJobs"
  | "jobsRetryingSpace"
  | "risingJobs"
  | "saving"
  | "pointsIn"
  | "preemptionCosts"
  | "array"
  | "arrays"
  | "bestTrialOf"
  | "files"
  | "committed"
  | "placesLeft"
  | "quotas"
  | "usageOf"
  | "accounts"
  | "poolSize"
  | "durations"
  | "cloud"
> {
  readonly jobs: { get(id: JobId): JobSummary | undefined };
  readonly nodes: { get(id: NodeId): NodeRecord | undefined };
}

/** One change to the state that is only supposed. */
export type WhatIf =
  /** These jobs are queued. They replace those with the same numbers, if there are any. */
  | { readonly kind: "queued"; readonly jobs: readonly JobRecord[] }
  /** This active job has ended at that time (Unix ms), and nothing of it is left. */
  | { readonly kind: "ended"; readonly job: JobRecord; readonly at: number }
  /** The pool has these rules. */
  | { readonly kind: "rules"; readonly pool: PoolId; readonly rules: PoolRules }
  /** This drained node takes work again. */
  | { readonly kind: "resumed"; readonly node: NodeRecord };

/**
 * The state with the supposed change. Valid until the state itself changes. The cost depends only on what the
 * what-if touches.
 */
export function overlay(view: PlanView, whatIf: WhatIf): PlanView {
  switch (whatIf.kind) {
    case "queued":
      return {
        ...delegate(view),
        jobClasses: () => linesWith(view, whatIf.jobs),
        indexedQueue: () => ({ index: null, unindexed: [...linesWith(view, whatIf.jobs)] }),
      };
    case "ended":
      return withoutJob(view, whatIf.job, whatIf.at);
    case "rules":
      return withRules(view, whatIf.pool, whatIf.rules);
    case "resumed":
      return withResumed(view, whatIf.node);
  }
}

/** The properties and methods of the view. Each method is still called on the view itself. */
function delegate(view: PlanView): PlanView {
  return {
    mesh: view.mesh,
    preemptionCosts: view.preemptionCosts,
    cloud: view.cloud,
    jobs: view.jobs,
    liveJob: (id) => view.liveJob(id),
    nodes: view.nodes,
    jobClasses: () => view.jobClasses(),
    indexedQueue: () => view.indexedQueue(),
    freeCapacities: () => view.freeCapacities(),
    asked: view.asked,
    drainedNodes: () => view.drainedNodes(),
    reservedNodes: () => view.reservedNodes(),
    allocationsOf: (node) => view.allocationsOf(node),
    limitedJobs: () => view.limitedJobs(),
    waitingWithDeadline: () => view.waitingWithDeadline(),
    waitingToBegin: () => view.waitingToBegin(),
    preparedJobs: () => view.preparedJobs(),
    endingJobs: () => view.endingJobs(),
    jobsRetryingSpace: () => view.jobsRetryingSpace(),
    risingJobs: () => view.risingJobs(),
    saving: view.saving,
    pointsIn: (pool) => view.pointsIn(pool),
    quotas: view.quotas,
    usageOf: (key) => view.usageOf(key),
    accounts: view.accounts,
    poolSize: (pool) => view.poolSize(pool),
    durations: view.durations,
    files: view.files,
    committed: view.committed,
    arrays: () => view.arrays(),
    bestTrialOf: (sweep) => view.bestTrialOf(sweep),
    array: (id) => view.array(id),
    placesLeft: (array) => view.placesLeft(array),
  };
}

function* linesWith(view: PlanView, jobs: readonly JobRecord[]): Generator<JobClass> {
  const ids = new Set(jobs.map(({ id }) => id));
  const isOther = ({ id }: JobRecord): boolean => !ids.has(id);
  for (const line of view.jobClasses()) {
    const { priority, request } = line;
    const others = (): Iterable<JobRecord> => Iterator.from(line.jobs()).filter(isOther);
    yield { priority, request, jobs: others };
  }
  for (const job of jobs) yield { priority: job.spec.priority, request: lineOf(job), jobs: () => [job] };
}

/** The next member of the same array, which may start once this one has ended. */
function* nextMember(view: PlanView, { spec }: JobRecord): Generator<JobClass> {
  const array = spec.member === undefined ? undefined : view.array(spec.member.array);
  if (array === undefined || array.atOnce === null || array.cancelled !== null) return;
  const [next] = membersTogether(array).drop(Math.max(0, view.placesLeft(array)));
  if (next === undefined) return;
  yield { priority: next.spec.priority, request: lineOf(next), jobs: () => [next] };
}

function withoutJob(view: PlanView, gone: JobRecord, at: number): PlanView {
  const holders = holdersOf(gone).map(holderKey);
  const isOther = ({ id }: JobRecord): boolean => id !== gone.id;
  const without = (jobs: Iterable<JobRecord>): Iterable<JobRecord> => Iterator.from(jobs).filter(isOther);
  return {
    ...delegate(view),
    jobClasses: () => [...view.jobClasses(), ...nextMember(view, gone)],
    indexedQueue: () => {
      const { index, unindexed } = view.indexedQueue();
      return { index, unindexed: [...unindexed, ...nextMember(view, gone)] };
    },
    allocationsOf: (node) => view.allocationsOf(node).filter(({ job }) => job !== gone.id),
    usageOf: (key) => (holders.includes(key) ? usageWith(view.usageOf(key), gone, -1) : view.usageOf(key)),
    accounts: new Map([
      ...view.accounts,
      ...accountsAfter(view, gone, at).map((account) => [holderKey(account), account] as const),
    ]),
    limitedJobs: () => without(view.limitedJobs()),
    preparedJobs: () => without(view.preparedJobs()),
    endingJobs: () => without(view.endingJobs()),
    risingJobs: () => without(view.risingJobs()),
    freeCapacities: () => {
      const index = view.freeCapacities();
      for (const { node: name } of activeAttempt(gone)?.parts ?? []) {
        const node = index.get(name);
        const left = node?.holders.filter(({ job }) => job !== gone.id);
        if (node !== undefined && left !== undefined) index.put(freeCapacityOf(node.record, left));
      }
      return index;
    },
  };
}

function withRules(view: PlanView, pool: PoolId, rules: PoolRules): PlanView {
  const { mesh } = view;
  if (mesh === null) return view;
  const settings = { version: 0, setupTask: null, healthChecks: [], ...mesh.pools?.[pool], rules };
  return { ...delegate(view), mesh: { ...mesh, pools: { ...mesh.pools, [pool]: settings } } };
}

function withResumed(view: PlanView, node: NodeRecord): PlanView {
  const resumed = { ...node, drain: null };
  return {
    ...delegate(view),
    nodes: { get: (id) => (id === node.id ? resumed : view.nodes.get(id)) },
    drainedNodes: () => Iterator.from(view.drainedNodes()).filter(({ id }) => id !== node.id),
    freeCapacities: () => {
      const index = view.freeCapacities();
      index.put(freeCapacityOf(resumed, view.allocationsOf(node.id)));
      return index;
    },
  };
}
