import { leaderCallNames, methodName, type LeaderCallName, type RequestOf } from "../../proto/api-calls.ts";
import type { Decide, PlanScaling } from "../../scheduler/explain/decision.ts";
import type { EventTrail } from "../state-store/event-trail.ts";
import type { ApiHandlers } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { Principal } from "../../model/users/principal.ts";
import type { ApiContext, Cancellable } from "./api-context.ts";
import { listEventsOf } from "./events/event-calls.ts";
import { historyCalls } from "./events/history-calls.ts";
import { watchMesh } from "./events/watch-mesh.ts";
import { dryRun } from "./jobs/dry-run.ts";
import { explainCalls } from "./jobs/explain-calls.ts";
import { parseFile } from "./jobs/parse-file.ts";
import { watchJob } from "./jobs/watch-job.ts";
import { authorizeRequest } from "./middleware/workspace-scope.ts";
import { findingCalls } from "./nodes/list-findings.ts";
import { planPoolDeletion } from "./pools/deletion-plan.ts";
import { planPoolBy } from "./pools/scaling-plan-calls.ts";
import * as contentCalls from "./data/content-calls.ts";
import * as dataCalls from "./data/data-calls.ts";
import * as fileServerCalls from "./data/file-server-calls.ts";
import * as subscriptionCalls from "./events/subscription-calls.ts";
import { takeBackup } from "./backups/take-backup.ts";
import * as scheduleCalls from "./backups/schedule-calls.ts";
import * as changeJob from "./jobs/change-job.ts";
import * as exportJob from "./jobs/export-job.ts";
import * as jobCalls from "./jobs/job-calls.ts";
import * as removalCalls from "./jobs/removal-calls.ts";
import * as resubmitJob from "./jobs/resubmit-job.ts";
import * as resumeTestCalls from "./jobs/resume-test-calls.ts";
import * as searchJobs from "./jobs/search-jobs.ts";
import * as selectionCalls from "./jobs/selection-calls.ts";
import * as submitCalls from "./jobs/submit-calls.ts";
import * as sweepCalls from "./jobs/sweep-calls.ts";
import * as confirmDead from "./nodes/confirm-dead.ts";
import * as drainCalls from "./nodes/drain-calls.ts";
import * as joinTokenCalls from "./nodes/join-token-calls.ts";
import * as meshCalls from "./nodes/mesh-calls.ts";
import { moveNode } from "./nodes/move-node.ts";
import * as removeNode from "./nodes/remove-node.ts";
import * as reservationCalls from "./nodes/reservation-calls.ts";
import * as resetGpus from "./nodes/reset-gpus.ts";
import * as voterCalls from "./nodes/voter-calls.ts";
import { checkProvider } from "./pools/check-provider.ts";
import * as planCalls from "./pools/plan-calls.ts";
import * as poolCalls from "./pools/pool-calls.ts";
import * as poolFileCalls from "./pools/pool-file-calls.ts";
import * as providerCalls from "./pools/provider-calls.ts";
import * as caRotationCalls from "./secrets/ca-rotation-calls.ts";
import * as secretCalls from "./secrets/secret-calls.ts";
import * as apiTokenCalls from "./users/api-token-calls.ts";
import * as quotaCalls from "./users/quota-calls.ts";
import * as usageCalls from "./users/usage-calls.ts";
import * as userCalls from "./users/user-calls.ts";
import { awaitCheckpoint } from "./jobs/await-checkpoint.ts";

export type Handler<Request = object, Reply = object> = (
  context: ApiContext,
  request: Request,
  user: Principal,
  call?: Cancellable,
) => Promise<Reply>;

type ReplyOf<Name extends LeaderCallName> = NonNullable<Parameters<Parameters<ApiHandlers[Name]>[1]>[1]>;

type Handlers = {
  readonly [Name in LeaderCallName as Uncapitalize<Name>]: Handler<RequestOf<Name>, ReplyOf<Name>>;
};

/**
 * The users' calls that the leader carries out. The handler of a call is the function of its name in one of these
 * modules. A daemon that cannot lead never loads them.
 */
export const leaderCalls = (decide: Decide, planScaling: PlanScaling, events: Pick<EventTrail, "all">) => ({
  ...withAuthorization({
    ...contentCalls,
    ...dataCalls,
    ...fileServerCalls,
    ...subscriptionCalls,
    ...scheduleCalls,
    ...changeJob,
    ...exportJob,
    ...jobCalls,
    ...removalCalls,
    ...resubmitJob,
    ...resumeTestCalls,
    ...searchJobs,
    ...selectionCalls,
    ...submitCalls,
    ...sweepCalls,
    dryRun,
    awaitCheckpoint,
    parseFile,
    ...confirmDead,
    ...drainCalls,
    ...joinTokenCalls,
    ...meshCalls,
    moveNode,
    ...removeNode,
    ...reservationCalls,
    ...resetGpus,
    ...voterCalls,
    ...planCalls,
    ...poolCalls,
    ...poolFileCalls,
    ...providerCalls,
    ...caRotationCalls,
    ...secretCalls,
    ...apiTokenCalls,
    ...quotaCalls,
    ...usageCalls,
    ...userCalls,
    ...explainCalls(decide),
    ...historyCalls(events),
    ...findingCalls(events),
    listEvents: listEventsOf(events),
    planPoolDeletion,
    planPool: planPoolBy(planScaling),
  }),
  watchJob,
  watchMesh,
  takeBackup,
  checkProvider,
});

export type LeaderCalls = ReturnType<typeof leaderCalls>;

/** Picks the handlers of the declared calls, and has each check its workspace scope first. */
function withAuthorization(handlers: Handlers): Handlers {
  const guarded = leaderCallNames.map((name): [string, Handler] => [
    methodName(name),
    async (context, request, user, call) => {
      await authorizeRequest(context, user, name, request);
      return (handlers[methodName(name)] as Handler)(context, request, user, call);
    },
  ]);
  return Object.fromEntries(guarded) as Record<keyof Handlers, Handler>;
}
