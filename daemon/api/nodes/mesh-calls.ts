import type { GetMeshRequest__Output } from "../../../proto/gen/gpumesh/v1/GetMeshRequest.ts";
import type { ListNodesReply } from "../../../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { ListNodesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListNodesRequest.ts";
import type { Mesh } from "../../../proto/gen/gpumesh/v1/Mesh.ts";
import { accessOf } from "../../mesh/members/users.ts";
import type { ApiContext } from "../api-context.ts";
import { freshStore, storeOf } from "../api-context.ts";
import { idleJobs } from "../jobs/idle-jobs.ts";
import { seenBy } from "../middleware/workspace-scope.ts";
import type { Consensus } from "./present-mesh.ts";
import { presentMesh, presentNode } from "./present-mesh.ts";
import { countConfined } from "../../../scheduler/model/users/confinement.ts";
import { Visibility } from "../../../scheduler/state/visibility.ts";
import type { ListFindingsReply } from "../../../proto/gen/gpumesh/v1/ListFindingsReply.ts";
import type { ListFindingsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListFindingsRequest.ts";
import { examineMesh, type MeshPicture } from "../../../scheduler/explain/examine-mesh.ts";
import { conditionOf } from "../../../scheduler/model/node/node-condition.ts";
import type { StateView } from "../../../scheduler/state/state-view.ts";
import { presentGpuActivity } from "./gpu-activity.ts";
import { listVoters } from "./voter-calls.ts";

/** So many nodes are prepared and sent in a few milliseconds, and fit into one message whatever hardware they have. */
const NODES_LISTED_MAX = 200;
const IDLE_JOBS_MAX = 100;
const FINDINGS_MAX = 100;

export async function listNodes(
  context: ApiContext,
  { cursor, name, pool, state = "" }: ListNodesRequest__Output,
  user: string,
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
    .filter(
      (node) => state === "" || conditionOf(node, view.allocationsOf(node.id).length > 0).state === state,
    );
  const nodes = left.toSorted((a, b) => a.number - b.number).slice(0, NODES_LISTED_MAX);
  return {
    nodes: nodes.map((node) => presentNode(view, node, consensus, visibility)),
    cursor: nodes.length < left.length ? (nodes.at(-1)?.number ?? 0) : 0,
  };
}

export async function getMesh(
  context: ApiContext,
  _request: GetMeshRequest__Output,
  user: string,
): Promise<Mesh> {
  const view = (await freshStore(context)).view();
  return {
    ...presentMesh(view, consensusOf(context), context.version, Visibility.forUser(view, user)),
    ...accessOf(context.directory.people(), { name: user }),
    ...presentRisks(view, context, user),
    gpuActivity: presentGpuActivity(view.activeJobs(), context, seenBy(view, user)),
  };
}

export async function listFindings(
  context: ApiContext,
  request: ListFindingsRequest__Output,
  user: string,
): Promise<ListFindingsReply> {
  const { members = [], doing = "" } = await listVoters(context, request, user);
  const view = storeOf(context).view();
  const visibility = Visibility.forUser(view, user);
  const nodes = [...view.nodes.values()]
    .filter(({ id }) => visibility.showsNode(id))
    .toSorted((a, b) => a.number - b.number)
    .map((record) => {
      const shares = view.allocationsOf(record.id).map(({ job }) => ({ jobId: job }));
      const { version = "", canMount } = record.facts ?? {};
      return { name: record.id, ...conditionOf(record, shares.length > 0), version, canMount, shares };
    });
  const findings = examineMesh({
    status: presentRisks(view, context, user),
    nodes,
    voters: { members, doing },
  });
  return { findings: findings.slice(0, FINDINGS_MAX), more: Math.max(0, findings.length - FINDINGS_MAX) };
}

function presentRisks(view: StateView, context: ApiContext, user: string): Mesh & MeshPicture["status"] {
  const isSeen = seenBy(view, user);
  const idle = idleJobs(view.activeJobs(), context.activityOf)
    .filter(({ job }) => isSeen(job.spec.workspace))
    .map(({ job: { id, spec, submittedBy }, gpus, since }) => {
      return { jobId: id, name: spec.name, user: submittedBy, pool: spec.pool, gpus, sinceMs: since };
    });
  return {
    userIsolation: view.mesh?.userIsolation === true,
    confinedUsers: countConfined(view.mesh),
    idleJobs: idle.filter(({ gpus }) => gpus > 0).slice(0, IDLE_JOBS_MAX),
    idleCpuJobs: idle.filter(({ gpus }) => gpus === 0).slice(0, IDLE_JOBS_MAX),
  };
}

/** What the leader knows about the members beyond the replicated state. */
export function consensusOf(context: ApiContext): Consensus {
  const { leader, term } = storeOf(context).leadership();
  const members = new Map(context.directory.members().map((member) => [member.name, member]));
  const { silentMs, gpuMeterOf } = context;
  const leaderName = leader === null ? undefined : context.directory.byNumber(leader)?.name;
  return { leader: leaderName ?? "", term, members, silentMs, gpuMeterOf };
}
