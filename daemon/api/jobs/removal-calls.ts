import { status } from "@grpc/grpc-js";
import { callUnary } from "../../../proto/unary.ts";
import { listCachedUploads } from "../../../scheduler/explain/cached-uploads.ts";
import { nodesOf, removableJobs } from "../../../scheduler/explain/removal.ts";
import { jobId, type NodeId } from "../../../model/ids.ts";
import { REMOVED_AT_ONCE_MAX } from "../../../model/job/removal-command.ts";
import type { FindEndedJobsReply } from "../../../proto/gen/gpumesh/v1/FindEndedJobsReply.ts";
import type { FindEndedJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/FindEndedJobsRequest.ts";
import type { HeldJobsRequest } from "../../../proto/gen/gpumesh/v1/HeldJobsRequest.ts";
import type { Leftovers } from "../../../proto/gen/gpumesh/v1/Leftovers.ts";
import type { LeftoversRequest__Output } from "../../../proto/gen/gpumesh/v1/LeftoversRequest.ts";
import type { RemoveJobsReply } from "../../../proto/gen/gpumesh/v1/RemoveJobsReply.ts";
import type { RemoveJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/RemoveJobsRequest.ts";
import type { SettledJobsReply } from "../../../proto/gen/gpumesh/v1/SettledJobsReply.ts";
import type { SettledJobsRequest__Output } from "../../../proto/gen/gpumesh/v1/SettledJobsRequest.ts";
import { workspaceOfJob } from "../../../scheduler/admission/workspaces.ts";
import { seenBy, type Principal } from "../../../model/users/principal.ts";
import { decideDeletion } from "../../../state/artifacts/gate.ts";
import { listStoredParts } from "../../../model/job/checkpoint.ts";
import { locatedCheckpoint } from "../../../state/artifacts/holders.ts";
import { CatalogueLookup } from "../../../state/artifacts/lookup.ts";
import { findSubmitter } from "../../../state/change-target.ts";
import { callPeer } from "../../mesh/call-peer.ts";
import type { Peers } from "../../mesh/peers.ts";
import { checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { isSidecar } from "../../../model/job/components.ts";
import { listRecords } from "../../../state/components.ts";

/** Shorter than the caller waits. A node that needs longer goes on by itself. */
const NODE_MS_MAX = 3_500;
/** The node's collector finds the others later. */
const TREES_MAX = 10_000;

export async function findEndedJobs(
  context: ApiContext,
  { jobIds, endedBeforeMs, states }: FindEndedJobsRequest__Output,
  user: Principal,
): Promise<FindEndedJobsReply> {
  const view = (await freshStore(context)).view();
  const endedBefore = endedBeforeMs === 0 ? Infinity : endedBeforeMs;
  const found = removableJobs(view, { ids: jobIds.map(jobId), endedBefore, states });
  const isSeen = seenBy(user);
  if ("jobs" in found) {
    const seen = found.jobs.filter((id) => isSeen(workspaceOfJob(view, id)));
    return { jobIds: seen, users: seen.map((id) => findSubmitter(view, id) ?? "") };
  }
  const code = found.code === "not-found" ? status.NOT_FOUND : status.FAILED_PRECONDITION;
  throw new CallError(code, found.reason);
}

/** The details go from the state first. So a node that is away now learns of it later, from the deletion gate. */
export async function removeJobs(
  context: ApiContext,
  { requestId, jobIds, onlyCount }: RemoveJobsRequest__Output,
  by: Principal,
): Promise<RemoveJobsReply> {
  const store = onlyCount ? await freshStore(context) : storeOf(context);
  if (jobIds.length > REMOVED_AT_ONCE_MAX)
    throw new CallError(
      status.INVALID_ARGUMENT,
      `too many jobs (${jobIds.length}): remove at most ${REMOVED_AT_ONCE_MAX} at once`,
    );
  const { jobs: known } = store.view();
  const named = jobIds.flatMap((id) => known.get(jobId(id)) ?? []);
  const found = named.flatMap((job) => listRecords(store.view(), job));
  const nodes = nodesOf(store.view(), found);
  const parts = found.flatMap(({ steps = [] }) =>
    steps.flatMap((step) => listStoredParts(locatedCheckpoint(store.view(), step))),
  );
  const treesOn = (node: string): string[] =>
    parts.flatMap((part) => (part.nodes.includes(node) ? part.id : [])).slice(0, TREES_MAX);
  if (!onlyCount) {
    checkRequestId(requestId);
    const jobs = jobIds.map(jobId);
    await resultOf(store.propose({ kind: "removeJobs", at: context.now(), requestId, jobs, by: by.name }));
  }
  const sidecars = found.filter(isSidecar).map(({ id }) => id);
  const request = { jobIds: [...jobIds, ...sidecars], onlyCount, term: store.leadership().term };
  const held = await Promise.all(
    nodes.map((node) => heldOn(context.peers, node, { ...request, trees: treesOn(node) })),
  );
  const view = store.view();
  const removed = found.flatMap(({ id }) => view.jobs.get(id) ?? []);
  const uploads = listCachedUploads(view, removed, context.now());
  return {
    kept: uploads.map(({ id, name, bytes, untilMs }) => ({ id, name, bytes, untilMs: untilMs ?? 0 })),
    bytes: held.reduce<number>((sum, bytes) => sum + (bytes ?? 0), 0),
    away: nodes.filter((_, index) => held[index] === null),
  };
}

/** The deletion gate for the folders of jobs alone. */
export async function settledJobs(
  context: ApiContext,
  { jobIds }: SettledJobsRequest__Output,
): Promise<SettledJobsReply> {
  const store = await freshStore(context);
  const lookup = new CatalogueLookup(store.view(), context.now());
  const { delete: removed = [], retention: ended = [] } = Object.groupBy(
    jobIds,
    (id) => decideDeletion(lookup, "" as NodeId, { kind: "job", id: String(id) }).kind,
  );
  return { removed, ended, term: store.leadership().term };
}

export async function getLeftovers(
  { peers }: ApiContext,
  { node }: LeftoversRequest__Output,
): Promise<Leftovers> {
  const line = peers.connection(node);
  const late = `node ${node} timed out while measuring the disk usage of ended jobs`;
  if (line === null) throw new CallError(status.NOT_FOUND, `the address of node ${node} is not known`);
  return callUnary(line.peer, "countLeftovers", { node }, { timeoutMs: NODE_MS_MAX }).catch(() => {
    throw new CallError(status.FAILED_PRECONDITION, late);
  });
}

/** Null if the node does not answer in time. */
function heldOn(peers: Peers, node: string, request: HeldJobsRequest): Promise<number | null> {
  return callPeer(peers, node, AbortSignal.timeout(NODE_MS_MAX), "peer.clearJobs", request).then(
    ({ bytes }) => bytes,
    () => null,
  );
}
