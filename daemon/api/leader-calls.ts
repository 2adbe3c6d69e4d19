import type { Decide, PlanScaling } from "../../scheduler/explain/decision.ts";
import type { EventTrail } from "../store/event-trail.ts";
import type { ApiContext, Cancellable } from "./api-context.ts";
import { confirmDead } from "./nodes/confirm-dead.ts";
import { usedContents } from "./data/content-calls.ts";
import { listDataSets, setDataSet } from "./data/data-calls.ts";
import { listFileServers, setFileServer } from "./data/file-server-calls.ts";
import { clearNodes, drainNodes, resumeNodes } from "./nodes/drain-calls.ts";
import { explainCalls } from "./jobs/explain-calls.ts";
import { cancelJob, getJob, listJobs, noteCheckpoint } from "./jobs/job-calls.ts";
import { listEventsOf } from "./events/event-calls.ts";
import { getMesh, listNodes } from "./nodes/mesh-calls.ts";
import { changePool, createPool, deletePool } from "./pools/plan-calls.ts";
import { planPoolBy } from "./pools/scaling-plan-calls.ts";
import { createApiToken, listApiTokens, openLink, revokeApiToken } from "./users/api-token-calls.ts";
import { listPeople, removePerson, setPerson } from "./users/user-calls.ts";
import { authorizeRequest } from "./middleware/workspace-scope.ts";
import { listPools, setPool } from "./pools/pool-calls.ts";
import { listProviders, setProvider } from "./pools/provider-calls.ts";
import { releaseNodes, reserveNodes } from "./nodes/reservation-calls.ts";
import { listSecrets, setSecret } from "./secrets/secret-calls.ts";
import { listSubscriptions, setSubscription } from "./events/subscription-calls.ts";
import { createSweep, getSweep, listSweeps, resubmitSweep, stopSweep } from "./jobs/sweep-calls.ts";
import { listQuotas, listShares, setQuota } from "./users/quota-calls.ts";
import { getUsage } from "./users/usage-calls.ts";
import { submitJob, submitJobs } from "./jobs/submit-calls.ts";
import { createJoinToken, listJoinTokens, revokeJoinToken } from "./nodes/join-token-calls.ts";
import { findEndedJobs, getLeftovers, removeJobs, settledJobs } from "./jobs/removal-calls.ts";
import { removeNode } from "./nodes/remove-node.ts";
import { configureMesh, listVoters, setVote, transferLeader } from "./nodes/voter-calls.ts";
import { resubmitJob, resumeJob } from "./jobs/resubmit-job.ts";
import { watchMesh } from "./events/watch-mesh.ts";
import { watchJob } from "./jobs/watch-job.ts";

/**
 * The users' calls that the leader carries out. A daemon that cannot lead never loads this module and its imports.
 *
 * @param decide the scheduler, asked what it would do
 * @param scalingPlan the same for the machines of a pool
 * @param events what has happened
 */
export const leaderCalls = (decide: Decide, scalingPlan: PlanScaling, events: Pick<EventTrail, "all">) => ({
  ...withAuthorization(unaryCalls(decide, scalingPlan, events)),
  watchJob,
  watchMesh,
});

export type LeaderCalls = ReturnType<typeof leaderCalls>;

type Unary = (context: ApiContext, request: never, user: string, call?: Cancellable) => Promise<object>;

type Guarded<Calls extends Readonly<Record<string, Unary>>> = {
  readonly [Name in keyof Calls]: (
    context: ApiContext,
    request: Parameters<Calls[Name]>[1],
    user: string,
    call?: Cancellable,
  ) => ReturnType<Calls[Name]>;
};

/** The same calls, refused to people with a role for one workspace if the request names a thing of another one. */
function withAuthorization<Calls extends Readonly<Record<string, Unary>>>(calls: Calls): Guarded<Calls> {
  const guarded = Object.entries(calls).map(([name, answer]): [string, Unary] => [
    name,
    async (context, request, user, call) => {
      await authorizeRequest(context, user, request);
      return answer(context, request, user, call);
    },
  ]);
  return Object.fromEntries(guarded) as Guarded<Calls>;
}

const unaryCalls = (decide: Decide, scalingPlan: PlanScaling, events: Pick<EventTrail, "all">) => ({
  ...explainCalls(decide),
  submitJob,
  submitJobs,
  cancelJob,
  noteCheckpoint,
  usedContents,
  findEndedJobs,
  removeJobs,
  settledJobs,
  getLeftovers,
  getJob,
  listJobs,
  listNodes,
  listEvents: listEventsOf(events),
  drainNodes,
  resumeNodes,
  clearNodes,
  reserveNodes,
  releaseNodes,
  removeNode,
  getMesh,
  createJoinToken,
  listJoinTokens,
  revokeJoinToken,
  setPerson,
  listPeople,
  removePerson,
  createApiToken,
  listApiTokens,
  revokeApiToken,
  openLink,
  listVoters,
  setVote,
  transferLeader,
  configureMesh,
  confirmDead,
  setQuota,
  listQuotas,
  listShares,
  getUsage,
  setPool,
  listPools,
  createPool,
  changePool,
  deletePool,
  planPool: planPoolBy(scalingPlan),
  setProvider,
  listProviders,
  setSecret,
  listSecrets,
  setSubscription,
  listSubscriptions,
  setDataSet,
  listDataSets,
  setFileServer,
  listFileServers,
  createSweep,
  getSweep,
  listSweeps,
  stopSweep,
  resubmitSweep,
  resubmitJob,
  resumeJob,
});
