import { status } from "@grpc/grpc-js";
import { unknownName } from "../../../jobfile/nearest-name.ts";
import { DRAINER, type DrainNodes } from "../../../model/node/drain-command.ts";
import { nodeId, poolId, type NodeId, type PoolId } from "../../../model/ids.ts";
import type { ClearNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ClearNodesRequest.ts";
import type { DrainNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/DrainNodesRequest.ts";
import type { ListNodesReply } from "../../../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node } from "../../../proto/gen/gpumesh/v1/Node.ts";
import type { ResumeNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ResumeNodesRequest.ts";
import type { Principal } from "../../../model/users/principal.ts";
import type { Store } from "../../state-store/store.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { consensusOf } from "./mesh-calls.ts";
import { findPoolDrain, type DrainedNode, type PoolDrain } from "./pool-drain.ts";
import { presentNode } from "./present-mesh.ts";

const NODES_MAX = 1_000;
export const REASON_LENGTH_MAX = 500;
const DEADLINE_AFTER_MAX_MS = 30 * 24 * 3_600_000;

export async function drainNodes(
  context: ApiContext,
  request: DrainNodesRequest__Output,
  user: Principal,
): Promise<ListNodesReply> {
  const { requestId, reason, deadlineAfterMs } = request;
  checkRequestId(requestId);
  if (reason.length > REASON_LENGTH_MAX)
    throw invalid(`reason has ${reason.length} characters; the limit is ${REASON_LENGTH_MAX}`);
  if (deadlineAfterMs < 0 || deadlineAfterMs > DEADLINE_AFTER_MAX_MS)
    throw invalid(`deadline_after_ms is ${deadlineAfterMs} ms; it must be 0 to 30 days`);
  const store = await freshStore(context);
  const { nodes, drainedAlone, ...pool } = nodesMeant(store, request);
  // The drain for a cloud's notice ends with the notice, so it cannot stand for the pool's.
  const kept = drainedAlone.filter(({ drain }) => drain.by !== DRAINER);
  const scope = request.pool === "" ? "node" : "pool";
  const at = context.now();
  const deadline = deadlineAfterMs === 0 ? null : at + deadlineAfterMs;
  const asked = { requestId, nodes: exclude(nodes, kept), by: user.name, reason, deadline, ...pool };
  await resultOf(store.propose({ kind: "drainNodes", at, ...asked, scope }));
  return {
    nodes: asTheyAre(context, store, nodes),
    remarks: describeKept(kept, (names) => `to move the jobs: gpumesh node drain ${names} --move`),
  };
}

export async function resumeNodes(
  context: ApiContext,
  request: ResumeNodesRequest__Output,
): Promise<ListNodesReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  const store = await freshStore(context);
  const { nodes, drainedAlone, ...pool } = nodesMeant(store, request);
  const remarks =
    request.pool === ""
      ? describeDrainedPools(store, nodes)
      : describeKept(drainedAlone, (names) => `to end it: gpumesh node resume ${names}`);
  const asked = { requestId, nodes: exclude(nodes, drainedAlone), ...pool };
  await resultOf(store.propose({ kind: "resumeNodes", at: context.now(), ...asked }));
  return { nodes: asTheyAre(context, store, nodes), remarks };
}

export async function clearNodes(
  context: ApiContext,
  request: ClearNodesRequest__Output,
  by: Principal,
): Promise<ListNodesReply> {
  const { requestId, reason } = request;
  checkRequestId(requestId);
  if (reason.trim() === "" || reason.length > REASON_LENGTH_MAX)
    throw invalid(
      `reason must say what was done, in 1 to ${REASON_LENGTH_MAX} characters (got ${reason.length})`,
    );
  const store = await freshStore(context);
  const nodes = knownNodes(store, request.nodes);
  await resultOf(
    store.propose({ kind: "clearNodes", at: context.now(), requestId, nodes, by: by.name, reason }),
  );
  return { nodes: asTheyAre(context, store, nodes) };
}

type Target = Pick<DrainNodes, "nodes" | "pool"> & Pick<PoolDrain, "drainedAlone">;

function exclude(nodes: readonly NodeId[], kept: readonly DrainedNode[]): readonly NodeId[] {
  return [...new Set(nodes).difference(new Set(kept.map(({ id }) => id)))];
}

function describeOrigin({ drain: { by, reason } }: DrainedNode): string {
  return `(by ${by}${reason === "" ? "" : `: ${reason}`})`;
}

/** Nodes with the same drain share a remark, so that one command reaches all of them. */
function describeKept(kept: readonly DrainedNode[], advise: (names: string) => string): string[] {
  return [...Map.groupBy(kept, describeOrigin)].map(([origin, nodes]) => {
    const ids = nodes.map(({ id }) => id);
    const keep = ids.length === 1 ? "keeps its" : "keep their";
    return `${ids.join(", ")} ${keep} own drain ${origin}; ${advise(ids.join(" "))}`;
  });
}

/** Names the pools whose drain goes on after a resume of these nodes. */
function describeDrainedPools(store: Store, resumed: readonly NodeId[]): string[] {
  const { nodes, cloud } = store.view();
  return [...Map.groupBy(resumed, (id) => nodes.get(id)?.facts?.pool)].flatMap(([pool, ids]) => {
    if (pool === undefined) return [];
    const goesOn =
      cloud.plans.get(pool)?.drained !== undefined ||
      readPoolDrain(store, pool).drainedWithPool.some(({ id }) => !ids.includes(id));
    return goesOn
      ? `pool ${pool} is still drained, but jobs can now start on ${ids.join(", ")}; to undo that: gpumesh pool drain ${pool}`
      : [];
  });
}

function readPoolDrain(store: Store, pool: PoolId): PoolDrain {
  const { nodes, cloud } = store.view();
  const all = [...nodes.values()].filter(({ facts }) => facts?.pool === pool);
  return findPoolDrain(all, cloud.plans.get(pool));
}

/** The nodes of a request that names them, or their pool. */
function nodesMeant(
  store: Store,
  request: { readonly nodes: readonly string[]; readonly pool: string },
): Target {
  if (request.pool === "") return { nodes: knownNodes(store, request.nodes), drainedAlone: [] };
  if (request.nodes.length > 0) throw invalid("give nodes or a pool, not both");
  const { nodes, cloud } = store.view();
  const pool = poolId(request.pool);
  const { members, drainedAlone } = readPoolDrain(store, pool);
  const target = { nodes: members.map(({ id }) => id), drainedAlone };
  if (cloud.plans.has(pool)) return { ...target, pool };
  if (members.length > 0) return target;
  const pools = [...nodes.values()].flatMap(({ facts }) => facts?.pool ?? []);
  const known = [...new Set([...pools, ...cloud.plans.keys()])].toSorted();
  throw new CallError(status.NOT_FOUND, unknownName("pool", pool, known));
}

/** Throws a CallError unless the mesh has all of these nodes. */
export function knownNodes(store: Store, names: readonly string[]): readonly NodeId[] {
  if (names.length === 0 || names.length > NODES_MAX)
    throw invalid(`nodes has ${names.length} names; it must have 1 to ${NODES_MAX}`);
  const known = store.view().nodes;
  const unknown = names.find((name) => !known.has(nodeId(name)));
  if (unknown !== undefined)
    throw new CallError(status.NOT_FOUND, unknownName("node", unknown, [...known.keys()].toSorted()));
  return names.map(nodeId);
}

/** The nodes as they are now, in the order of the request. */
export function asTheyAre(context: ApiContext, store: Store, nodes: readonly NodeId[]): Node[] {
  const view = store.view();
  const consensus = consensusOf(context);
  return nodes.flatMap((id) => {
    const record = view.nodes.get(id);
    return record === undefined ? [] : [presentNode(view, record, consensus)];
  });
}

export function invalid(message: string): CallError {
  return new CallError(status.INVALID_ARGUMENT, message);
}
