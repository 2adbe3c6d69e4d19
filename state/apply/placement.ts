import { isBackfillAccepted } from "../protection.ts";
import { specBy } from "../../model/job/alternatives.ts";
import type { ApplyResult, PlaceGang, PlannedPart } from "../../model/command.ts";
import type { NodeId } from "../../model/ids.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { gpuPartOf } from "../../model/job/gpu-part.ts";
import { cudaIndexes } from "../../model/node/inventory.ts";
import {
  isLive,
  type Attempt,
  type JobRecord,
  type NodeLossRule,
  type NodeShape,
  type Part,
  type PastAttempt,
} from "../../model/job/job.ts";
import { describeHolder, permits, quotaKey, sumByQuota, type Quota } from "../../model/queueing/quota.ts";
import { usesFramework } from "../../model/job/toolkit.ts";
import { countConfined } from "../../model/users/confinement.ts";
import { describeReservation } from "../../model/node/reservation.ts";
import { isHeldBack } from "../array-limit.ts";
import { demandOn, memoryRequestedBy, allocationsBy } from "../capacity.ts";
import { endIdleTime } from "../cloud/idle-cost.ts";
import { formatOf } from "../format.ts";
import { areTogether } from "../nodes/domains.ts";
import { backoffUntil, INFRASTRUCTURE_EXIT_CODE } from "../interruption.ts";
import { allowsName, kindOf, suits } from "../nodes/node-kind.ts";
import { nextAttempt } from "../numbering.ts";
import { APPLIED, stale } from "../refusal.ts";
import { reservedForOthers } from "../reservation.ts";
import { withRestartWarning } from "../restart-warnings.ts";
import { chooseCheckpoint } from "../resume-choice.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { gpusWithCapacity, type FreeCapacity, afterGiving } from "../planning/free-capacity.ts";
import { countsForChainLimit, whyChainIsTooLarge } from "../files/chain-limit.ts";
import { locateInputs } from "../files/inputs.ts";
import { findPinnedImage } from "./pin-image.ts";
import { LOCAL_PROVIDER } from "../../model/pool/provider.ts";
import { locateServers } from "../servers.ts";
import { isSidecar } from "../../model/job/components.ts";
import { listLiveRecords } from "../components.ts";
import { withAwaitedCheckpoint } from "./awaited-checkpoint.ts";
import { linkAttempts } from "./link-attempts.ts";
import { awaitsDownload } from "../../model/data/hub.ts";

/**
 * Checks a plan against the present state. Commits the whole plan, or refuses all of it with the first fact that is
 * no longer true. The raft index becomes the fence of the attempt.
 */
export function placeGang(state: State, command: PlaceGang, index: number): ApplyResult {
  const asked = state.job(command.job);
  if (asked === undefined) return stale(`there is no job ${command.job}`);
  if (!isLive(asked)) return stale(`job ${asked.id} is ${asked.state.kind}, not queued`);
  const resumed = withAwaitedCheckpoint(state, asked, command.at);
  const job = { ...resumed.job, spec: specBy(resumed.job.spec, command.alternative) };
  if (job.state.kind !== "queued") return stale(`job ${job.id} is ${job.state.kind}, not queued`);
  if (isSidecar(job)) return stale(`job ${job.id} is placed with its main component`);
  if (job.held !== undefined) return stale(`job ${job.id} is held`);
  if (job.spec.begin !== undefined) return stale(`job ${job.id} waits for its begin time`);
  if (awaitsDownload(job.spec)) return stale(`job ${job.id} waits for a download`);
  if (job.state.waitsFor !== undefined) return stale(`job ${job.id} waits for other jobs to end`);
  if (isHeldBack(state, job)) return stale(`job ${job.id} waits for others of its array to end`);
  const backoffEnds = backoffUntil(job, command.at);
  if (backoffEnds !== null) return stale(`job ${job.id} is in back-off until ${formatInstant(backoffEnds)}`);
  if (command.backfills !== undefined && !isBackfillAccepted(state, job, command.at))
    return stale(`job ${job.id} may not run on reserved GPUs`);
  const next = nextAttempt(state, job);
  if (command.attempt !== next) {
    return stale(`the next attempt of job ${job.id} is ${next}, not ${command.attempt}`);
  }
  const gangs = verifyGangs(state, job, command);
  if (typeof gangs === "string") return stale(gangs);
  const full = findExceededQuota(state, gangs);
  if (full !== undefined) {
    const inPool = gangs.filter((gang) => gang.job.spec.pool === full.pool);
    const gpus = inPool.flatMap(({ parts }) => parts).reduce((sum, part) => sum + part.gpus.length, 0);
    return stale(`${describeHolder(full)} may have no ${gpus} GPUs more of pool ${full.pool}`);
  }
  const whyNot = resumed.whyNot ?? whyChainIsTooLarge(state, job);
  if (whyNot !== null) return failAtStart(state, asked, whyNot, command.at);
  const ofWhole = { ...locateInputs(state, job, command.at), ...locateServers(state, job.spec) };
  const placed = gangs.map((gang) => ({
    job: gang.job,
    attempt: Object.assign(makeAttempt(state, gang, command, index), ofWhole),
  }));
  for (const { job: one, attempt } of linkAttempts(state, placed)) {
    const warned = withRestartWarning(one, attempt);
    moveJob(state, { ...warned, attempts: command.attempt, state: { kind: "starting", attempt } });
    const nodes = attempt.parts.map(({ node }) => node);
    endIdleTime(state, nodes, command.at);
  }
  return APPLIED;
}

function failAtStart(state: State, job: JobRecord, reason: string, at: number): ApplyResult {
  moveJob(state, {
    ...job,
    state: { kind: "failed", endedAt: at, exitCode: INFRASTRUCTURE_EXIT_CODE, reason },
  });
  return APPLIED;
}

/** A job, or one of its components, with the parts that it gets. */
interface Gang extends Pick<Attempt, "parts" | "launch"> {
  readonly job: JobRecord;
}

/** One gang for each component, or the first fact of the plan that is not true. */
function verifyGangs(state: State, main: JobRecord, command: PlaceGang): readonly Gang[] | string {
  const [, ...sidecars] = listLiveRecords(state, main);
  const plans = [command, ...(command.sidecars ?? [])];
  /** The nodes that earlier components have taken from. */
  const left = new Map<NodeId, FreeCapacity>();
  const gangs: Gang[] = [];
  for (const job of [main, ...sidecars]) {
    const { id, spec } = job;
    const { parts: planned = [], launch = command.launch } = plans[gangs.length] ?? {};
    if (planned.length !== spec.nodeCount)
      return `job ${id} needs ${spec.nodeCount} nodes, the plan names ${planned.length}`;
    const parts: Part[] = [];
    const seen = new Set<string>();
    for (const one of planned) {
      if (seen.has(one.node)) return `node ${one.node} stands twice in the plan`;
      seen.add(one.node);
      const part = verifyPart(state, job, one, left.get(one.node));
      if (typeof part === "string") return part;
      parts.push(part);
    }
    if (spec.sameLabel !== undefined) {
      const nodes = parts.flatMap(({ node }) => state.freeCapacityOf(node) ?? []);
      if (!areTogether(nodes, spec.sameLabel))
        return `the nodes of the plan do not share one ${spec.sameLabel}`;
    }
    gangs.push({ job, parts, launch });
    if (gangs.length > sidecars.length) break;
    for (const [node, allocation] of allocationsBy({
      job: id,
      attempt: command.attempt,
      spec,
      parts,
      ...launch,
    })) {
      const before = left.get(node) ?? state.freeCapacityOf(node);
      if (before !== null) left.set(node, afterGiving(before, allocation));
    }
  }
  return gangs;
}

function findExceededQuota(state: State, gangs: readonly Gang[]): Quota | undefined {
  if (state.quotas.size === 0) return undefined;
  const takings = gangs.map(({ job, parts }) => ({ job, gpus: parts.flatMap(({ gpus }) => gpus).length }));
  const [exceeded] =
    sumByQuota(state.quotas, takings)
      .entries()
      .find(([quota, taken]) => !permits(quota, state.usageOf(quotaKey(quota)), taken)) ?? [];
  return exceeded;
}

/** @param index of the command */
function makeAttempt(state: State, { job, parts, launch }: Gang, command: PlaceGang, index: number): Attempt {
  const { volumes, jobSettings, version = 0 } = state.mesh?.pools?.[job.spec.pool] ?? {};
  const image = findPinnedImage(state, job);
  const from = chooseCheckpoint(state, job);
  const cloudNodes = parts.map(({ node }) => node).filter((node) => isAtProvider(state, node));
  const needsAuthentication = usesFramework(job.spec.toolkit, "ray") && countConfined(state.mesh) > 0;
  return {
    number: command.attempt,
    fence: { epoch: state.mesh?.recoveryEpoch ?? 0, index },
    placedAt: command.at,
    format: formatOf(state),
    parts,
    launch,
    ...(command.backfills && !isSidecar(job) && { backfills: command.backfills }),
    ...(command.isOnReturn && { isOnReturn: true }),
    onNodeLost: job.spec.onNodeLost ?? lossRuleOfMesh(state),
    ...(image ? { image } : (job.refreshImage ?? job.spec.container?.checksTag) && { refreshImage: true }),
    ...(volumes && { volumes }),
    ...(jobSettings && { pool: { ...jobSettings, version } }),
    previous: job.history.findLast(hadRanks)?.number ?? null,
    ...(from === undefined ? {} : { from }),
    ...(from?.verdict === "noSave" && { startsOver: true }),
    ...(job.history.some((past) => past.refusedDirectory) && { omitsDirectory: true }),
    ...(needsAuthentication && { needsAuthentication }),
    ...(parts.some(({ node }) => isRented(state, node)) && { keepsHomeFiles: true }),
    ...(countsForChainLimit(state, job) && { listsResults: true }),
    ...(cloudNodes.length > 0 && { cloudNodes }),
  };
}

/** The machines of a trial pool have the user's real home, which outlasts them. */
function isAtProvider({ cloud }: State, node: NodeId): boolean {
  const machine = cloud.machines.get(node);
  return machine !== undefined && cloud.plans.get(machine.pool)?.provider !== LOCAL_PROVIDER;
}

function isRented({ cloud, nodes }: State, node: NodeId): boolean {
  return cloud.machines.has(node) || nodes.get(node)?.facts?.spot === true;
}

function hadRanks({ startedAt, noRankBegan }: PastAttempt): boolean {
  return startedAt !== null && noRankBegan !== true;
}

/**
 * If two nodes lose touch with each other, neither can tell which one is cut off. So in a mesh of two, neither stops the
 * other's work. But beside a dedicated node, it is the spot node that goes away.
 */
function lossRuleOfMesh(state: State): NodeLossRule {
  const members = [...state.nodes.values()].filter(
    ({ facts, leftBehindAt, leaving }) => facts !== null && leftBehindAt === null && leaving === undefined,
  );
  const areAlike = members[0]?.facts?.spot === members[1]?.facts?.spot;
  return members.length === 2 && areAlike ? "wait" : "restart";
}

/**
 * The part to commit, or the first fact of the plan that is not true.
 *
 * @param left the node's capacity, if other components of the job take some of it
 */
function verifyPart(state: State, job: JobRecord, planned: PlannedPart, left?: FreeCapacity): Part | string {
  const { spec } = job;
  const node = state.nodes.get(planned.node);
  if (node === undefined) return `no node is named ${planned.node}`;
  if (node.state.kind !== "ready" || node.facts === null)
    return `node ${node.id} is ${node.state.kind}, not ready`;
  if (node.drain !== null) return `node ${node.id} is drained`;
  const reservation = reservedForOthers(node, job);
  if (reservation !== null) return `node ${node.id} is reserved ${describeReservation(reservation)}`;
  if (node.session !== planned.session) {
    return `node ${node.id} has session ${node.session}, the plan rests on ${planned.session}`;
  }
  if (node.placeable !== planned.placeable) return `node ${node.id} has changed since the plan was made`;
  if (node.facts.pool !== spec.pool) return `node ${node.id} is in pool ${node.facts.pool}, not ${spec.pool}`;
  if (!suits(kindOf(node.facts), spec) || !allowsName(spec, node.id))
    return `node ${node.id} is not of the kind that the job asks for`;

  const freeCapacity = left ?? state.freeCapacityOf(node.id);
  if (freeCapacity === null) throw new Error(`node ${node.id} is not in the index`);
  const fault =
    capacityFault(freeCapacity, planned, spec.shape) ?? shapeFault(spec.shape, freeCapacity, planned);
  if (fault !== null) return fault;

  const { address, inventory, network } = node.facts;
  return {
    node: node.id,
    session: node.session,
    address,
    hostname: inventory.hostname,
    network,
    gpus: planned.gpus,
    ...(spec.gpuIds === "index" ? { gpuIndexes: cudaIndexes(inventory.gpus, planned.gpus) } : {}),
    slots: planned.slots,
    progress: { kind: "assigned" },
  };
}

/** Finds GPUs, slots or memory of the plan that the node does not have free. */
function capacityFault(freeCapacity: FreeCapacity, planned: PlannedPart, shape: NodeShape): string | null {
  const { record: node, holders, traits } = freeCapacity;
  const whole = holders.find((allocation) => allocation.wholeNode);
  if (whole !== undefined) return `job ${whole.job} holds the whole of node ${node.id}`;

  if (new Set(planned.gpus).size !== planned.gpus.length)
    return `a GPU of node ${node.id} stands twice in the plan`;
  const free = gpusWithCapacity(freeCapacity, gpuPartOf(shape));
  const taken = planned.gpus.find((uuid) => !free.includes(uuid));
  if (taken !== undefined) return `GPU ${taken} of node ${node.id} ${whyNotFree(freeCapacity, taken)}`;
  if (planned.slots > traits.freeSlots) {
    return `node ${node.id} has ${traits.freeSlots} free slots, the plan takes ${planned.slots}`;
  }
  const memoryMiB = memoryRequestedBy(shape);
  if (memoryMiB > traits.freeMemoryMiB)
    return `node ${node.id} has ${traits.freeMemoryMiB} MiB of free memory, the job needs ${memoryMiB}`;
  return null;
}

/** Finds a plan that takes more or less than the job asks of one node. */
function shapeFault(
  shape: NodeShape,
  { record: node, holders }: FreeCapacity,
  planned: PlannedPart,
): string | null {
  const [holder] = holders;
  if (shape.kind === "wholeNode" && holder !== undefined) {
    return `job ${holder.job} holds a part of node ${node.id}, the job needs all of it`;
  }
  const { gpus, slots } = demandOn(shape, node);
  if (planned.gpus.length !== gpus || planned.slots !== slots) {
    const takes = `${planned.gpus.length} GPUs and ${planned.slots} slots`;
    return `the plan takes ${takes} of node ${node.id}, the job's shape is ${gpus} GPUs and ${slots} slots`;
  }
  if (shape.kind === "wholeNode" && gpus < shape.gpusAtLeast) {
    return `node ${node.id} has ${gpus} healthy GPUs, the job needs ${shape.gpusAtLeast}`;
  }
  return null;
}

function whyNotFree({ record: node, holders }: FreeCapacity, uuid: string): string {
  const holder = holders.find((allocation) => allocation.gpus.includes(uuid));
  if (holder !== undefined) return `is held by job ${holder.job}`;
  const known = node.facts?.inventory.gpus.find((gpu) => gpu.uuid === uuid);
  if (known === undefined) return "is not there";
  return known.healthy && known.withheld !== null ? `is ${known.withheld.kind}` : "is not healthy";
}
