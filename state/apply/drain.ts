import type { ApplyResult, ClearNodes, MoveGang } from "../../model/command.ts";
import { DRAINER, type DrainNodes, type ResumeNodes } from "../../model/node/drain-command.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import type { NodeId, PoolId } from "../../model/ids.ts";
import { isLive, type JobRecord } from "../../model/job/job.ts";
import type { Drain, NodeRecord } from "../../model/node/node.ts";
import { describeReservation } from "../../model/node/reservation.ts";
import { movesUpFrom } from "../../model/job/time-limits.ts";
import { nodeToLeave } from "../nodes/drain.ts";
import { settle, terminating } from "../finish.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { reservedForOthers } from "../reservation.ts";
import type { State } from "../state.ts";
import { withoutSuspicions } from "../nodes/suspicion.ts";
import { forgetFailures } from "../cloud/probation.ts";
import { Visibility } from "../visibility.ts";

/** The nodes take nothing new until they are resumed, even if their daemons restart. */
export function drainNodes(state: State, command: DrainNodes): ApplyResult {
  return once(state, command.requestId, () => {
    const result = changeAll(state, command.nodes, (node) => ({
      ...node,
      placeable: node.placeable + 1,
      drain: drainOf(node.drain, command),
    }));
    const { at: since, by, reason, pool } = command;
    if (result.kind === "applied" && pool !== undefined) markPool(state, pool, { since, by, reason });
    return result;
  });
}

export function resumeNodes(state: State, command: ResumeNodes): ApplyResult {
  return once(state, command.requestId, () => {
    const result = changeAll(state, command.nodes, (node) => ({ ...node, drain: null }));
    if (result.kind === "applied" && command.pool !== undefined) markPool(state, command.pool, null);
    return result;
  });
}

function markPool(state: State, pool: PoolId, drained: PoolPlan["drained"] | null): void {
  const plan = state.cloud.plans.get(pool);
  if (plan === undefined) return;
  const { drained: _, paused: __, ...resumed } = plan;
  state.cloud.put({ kind: "plan", plan: drained ? { ...plan, drained } : resumed });
  if (drained === null) forgetFailures(state, pool);
}

/** Forgets all suspicions against the nodes, and the GPUs and RDMA ports that they miss. */
export function clearNodes(state: State, command: ClearNodes): ApplyResult {
  const { at, by, reason } = command;
  return once(state, command.requestId, () =>
    changeAll(state, command.nodes, (node) => {
      const { missingGpus: _, rdmaLoss: _loss, ...rest } = withoutSuspicions(node);
      return { ...rest, cleared: { at, by, reason } };
    }),
  );
}

/**
 * Ends a gang that has to leave a drained or reserved node, or that moves up to an earlier alternative. The job is
 * queued again at once, and nothing is counted against it.
 */
export function moveGang(state: State, command: MoveGang): ApplyResult {
  const job = state.jobs.get(command.job);
  if (job === undefined) return stale(`there is no job ${command.job}`);
  if (!isLive(job) || !("attempt" in job.state) || job.state.attempt.number !== command.attempt) {
    return stale(`attempt ${command.attempt} of job ${job.id} is over`);
  }
  const reason = command.up === true ? whyUp(job, command.at) : whyAway(state, job, command.at);
  if (reason === null) return stale(`job ${job.id} has to leave none of its nodes now`);
  const cause = { kind: "move", ...(command.up === true && { up: command.up }) } as const;
  const outcome = { kind: "retry", cause, reason } as const;
  settle(state, job, terminating(job.state, job.state.attempt, outcome), command.at);
  return APPLIED;
}

function whyUp(job: JobRecord, at: number): string | null {
  const from = movesUpFrom(job);
  return from === null || from > at ? null : "an earlier alternative has room for it";
}

function whyAway(state: State, job: JobRecord, at: number): string | null {
  const node = nodeToLeave(state, job, at);
  if (node === null) return null;
  const why = node.drain === null || node.drain.reason === "" ? "" : `: ${node.drain.reason}`;
  const reservation = reservedForOthers(node, job);
  const visibility = new Visibility(state, job.spec.workspace);
  const closed =
    reservation === null
      ? `is drained${why}`
      : `is reserved ${describeReservation(visibility.maskReservation(reservation))}`;
  return `node ${node.id} ${closed}`;
}

/** A new deadline for a drained node may come without a reason. It then keeps the earlier reason. */
function drainOf(before: Drain | null, { at, by, reason, deadline, scope }: DrainNodes): Drain {
  // An operator's drain replaces the mesh's own, which would end with the cloud's notice.
  const earlier = scope !== undefined && before?.by === DRAINER ? null : before;
  const drain = { since: at, by, reason, ...earlier, deadline, ...(scope && { scope }) };
  return reason === "" ? drain : { ...drain, by, reason };
}

/** Changes all of these nodes, or none if one of them cannot be changed. */
export function changeAll(
  state: State,
  ids: readonly NodeId[],
  change: (node: NodeRecord) => NodeRecord,
): ApplyResult {
  const nodes: NodeRecord[] = [];
  for (const id of new Set(ids)) {
    const node = state.nodes.get(id);
    if (node === undefined) return refused("not-found", `no node is named ${id}`);
    if (node.leftBehindAt !== null) {
      return refused(
        "impossible",
        `node ${id} was left behind when the mesh was recovered: it cannot run jobs`,
      );
    }
    if (node.leaving !== undefined)
      return refused("impossible", `node ${id} is leaving the mesh for good: it cannot run jobs any more`);
    nodes.push(node);
  }
  for (const node of nodes) state.putNode(change(node));
  return APPLIED;
}
