import { describeAwaitedReports } from "./unreported-nodes.ts";
import { alternativesOf } from "../../model/job/alternatives.ts";
import { DEFAULT_POOL, type JobId, type NodeId } from "../../model/ids.ts";
import { thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { formatInstant } from "../../model/text/instant.ts";
import {
  activeAttempt,
  type Dependency,
  type JobRecord,
  type JobSpec,
  type JobState,
  type ReservedPart,
  type PartProgress,
} from "../../model/job/job.ts";
import { describeNeed } from "../../model/job/link.ts";
import { REPORT_HOLD, RESTORE_HOLD, type JobHold } from "../../model/job/job-change.ts";
import { startsBefore } from "../../model/job/time-limits.ts";
import {
  describeHolder,
  permits,
  quotaKey,
  quotasOf,
  sumByQuota,
  type Quota,
} from "../../model/queueing/quota.ts";
import { standsSince } from "../../model/queueing/queue-position.ts";
import { Draft } from "../placement/draft.ts";
import type { Filter } from "../placement/filter.ts";
import { firstObjection, isOpenTo } from "../placement/filters.ts";
import { pool } from "../placement/filters/pool.ts";
import { keepFree } from "../placement/job-reservation.ts";
import { isHeldBack } from "../../state/array-limit.ts";
import { byDomain } from "../../state/nodes/domains.ts";
import { AWAITED } from "./awaited.ts";
import { outageOf, backoffUntil } from "../../state/interruption.ts";
import type { NodeGroup } from "../../state/indexes/node-index.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Traits, FreeCapacity } from "../../state/planning/free-capacity.ts";
import { Visibility } from "../../state/visibility.ts";
import { count, describeDemand } from "./demand.ts";
import { describeObstacles } from "./obstacles.ts";
import { describeSupply } from "./supply.ts";
import { describeLosses } from "./unsaved-work.ts";
import type { Demand, NodeFit, WaitReason } from "./wait-reason.ts";
import { pauseStatus } from "../../state/pause-status.ts";
import { preemptionBackoffUntil } from "../../model/job/vain-preemptions.ts";
import { isSidecar, mainId, listComponents } from "../../model/job/components.ts";
import { listLiveRecords } from "../../state/components.ts";
import { findTimeLimit } from "./components.ts";
import { listPlanned, listTakings, placeJob, splitReservation } from "../placement/components.ts";
import { isDownloading, describeDownload } from "../../model/data/hub.ts";

/** An explanation lists at most this many nodes, and counts the rest. */
export const NODES_LISTED_MAX = 20;

/**
 * Says what the job waits for, by the filters that also place it. So the next cycle places a queued job with
 * `available` of at least `needed.nodes`, unless an earlier job in the queue takes the nodes.
 * Null for a job that is unknown, has ended, or runs on nodes that are all in touch.
 *
 * @param now Unix ms
 */
export function explainWait(view: StateView, id: JobId, now: number): WaitReason | null {
  const job = view.liveJob(id);
  const pause = job === undefined ? null : pauseStatus(view, job);
  if (pause !== null)
    return { kind: "paused", summary: pause.summary, nodes: pause.nodes.slice(0, NODES_LISTED_MAX) };
  switch (job?.state.kind) {
    case "queued":
      return isSidecar(job)
        ? { kind: "dependency", summary: `starts with the other components of job ${mainId(job)}` }
        : explainQueued(view, job, job.state, now);
    case "starting": {
      const nodes = nodesNotYet([job], ["prepared"]);
      const summary =
        nodes.length > 0 ? `is being prepared on ${listed(nodes)}` : "is prepared, and about to start";
      return { kind: "preparing", summary, nodes: nodes.slice(0, NODES_LISTED_MAX) };
    }
    case "terminating": {
      const nodes = nodesNotYet(listLiveRecords(view, job), ["stopped", "lost"]);
      const away = nodes.filter((node) => isLost(view, node));
      const { outcome } = job.state;
      const summary =
        `waits for its processes to exit on ${listed(nodes)}${"reason" in outcome ? `: ${outcome.reason}` : ""}` +
        (away.length > 0 ? `; ${outOfTouch(away)}` : "");
      return { kind: "stopping", summary, nodes: nodes.slice(0, NODES_LISTED_MAX) };
    }
    case "running": {
      const away = nodesNotYet(listLiveRecords(view, job), ["stopped"]).filter((node) => isLost(view, node));
      return away.length === 0
        ? null
        : { kind: "outOfTouch", summary: outOfTouch(away), nodes: away.slice(0, NODES_LISTED_MAX) };
    }
    case "succeeded":
    case "failed":
    case "cancelled":
    case undefined:
      return null;
  }
}

type Queued = Extract<JobState, { readonly kind: "queued" }>;

/** The same for a job that is queued, or that might be. */
export function explainQueued(view: StateView, job: JobRecord, state: Queued, now: number): WaitReason {
  const reason = reasonOfAll(view, job, state, now);
  const latest = startsBefore(job);
  if (latest === null) return reason;
  return { ...reason, summary: `has to start before ${formatInstant(latest)}; ${reason.summary}` };
}

/** Why the job does not start by its first alternative, and in short why not by the others. */
function reasonOfAll(view: StateView, job: JobRecord, state: Queued, now: number): WaitReason {
  const reason = reasonToWait(view, job, state, now);
  // All other reasons are the same for every alternative.
  if (reason.kind !== "resources" && reason.kind !== "quota") return reason;
  const others = alternativesOf(job).slice(1);
  const lacks = others.map((one) => {
    const lack = quotaInTheWay(view, one) ?? waitsForPlace(view, one);
    const short = lack.kind === "resources" ? `${lack.available} available now` : "above the quota now";
    return `; or else ${describeDemand(one.spec)} (${short})`;
  });
  const pools = new Map(listPlanned(view, job).map((one) => [one.spec.pool, one]));
  const supply =
    reason.kind === "resources"
      ? [...pools.values()].map((one) => describeSupply(view, one, now)).join("")
      : "";
  return {
    ...reason,
    summary: reason.summary + lacks.join("") + supply + describePreemptionBackoff(job, now),
  };
}

function describePreemptionBackoff(job: JobRecord, now: number): string {
  const until = preemptionBackoffUntil(job, now);
  if (until === null) return "";
  return `; it preempts no job until ${formatInstant(until)}, because it did not start after ${job.vainPreemptions?.count} preemptions`;
}

function reasonToWait(view: StateView, job: JobRecord, state: Queued, now: number): WaitReason {
  if (job.held !== undefined) return waitsForRelease(view, job, job.held);
  if (job.spec.begin !== undefined) return waitsToBegin(job, job.spec.begin);
  if (state.waitsFor !== undefined) return waitsForOthers(view, state.waitsFor);
  const download = job.spec.data?.find(isDownloading);
  if (download !== undefined) return { kind: "download", summary: describeDownload(download) };
  const quota = quotaInTheWay(view, job);
  if (quota !== null) return quota;
  if (isHeldBack(view, job)) return waitsForSiblings(view, job);
  const until = backoffUntil(job, now);
  if (until === null && state.room !== undefined)
    return waitsForReservation(view, job, state.room, state.roomFreeAt);
  if (until === null) return waitsForPlace(view, job, state.because);
  const next = `next attempt at ${formatInstant(until)}`;
  const outage = outageOf(job.history.at(-1));
  const summary =
    outage === null
      ? `${next}: ${job.interruptions} attempts in a row were interrupted, the last one because ${state.because}`
      : `waits for ${AWAITED[outage.of]}, ${next}: ${state.because}`;
  return { kind: "rest", summary, until };
}

function waitsForRelease(view: StateView, job: JobRecord, { by, byOperator }: JobHold): WaitReason {
  if (by === REPORT_HOLD.by) return { kind: "held", summary: describeAwaitedReports(view) };
  const why = by === RESTORE_HOLD.by ? ": the job may already have run after the backup was taken" : "";
  const who = byOperator === true ? "an operator can" : "to";
  return {
    kind: "held",
    summary: `is held by ${by}${why}; ${who} release it: gpumesh job release ${submittedAs(job)}`,
  };
}

function waitsToBegin(job: JobRecord, until: number): WaitReason {
  const sooner = `to begin now: gpumesh job update ${submittedAs(job)} --begin now`;
  return { kind: "begin", summary: `begins at ${formatInstant(until)} at the earliest; ${sooner}`, until };
}

/** The number of the job's array or sweep, or else its own. */
function submittedAs({ id, spec }: JobRecord): JobId {
  return spec.member?.array ?? spec.trial?.sweep ?? id;
}

function isLost(view: StateView, node: NodeId): boolean {
  return view.nodes.get(node)?.state.kind === "lost";
}

/** A job with `onNodeLost: wait` is never fenced, so only users can say that a node will not come back. */
function outOfTouch(nodes: readonly NodeId[]): string {
  const [first] = nodes;
  return (
    `${listed(nodes)} ${nodes.length === 1 ? "is" : "are"} unreachable, and the job may still be running there: ` +
    `bring the machine back or, if it is dead, run: gpumesh node confirm-dead ${first}`
  );
}

function waitsForOthers(view: StateView, waitsFor: readonly Dependency[]): WaitReason {
  const others = waitsFor.map(({ rule, job, member }) =>
    describeNeed(
      `${view.sweeps.has(job) ? "sweep" : "job"} ${member ? `${member.array}_${member.index}` : job}`,
      rule,
    ),
  );
  return { kind: "dependency", summary: `needs ${listed(others)}` };
}

/** Names the first quota of the job that does not allow it now. */
function quotaInTheWay(view: StateView, job: JobRecord): WaitReason | null {
  const [reason = null] = listQuotas(view, job).flatMap((quota) => lackOf(view, job, quota) ?? []);
  return reason;
}

/** The quotas of all the job's components. */
function listQuotas(view: StateView, job: JobRecord): readonly Quota[] {
  return [...new Set(listPlanned(view, job).flatMap((one) => quotasOf(view.quotas, one)))];
}

function lackOf(view: StateView, job: JobRecord, quota: Quota): WaitReason | null {
  const usage = view.usageOf(quotaKey(quota));
  // Whole nodes may have more GPUs than the job asks for.
  const mayTake = ({ shape }: JobSpec, gpus: number): boolean =>
    permits(quota, usage, gpus * thousandthsEach(shape));
  const hasWholeNodes = listComponents(job.spec).some(({ shape }) => shape.kind === "wholeNode");
  const placement = hasWholeNodes ? placeJob(view, draftBeside(view), job, job.attempts + 1, mayTake) : null;
  const takings = [undefined, ...(placement?.kind === "placed" ? [placement] : [])];
  const asked = Math.max(
    ...takings.map((one) => sumByQuota(view.quotas, listTakings(view, job, one)).get(quota) ?? 0),
  );
  if (permits(quota, usage, asked)) return null;
  const gpus = quota.gpus === null ? [] : [`${usage.gpuThousandths / WHOLE_GPU} of ${quota.gpus} GPUs`];
  const jobs = quota.jobs === null ? [] : [`${usage.jobs} of ${quota.jobs} running jobs`];
  const has = `${describeHolder(quota)} has ${[...gpus, ...jobs].join(" and ")} in pool ${quota.pool}`;
  return {
    kind: "quota",
    summary: `needs ${count(asked / WHOLE_GPU, "GPU")}${job.spec.sidecars ? " for its components" : ""}, and ${has}: it waits for other jobs of ${quota.user ?? "the workspace"} to end`,
  };
}

/** Says so where the rest of a quota is kept for another job, which is served first. */
function quotaKept(view: StateView, job: JobRecord): WaitReason | null {
  for (const quota of listQuotas(view, job)) {
    const [first] = [...view.jobClasses()]
      .flatMap((line) => [...Iterator.from(line.jobs()).take(1)])
      .filter((other) => other.id !== job.id)
      .flatMap(alternativesOf)
      .filter((other) => listQuotas(view, other).includes(quota))
      .filter((other) => hasReservation(other) || lackOf(view, other, quota) !== null)
      .toSorted((a, b) => standsSince(a) - standsSince(b));
    const rest = `the rest of the quota of ${describeHolder(quota)} in pool ${quota.pool}`;
    if (first !== undefined) return { kind: "quota", summary: `${rest} is reserved for job ${first.id}` };
  }
  return null;
}

function hasReservation({ state }: JobRecord): boolean {
  return state.kind === "queued" && state.room !== undefined;
}

function waitsForSiblings(view: StateView, { spec: { member } }: JobRecord): WaitReason {
  const atOnce = member === undefined ? null : view.array(member.array)?.atOnce;
  const summary = `needs another task of array ${member?.array} to end: at most ${atOnce} run at one time`;
  return { kind: "array", summary };
}

/** Names the jobs that still hold a part of the place. */
function waitsForReservation(
  view: StateView,
  { submittedBy }: JobRecord,
  reserved: readonly ReservedPart[],
  freeAt?: number,
): WaitReason {
  const nodes = [...new Set(reserved.map(({ node }) => node))];
  const ids = new Set(nodes.flatMap((node) => view.allocationsOf(node)).map(({ job }) => job));
  const holders = [...ids].flatMap((id) => view.liveJob(id) ?? []);
  const leaving = [...new Set(holders.filter(isEnding).map(mainId))];
  const who =
    leaving.length === 0
      ? ""
      : `, where ${describeLosses(view, leaving, Visibility.forSubmitter(view, submittedBy))} ${leaving.length === 1 ? "is" : "are"} being stopped`;
  // The scheduler guesses the ends of jobs without a time limit. Only limits support a time for users.
  const latest = Math.max(
    0,
    ...holders.filter((job) => !isEnding(job)).map((job) => findTimeLimit(view, job) ?? Infinity),
  );
  const when =
    freeAt === undefined || latest === 0 || latest === Infinity ? "" : `, by about ${formatInstant(latest)}`;
  const summary = `has a reservation on ${listed(nodes)}${who}; it starts once the reserved resources are free${when}`;
  return { kind: "room", summary, nodes: nodes.slice(0, NODES_LISTED_MAX) };
}

function isEnding(job: JobRecord | undefined): boolean {
  return job?.state.kind === "terminating";
}

/** The nodes as other jobs see them: without the places that are kept for waiting jobs. */
function draftBeside(view: StateView): Draft {
  const draft = new Draft(view);
  for (const job of view.jobsRetryingSpace()) draft.closeTightNodes(job);
  for (const line of view.jobClasses()) {
    const [first] = line.jobs();
    // A job for which a place is kept has a line of its own.
    if (first?.state.kind === "queued" && first.state.room !== undefined)
      for (const { job, parts } of splitReservation(view, first, first.state.room))
        keepFree(draft, job, parts);
  }
  return draft;
}

/** For a job that is within its quota. */
function waitsForPlace(view: StateView, job: JobRecord, because: string | null = null): WaitReason {
  const reason = (job.spec.sidecars === undefined ? waitsForResources : waitsForComponents)(
    view,
    job,
    because,
  );
  return reason.available < reason.needed.nodes ? reason : (quotaKept(view, job) ?? reason);
}

type Lack = Extract<WaitReason, { kind: "resources" }>;

/** Names each component that lacks nodes. Only the last has the details, which a table of nodes may replace. */
function waitsForComponents(view: StateView, job: JobRecord, because: string | null): Lack {
  const all = listPlanned(view, job).map((one) => {
    const component = one.spec.component?.name ?? "";
    const lack = waitsForResources(view, one, because);
    return { ...lack, component, demand: `${component} needs ${describeDemand(one.spec)}` };
  });
  const lacking = all.filter(({ available, needed }) => available < needed.nodes);
  const last = lacking.pop();
  if (last !== undefined) {
    const { demand: _, ...lack } = last;
    const others = lacking.map(
      ({ demand, available }) => `component ${demand} (${available} available now); `,
    );
    return { ...lack, summary: `${others.join("")}component ${lack.component} ${lack.summary}` };
  }
  const fits = placeJob(view, draftBeside(view), job, job.attempts + 1).kind === "placed";
  const nodes = all.reduce((sum, { needed }) => sum + needed.nodes, 0);
  return {
    kind: "resources",
    summary: fits
      ? `all components fit now: ${STARTS_NEXT}`
      : `its components do not fit together now: ${all.map(({ demand }) => demand).join("; ")}`,
    needed: { ...demandOf(job.spec), nodes },
    available: fits ? nodes : 0,
    nodes: [],
    because,
  };
}

const STARTS_NEXT = "it starts next, unless an earlier job in the queue takes the nodes";

function waitsForResources(view: StateView, job: JobRecord, because: string | null): Lack {
  const { spec } = job;
  const all = [...draftBeside(view).groups(job)].map((group) => filterGroup(group, job)).toSorted(byUse);
  const inPool = nearestToFit(
    all.filter((group) => group.isInPool),
    spec,
  );
  const known = countNodes(all);
  const available = fittingOf(inPool);
  const domain = inPool[0]?.traits.kind?.domains.get(spec.sameLabel ?? "");
  const visibility = new Visibility(view, spec.workspace);
  const nodes = new Set([...inPool, ...all])
    .values()
    .flatMap(({ group, traits, objection }) =>
      Iterator.from(group.nodes())
        .filter(({ record }) => traits.pool === spec.pool || visibility.showsNode(record.id))
        .map((node) => fitOf(view, node, job, objection)),
    )
    .take(NODES_LISTED_MAX)
    .toArray();
  return {
    kind: "resources",
    summary: summarise(
      spec,
      { inPool: countNodes(inPool), available, known },
      describeObstacles(view, job, inPool),
      domain,
    ),
    needed: demandOf(spec),
    available,
    nodes,
    because,
  };
}

/** A group of equal nodes, and what keeps this job off them. */
interface FilteredGroup {
  readonly group: NodeGroup;
  readonly traits: Traits;
  readonly objection: Filter | null;
  readonly isInPool: boolean;
  /** Whether they would take the job if enough were free. */
  readonly isOpen: boolean;
}

function filterGroup(group: NodeGroup, job: JobRecord): FilteredGroup {
  const { traits } = group;
  const objection = firstObjection(traits, job);
  return { group, traits, objection, isInPool: pool.check(traits, job), isOpen: isOpenTo(traits, job) };
}

/** If the job's nodes have to share a label: the domain that is large enough, and where most nodes fit now. */
function nearestToFit(
  groups: readonly FilteredGroup[],
  { nodeCount, sameLabel }: JobSpec,
): readonly FilteredGroup[] {
  const isLarge = (domain: readonly FilteredGroup[]): boolean =>
    countNodes(domain.filter(({ isOpen }) => isOpen)) >= nodeCount;
  const [first = groups] = byDomain(groups, sameLabel).toSorted(
    (a, b) => Number(isLarge(b)) - Number(isLarge(a)) || fittingOf(b) - fittingOf(a),
  );
  return first;
}

/** The order of nodes: first the job's pool, then nodes that do not fit, then those with the most free. */
function byUse(a: FilteredGroup, b: FilteredGroup): number {
  const [free, otherFree] = [a.group.traits, b.group.traits];
  return (
    Number(b.isInPool) - Number(a.isInPool) ||
    Number(a.objection === null) - Number(b.objection === null) ||
    Number(b.isOpen) - Number(a.isOpen) ||
    otherFree.freeGpus - free.freeGpus ||
    otherFree.freeSlots - free.freeSlots ||
    otherFree.freeMemoryMiB - free.freeMemoryMiB
  );
}

function fitOf(view: StateView, node: FreeCapacity, job: JobRecord, objection: Filter | null): NodeFit {
  const reason = objection === null ? "fits" : objection.explain(node, job, view);
  return { node: node.record.id, fits: objection === null, reason };
}

function countNodes(groups: readonly FilteredGroup[]): number {
  return groups.reduce((sum, { group }) => sum + group.size, 0);
}

function fittingOf(groups: readonly FilteredGroup[]): number {
  return countNodes(groups.filter(({ objection }) => objection === null));
}

function summarise(
  spec: JobSpec,
  { inPool, available, known }: Readonly<Record<"inPool" | "available" | "known", number>>,
  obstacles: string,
  domain = "",
): string {
  const needs = `needs ${describeDemand(spec)}`;
  if (inPool === 0) {
    const elsewhere =
      known === 0 ? "" : `; ${count(known, "node")} ${known === 1 ? "is" : "are"} in other pools`;
    return `${needs}; pool ${spec.pool} has no node yet${elsewhere}`;
  }
  const where =
    (spec.pool === DEFAULT_POOL ? "" : ` of pool ${spec.pool}`) +
    (domain === "" ? "" : ` labelled ${domain}`);
  const fit = `${available} of ${count(inPool, "node")}${where} ${available === 1 ? "fits" : "fit"} now`;
  if (available >= spec.nodeCount) return `${needs}; ${fit}: ${STARTS_NEXT}`;
  return `${needs}; ${fit}${obstacles && `: ${obstacles}`}`;
}

function demandOf({ nodeCount, shape }: JobSpec): Demand {
  const whole = shape.kind === "wholeNode";
  return {
    nodes: nodeCount,
    gpusPerNode: whole ? shape.gpusAtLeast : shape.gpus,
    slotsPerNode: whole ? 0 : shape.slots,
    wholeNodes: whole,
  };
}

function nodesNotYet(records: readonly JobRecord[], done: readonly PartProgress["kind"][]): NodeId[] {
  const parts = records.flatMap((record) => activeAttempt(record)?.parts ?? []);
  return [...new Set(parts.filter((part) => !done.includes(part.progress.kind)).map((part) => part.node))];
}

function listed(nodes: readonly string[]): string {
  const more = nodes.length - NODES_LISTED_MAX;
  return `${nodes.slice(0, NODES_LISTED_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}
