import { status } from "@grpc/grpc-js";
import type { ListNodesReply } from "../../../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { MoveNodeRequest__Output } from "../../../proto/gen/gpumesh/v1/MoveNodeRequest.ts";
import { nodeId, poolId, type PoolId } from "../../../model/ids.ts";
import { allowsIdentity } from "../../../model/pool/cloud-identity.ts";
import { hasMeshRole, type Principal } from "../../../model/users/principal.ts";
import { listPoolNames } from "../../../state/nodes/pool-names.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";
import { checkName, checkRequestId, freshStore, resultOf, type ApiContext } from "../api-context.ts";
import { asTheyAre, knownNodes } from "./drain-calls.ts";

export async function moveNode(
  context: ApiContext,
  request: MoveNodeRequest__Output,
  user: Principal,
): Promise<ListNodesReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  checkName(request.pool);
  const store = await freshStore(context);
  const nodes = knownNodes(store, [request.node]);
  const [node, pool, view] = [nodeId(request.node), poolId(request.pool), store.view()];
  const from = view.nodes.get(node)?.facts?.pool ?? pool;
  if (allowsIdentity(view.mesh, pool) && from !== pool && !hasMeshRole(user, "owner"))
    throw new CallError(
      status.PERMISSION_DENIED,
      `only an owner can move a node to pool ${pool}, because its jobs may use the machine's cloud identity`,
    );
  const known = listPoolNames(view);
  await resultOf(store.propose({ kind: "moveNode", at: context.now(), requestId, node, pool }));
  const remarks = [
    ...(known.includes(pool) ? [] : [`pool ${pool} is new; the others are ${known.join(", ")}`]),
    ...describeStrandedJobs(store.view(), from),
  ];
  return { nodes: asTheyAre(context, store, nodes), remarks };
}

const JOBS_NAMED_MAX = 10;

/** Names the queued jobs that need more nodes than the pool has left. */
function describeStrandedJobs(view: StateView, pool: PoolId): readonly string[] {
  if (view.cloud.plans.has(pool)) return [];
  const left = [...view.nodes.values()].filter(({ facts }) => facts?.pool === pool).length;
  const jobs = Iterator.from(view.jobClasses())
    .flatMap((line) => Iterator.from(line.jobs()).take(1))
    .filter(({ spec }) => spec.pool === pool && spec.nodeCount > left)
    .take(JOBS_NAMED_MAX)
    .map(({ id }) => id)
    .toArray();
  if (jobs.length === 0) return left === 0 ? [`pool ${pool} has no node left`] : [];
  return [
    `pool ${pool} has too few nodes left for queued jobs, such as ${jobs.join(", ")}: see gpumesh why ${jobs[0]}`,
  ];
}
