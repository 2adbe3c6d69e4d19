import { propagate, status } from "@grpc/grpc-js";
import type { CallOptions, Metadata, sendUnaryData, ServerUnaryCall } from "@grpc/grpc-js";
import { nodeId } from "../../scheduler/model/ids.ts";
import { whyLeftBehind } from "../../scheduler/model/node/left-behind.ts";
import type { ApiClient, ApiHandlers } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { Job } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { GetJobRequest__Output } from "../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { Job__Output } from "../../proto/gen/gpumesh/v1/Job.ts";
import { channelErrorOf, peerIdentity } from "../mesh/tls/channels.ts";
import type { Leadership } from "../store/store.ts";
import { callErrorOf, CallError } from "./call-error.ts";
import type { Done } from "./middleware/forward.ts";
import { Forwarder, forwardedUser } from "./middleware/forward.ts";
import type { HeldLogs } from "./jobs/read-log.ts";
import { readLog } from "./jobs/read-log.ts";
import { readTunnelRequest, memberNamed, mustBeConfined, openTunnel, placeOf } from "./jobs/tunnel.ts";
import type { ApiContext, Cancellable } from "./api-context.ts";
import { endedLogs, grantJobFiles, listJobFiles, readJobFile } from "./jobs/job-files.ts";
import type { LeaderCalls } from "./leader-calls.ts";
import { heldUntil, LeaderWait } from "./middleware/leader-wait.ts";
import {
  COMMAND_ON_NODE,
  isConfinedCaller,
  isDaemonItself,
  needRole,
  withRoles,
} from "./middleware/roles.ts";
import { authorizeRequest } from "./middleware/workspace-scope.ts";
import { addressHeader } from "../../proto/address-header.ts";
import { entryAddresses } from "../mesh/members/entry-addresses.ts";

export interface ApiOptions extends ApiContext {
  /** Null on a daemon that is not a member of raft. */
  readonly leaderCalls: () => LeaderCalls | null;
  /** The leader's name; null while this daemon knows of no leader. */
  readonly leaderName: () => string | null;
  /** The logs on this daemon's disk. */
  readonly heldLogs: HeldLogs;
  /** What any daemon answers by itself. */
  readonly localCalls: Pick<ApiHandlers, "PutContent" | "PutTree" | "FindFolder" | "ListAudit">;
  readonly self: string;
}

type Unary<Request, Reply> = (
  context: ApiContext,
  request: Request,
  user: string,
  call: Cancellable,
) => Promise<Reply>;
type UnaryName = Exclude<keyof LeaderCalls, "watchJob" | "watchMesh">;
type RequestOf<Name extends UnaryName> = Parameters<LeaderCalls[Name]>[1];
type ReplyOf<Name extends UnaryName> = Awaited<ReturnType<LeaderCalls[Name]>>;

/**
 * The users' service. Each call is authenticated. The leader carries it out; any other daemon forwards it to the
 * leader, and holds it while there is none. A read waits for a confirmed raft round, so it shows everything that was
 * acknowledged before it.
 */
export function apiService(options: ApiOptions): ApiHandlers {
  const forwarder = new Forwarder(options.peers, options.leaderName);
  const self = (): number | null => options.directory.byName(options.self)?.number ?? null;
  const leaderWait = new LeaderWait(options.store, self);
  /** Null while another daemon leads. */
  const ownCalls = (): LeaderCalls | null =>
    options.store()?.leadership().leads === true ? options.leaderCalls() : null;

  const unary = <Name extends UnaryName>(
    name: Name,
    forward: (
      api: ApiClient,
      request: RequestOf<Name>,
      metadata: Metadata,
      options: CallOptions,
      done: Done<ReplyOf<Name>>,
    ) => void,
  ) => {
    const answer = async (call: ServerUnaryCall<RequestOf<Name>, ReplyOf<Name>>): Promise<ReplyOf<Name>> => {
      const user = userOf(call, options.store);
      const deadline = heldUntil(call);
      let refused: Leadership | null = null;
      for (;;) {
        await leaderWait.settled(refused, deadline);
        const here = ownCalls()?.[name] as Unary<RequestOf<Name>, ReplyOf<Name>> | undefined;
        if (here !== undefined) return here(options, call.request, user, call);
        const forwardedUnder: Leadership | null = options.store()?.leadership() ?? null;
        try {
          return await forwarder.unary<ReplyOf<Name>>(call, user, (api, metadata, forwardedUntil, done) =>
            forward(
              api,
              call.request,
              metadata,
              { deadline: forwardedUntil, parent: call, propagate_flags: propagate.CANCELLATION },
              done,
            ),
          );
        } catch (error) {
          // This call never reached the leader, so it can wait for the next leader.
          if (!isRefusedConnection(error) || forwardedUnder === null || performance.now() >= deadline)
            throw error;
          refused = forwardedUnder;
        }
      }
    };
    return (
      call: ServerUnaryCall<RequestOf<Name>, ReplyOf<Name>>,
      callback: sendUnaryData<ReplyOf<Name>>,
    ): void => {
      answer(call).then(
        (reply) => {
          if (forwardedUser(call.metadata) === null)
            call.sendMetadata(addressHeader(entryAddresses(options.directory)));
          callback(null, reply);
        },
        (error: unknown) => callback(callErrorOf(error)),
      );
    };
  };

  const findJob = async (call: Asked, request: GetJobRequest__Output): Promise<Job> => {
    const user = userOf(call, options.store);
    await leaderWait.settled(null, heldUntil(call));
    const calls = ownCalls();
    if (calls !== null) return calls.getJob(options, request, user);
    return forwarder.unary<Job__Output>(call, user, (api, metadata, deadline, done) =>
      api.getJob(request, metadata, { deadline }, done),
    );
  };

  const noteCheckpoint = unary("noteCheckpoint", (api, ...rest) => api.noteCheckpoint(...rest));

  return withRoles(options.directory, {
    ...options.localCalls,
    SubmitJob: unary("submitJob", (api, ...rest) => api.submitJob(...rest)),
    SubmitJobs: unary("submitJobs", (api, ...rest) => api.submitJobs(...rest)),
    ResumeJob: unary("resumeJob", (api, ...rest) => api.resumeJob(...rest)),
    ResubmitJob: unary("resubmitJob", (api, ...rest) => api.resubmitJob(...rest)),
    CancelJob: unary("cancelJob", (api, ...rest) => api.cancelJob(...rest)),
    NoteCheckpoint: (call, callback) => {
      if (call.request.stepJson === "" || isDaemonItself(call)) noteCheckpoint(call, callback);
      else
        callback(
          new CallError(status.PERMISSION_DENIED, "only a job's nodes know which of its steps are copied"),
        );
    },
    UsedContents: unary("usedContents", (api, ...rest) => api.usedContents(...rest)),
    FindEndedJobs: unary("findEndedJobs", (api, ...rest) => api.findEndedJobs(...rest)),
    RemoveJobs: unary("removeJobs", (api, ...rest) => api.removeJobs(...rest)),
    SettledJobs: unary("settledJobs", (api, ...rest) => api.settledJobs(...rest)),
    GetLeftovers: unary("getLeftovers", (api, ...rest) => api.getLeftovers(...rest)),
    GetJob: unary("getJob", (api, ...rest) => api.getJob(...rest)),
    SetQuota: unary("setQuota", (api, ...rest) => api.setQuota(...rest)),
    ListQuotas: unary("listQuotas", (api, ...rest) => api.listQuotas(...rest)),
    ListShares: unary("listShares", (api, ...rest) => api.listShares(...rest)),
    GetUsage: unary("getUsage", (api, ...rest) => api.getUsage(...rest)),
    SetPool: unary("setPool", (api, ...rest) => api.setPool(...rest)),
    ListPools: unary("listPools", (api, ...rest) => api.listPools(...rest)),
    CreatePool: unary("createPool", (api, ...rest) => api.createPool(...rest)),
    ChangePool: unary("changePool", (api, ...rest) => api.changePool(...rest)),
    PlanPool: unary("planPool", (api, ...rest) => api.planPool(...rest)),
    DeletePool: unary("deletePool", (api, ...rest) => api.deletePool(...rest)),
    SetProvider: unary("setProvider", (api, ...rest) => api.setProvider(...rest)),
    ListProviders: unary("listProviders", (api, ...rest) => api.listProviders(...rest)),
    SetSecret: unary("setSecret", (api, ...rest) => api.setSecret(...rest)),
    ListSecrets: unary("listSecrets", (api, ...rest) => api.listSecrets(...rest)),
    SetSubscription: unary("setSubscription", (api, ...rest) => api.setSubscription(...rest)),
    ListSubscriptions: unary("listSubscriptions", (api, ...rest) => api.listSubscriptions(...rest)),
    SetDataSet: unary("setDataSet", (api, ...rest) => api.setDataSet(...rest)),
    ListDataSets: unary("listDataSets", (api, ...rest) => api.listDataSets(...rest)),
    SetFileServer: unary("setFileServer", (api, ...rest) => api.setFileServer(...rest)),
    ListFileServers: unary("listFileServers", (api, ...rest) => api.listFileServers(...rest)),
    CreateSweep: unary("createSweep", (api, ...rest) => api.createSweep(...rest)),
    GetSweep: unary("getSweep", (api, ...rest) => api.getSweep(...rest)),
    ListSweeps: unary("listSweeps", (api, ...rest) => api.listSweeps(...rest)),
    StopSweep: unary("stopSweep", (api, ...rest) => api.stopSweep(...rest)),
    ResubmitSweep: unary("resubmitSweep", (api, ...rest) => api.resubmitSweep(...rest)),
    ExplainJob: unary("explainJob", (api, ...rest) => api.explainJob(...rest)),
    PlanJob: unary("planJob", (api, ...rest) => api.planJob(...rest)),
    ListJobs: unary("listJobs", (api, ...rest) => api.listJobs(...rest)),
    ListEvents: unary("listEvents", (api, ...rest) => api.listEvents(...rest)),
    ListNodes: unary("listNodes", (api, ...rest) => api.listNodes(...rest)),
    DrainNodes: unary("drainNodes", (api, ...rest) => api.drainNodes(...rest)),
    ResumeNodes: unary("resumeNodes", (api, ...rest) => api.resumeNodes(...rest)),
    ClearNodes: unary("clearNodes", (api, ...rest) => api.clearNodes(...rest)),
    ReserveNodes: unary("reserveNodes", (api, ...rest) => api.reserveNodes(...rest)),
    ReleaseNodes: unary("releaseNodes", (api, ...rest) => api.releaseNodes(...rest)),
    GetMesh: unary("getMesh", (api, ...rest) => api.getMesh(...rest)),
    CreateJoinToken: unary("createJoinToken", (api, ...rest) => api.createJoinToken(...rest)),
    ListJoinTokens: unary("listJoinTokens", (api, ...rest) => api.listJoinTokens(...rest)),
    RevokeJoinToken: unary("revokeJoinToken", (api, ...rest) => api.revokeJoinToken(...rest)),
    RemoveNode: unary("removeNode", (api, ...rest) => api.removeNode(...rest)),
    SetPerson: unary("setPerson", (api, ...rest) => api.setPerson(...rest)),
    ListPeople: unary("listPeople", (api, ...rest) => api.listPeople(...rest)),
    RemovePerson: unary("removePerson", (api, ...rest) => api.removePerson(...rest)),
    CreateApiToken: unary("createApiToken", (api, ...rest) => api.createApiToken(...rest)),
    OpenLink: unary("openLink", (api, ...rest) => api.openLink(...rest)),
    ListApiTokens: unary("listApiTokens", (api, ...rest) => api.listApiTokens(...rest)),
    RevokeApiToken: unary("revokeApiToken", (api, ...rest) => api.revokeApiToken(...rest)),
    ListVoters: unary("listVoters", (api, ...rest) => api.listVoters(...rest)),
    SetVote: unary("setVote", (api, ...rest) => api.setVote(...rest)),
    TransferLeader: unary("transferLeader", (api, ...rest) => api.transferLeader(...rest)),
    ConfigureMesh: unary("configureMesh", (api, ...rest) => api.configureMesh(...rest)),
    ConfirmDead: unary("confirmDead", (api, ...rest) => api.confirmDead(...rest)),
    WatchJob: (call) =>
      answerStream(call, async () => {
        const user = userOf(call, options.store);
        await leaderWait.settled(null, heldUntil(call));
        const calls = ownCalls();
        if (calls !== null) {
          await authorizeRequest(options, user, call.request);
          return calls.watchJob(options, call);
        }
        return forwarder.stream(call, user, (api, metadata) => api.watchJob(call.request, metadata));
      }),
    WatchMesh: (call) =>
      answerStream(call, async () => {
        const user = userOf(call, options.store);
        await leaderWait.settled(null, heldUntil(call));
        const calls = ownCalls();
        if (calls !== null) return calls.watchMesh(options, call);
        return forwarder.stream(call, user, (api, metadata) => api.watchMesh({}, metadata));
      }),
    ReadLog: (call) =>
      answerStream(call, async () =>
        readLog(
          {
            peers: options.peers,
            self: options.self,
            heldLogs: options.heldLogs,
            endedLogs: endedLogs(options),
          },
          await findJob(call, { jobId: call.request.jobId }),
          call,
        ),
      ),
    ListJobFiles: (call) =>
      answerStream(call, async () => {
        const job = await findJob(call, { jobId: call.request.jobId });
        return listJobFiles(options, job, call);
      }),
    ReadJobFile: (call) =>
      answerStream(call, async () => {
        const job = await findJob(call, { jobId: call.request.jobId });
        return readJobFile(options, job, call);
      }),
    GrantJobFiles: (call) =>
      answerStream(call, async () =>
        grantJobFiles(options, await findJob(call, { jobId: call.request.jobId }), call),
      ),
    Tunnel: (call) =>
      answerStream(call, async () => {
        const user = userOf(call, options.store);
        const open = await readTunnelRequest(call);
        if (open.node !== "") needRole(options.directory, call, COMMAND_ON_NODE);
        const job = open.node === "" ? await findJob(call, { jobId: open.jobId }) : null;
        if (job !== null && open.command && isConfinedCaller(options.directory, call)) mustBeConfined(job);
        const place =
          job === null
            ? { node: memberNamed(options.directory, open.node), attempt: open.attempt }
            : placeOf(job, open);
        openTunnel(options.peers, place, open, user, call);
      }),
  });
}

function answerStream(
  call: { emit(event: "error", error: CallError): boolean },
  begin: () => Promise<void>,
): void {
  begin().catch((error: unknown) => call.emit("error", callErrorOf(error)));
}

/** Whether nothing listens at the leader's address any more: then the call was not sent. */
function isRefusedConnection(error: unknown): boolean {
  return (
    error instanceof CallError &&
    error.code === status.UNAVAILABLE &&
    channelErrorOf(error, "").code === "refused"
  );
}

/** The part that unary and streaming calls have in common. */
type Asked = Pick<ServerUnaryCall<unknown, unknown>, "getAuthContext" | "metadata" | "getDeadline">;

/** The user who makes the call: from the client's certificate, or named by the daemon that forwards the call. */
function userOf(call: Pick<Asked, "getAuthContext" | "metadata">, store: ApiContext["store"]): string {
  const identity = peerIdentity(call);
  if (identity === null)
    throw new CallError(status.UNAUTHENTICATED, "the call shows no certificate of this mesh");
  const forwarded = forwardedUser(call.metadata);
  if (forwarded === null) return identity.name;
  if (identity.role === "daemon") {
    const node = nodeId(identity.name);
    const leftBehindAt = store()?.view().nodes.get(node)?.leftBehindAt ?? null;
    if (leftBehindAt === null) return forwarded;
    throw new CallError(status.PERMISSION_DENIED, whyLeftBehind(node, leftBehindAt));
  }
  throw new CallError(status.PERMISSION_DENIED, "only a daemon may call for another user");
}
