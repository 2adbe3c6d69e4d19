import type { GetMeshRequest__Output } from "../../../proto/gen/gpumesh/v1/GetMeshRequest.ts";
import type { ListNodesReply } from "../../../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { ListNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListNodesRequest.ts";
import type { Mesh } from "../../../proto/gen/gpumesh/v1/Mesh.ts";
import { defined } from "../../../model/defined.ts";
import type { ApiContext } from "../api-context.ts";
import { freshStore, storeOf } from "../api-context.ts";
import type { Consensus } from "./present-mesh.ts";
import { findDisplayState } from "./display-state.ts";
import { presentMesh, presentNode } from "./present-mesh.ts";
import { Visibility } from "../../../state/visibility.ts";
import { conditionOf } from "../../../model/node/node-condition.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { presentGpuActivity } from "./gpu-activity.ts";
import { presentRisks } from "./present-risks.ts";
import { listHeldNodes, type HeldNodes } from "../../../state/held-nodes.ts";

/** So many nodes are prepared and sent in a few milliseconds, and fit into one message whatever hardware they have. */
const NODES_LISTED_MAX = 200;

export async function listNodes(
  context: ApiContext,
  { cursor, name, pool, state = "" }: ListNodesRequest__Output,
  user: Principal,
): Promise<ListNodesReply> {
  const view = (await freshStore(context)).view();
  const consensus = consensusOf(context);
  const visibility = Visibility.forUser(view, user);
  const left = [...view.nodes.values()]
    .filter(
      ({ id, number, facts }) =>
        number > cursor &&
        (name === "" || id === name) &&
        (pool === "" || facts?.pool === pool) &&
        visibility.showsNode(id),
    )
    .filter((node) => {
      if (state === "") return true;
      const holdsJobs = view.allocationsOf(node.id).length > 0;
      const condition = conditionOf(node, holdsJobs);
      return state === condition.state || state === findDisplayState(condition, node, holdsJobs);
    });
  const nodes = left.toSorted((a, b) => a.number - b.number).slice(0, NODES_LISTED_MAX);
  return {
    nodes: nodes.map((node) => presentNode(view, node, consensus, visibility)),
    cursor: nodes.length < left.length ? (nodes.at(-1)?.number ?? 0) : 0,
  };
}

export async function getMesh(
  context: ApiContext,
  _request: GetMeshRequest__Output,
  user: Principal,
): Promise<Mesh> {
  const view = (await freshStore(context)).view();
  return {
    ...presentMesh(view, consensusOf(context), context.version, Visibility.forUser(view, user)),
    ...defined({ caller: user.name, role: user.role, workspace: user.workspace }),
    ...presentRisks(view, context, user),
    gpuActivity: presentGpuActivity(view.activeJobs(), context, seenBy(user)),
  };
}

/** What the leader knows about the members beyond the replicated state. */
export function consensusOf(context: ApiContext): Consensus {
  const { leader, term } = storeOf(context).leadership();
  const members = new Map(context.directory.members().map((member) => [member.name, member]));
  const { silentMs, gpuMeterOf } = context;
  const leaderName = leader === null ? undefined : context.directory.byNumber(leader)?.name;
  let held: readonly HeldNodes[] | undefined;
  const waitingFor: Consensus["waitingFor"] = (node) =>
    (held ??= listHeldNodes(storeOf(context).view(), context.now()))
      .filter(({ parts }) => parts.some((part) => part.node === node))
      .map(({ job }) => job.id);
  return { leader: leaderName ?? "", term, members, silentMs, gpuMeterOf, waitingFor };
}
