import { propagate, status } from "@grpc/grpc-js";
import type { CallOptions, handleUnaryCall, Metadata, ServerUnaryCall } from "@grpc/grpc-js";
import { leaderCallNames, methodName, type LeaderCallName } from "../../proto/api-calls.ts";
import { TRUST_HEADER } from "../../runtime/certificate-chain.ts";
import type { ApiHandlers } from "../../proto/gen/gpumesh/v1/Api.ts";
import type { Job } from "../../proto/gen/gpumesh/v1/Job.ts";
import type { GetJobRequest__Output } from "../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { Job__Output } from "../../proto/gen/gpumesh/v1/Job.ts";
import { channelErrorOf } from "../mesh/tls/channels.ts";
import type { Leadership } from "../state-store/store.ts";
import { callErrorOf, CallError } from "../mesh/call-error.ts";
import type { Done } from "./middleware/forward.ts";
import { Forwarder, forwardedUser } from "./middleware/forward.ts";
import type { IncomingCall } from "./middleware/guard.ts";
import type { HeldLogs } from "./jobs/read-log.ts";
import { JobReader } from "./jobs/job-reader.ts";
import { readLog } from "./jobs/read-log.ts";
import { readTunnelRequest, memberNamed, authorizeTunnel, openTunnel, placeOf } from "./jobs/tunnel.ts";
import type { ApiContext } from "./api-context.ts";
import { readJobUpload } from "./jobs/job-uploads.ts";
import { endedLogs, grantJobFiles, listJobFiles, readJobFile } from "./jobs/job-files.ts";
import type { Handler, LeaderCalls } from "./leader-calls.ts";
import { heldUntil, LeaderWait } from "./middleware/leader-wait.ts";
import { COMMAND_ON_NODE, needRole, withRoles } from "./middleware/roles.ts";
import { authorizeRequest } from "./middleware/workspace-scope.ts";
import { addressHeader } from "../../proto/address-header.ts";
import { entryAddresses } from "../mesh/members/entry-addresses.ts";
import { authenticate } from "./middleware/authenticate.ts";

export interface ApiOptions extends ApiContext {
  /** Null on a daemon that is not a member of raft. */
  readonly leaderCalls: () => LeaderCalls | null;
  /** The leader's name; null while this daemon knows of no leader. */
  readonly leaderName: () => string | null;
  /** The logs on this daemon's disk. */
  readonly heldLogs: HeldLogs;
  /** The value of `TRUST_HEADER`, if replies have one. */
  readonly trust?: () => string | null;
  /** The calls that any daemon answers by itself. */
  readonly localCalls: Pick<ApiHandlers, "PutContent" | "PutTree" | "FindFolder" | "ListAudit">;
  readonly self: string;
}

type UnaryMethod = (request: object, metadata: Metadata, options: CallOptions, done: Done<object>) => unknown;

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

  const onLeader = (name: LeaderCallName): handleUnaryCall<object, object> => {
    const method = methodName(name);
    const answer = async (call: ServerUnaryCall<object, object>): Promise<object> => {
      const deadline = heldUntil(call);
      let refused: Leadership | null = null;
      for (;;) {
        await leaderWait.settled(refused, deadline);
        const user = authenticate(options, call);
        const here = ownCalls()?.[method] as Handler | undefined;
        if (here !== undefined) return here(options, call.request, user, call);
        const forwardedUnder: Leadership | null = options.store()?.leadership() ?? null;
        try {
          return await forwarder.unary<object>(call, user, (api, metadata, forwardedUntil, done) =>
            (api[method] as UnaryMethod)(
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
    return (call, callback) => {
      answer(call).then(
        (reply) => {
          if (forwardedUser(call.metadata) === null) call.sendMetadata(replyHeader(options));
          callback(null, reply);
        },
        (error: unknown) => callback(callErrorOf(error)),
      );
    };
  };

  const findJob = async (
    call: IncomingCall & Pick<ServerUnaryCall<unknown, unknown>, "getDeadline">,
    request: GetJobRequest__Output,
  ): Promise<Job> => {
    await leaderWait.settled(null, heldUntil(call));
    const user = authenticate(options, call);
    const calls = ownCalls();
    if (calls !== null) return calls.getJob(options, request, user);
    return forwarder.unary<Job__Output>(call, user, (api, metadata, deadline, done) =>
      api.getJob(request, metadata, { deadline }, done),
    );
  };

  const findReader = async (
    call: Parameters<typeof findJob>[0] & { readonly request: GetJobRequest__Output },
  ): Promise<JobReader> =>
    new JobReader(options, await findJob(call, { jobId: call.request.jobId }), authenticate(options, call));

  const unaryCalls = Object.fromEntries(leaderCallNames.map((name) => [name, onLeader(name)])) as Record<
    LeaderCallName,
    handleUnaryCall<object, object>
  >;

  return withRoles(options, {
    ...options.localCalls,
    ...unaryCalls,
    NoteCheckpoint: (call, callback) => {
      if (call.request.stepJson === "" || authenticate(options, call).credential.kind === "daemon")
        unaryCalls.NoteCheckpoint(call, callback);
      else
        callback(
          new CallError(
            status.PERMISSION_DENIED,
            "only the nodes that run a job may report its checkpoints as replicated",
          ),
        );
    },
    WatchJob: (call) =>
      answerStream(call, async () => {
        await leaderWait.settled(null, heldUntil(call));
        const user = authenticate(options, call);
        const calls = ownCalls();
        if (calls !== null) {
          await authorizeRequest(options, user, "WatchJob", call.request);
          return calls.watchJob(options, call, user);
        }
        return forwarder.stream(call, user, (api, metadata) => api.watchJob(call.request, metadata));
      }),
    WatchMesh: (call) =>
      answerStream(call, async () => {
        await leaderWait.settled(null, heldUntil(call));
        const user = authenticate(options, call);
        const calls = ownCalls();
        if (calls !== null) return calls.watchMesh(options, call);
        return forwarder.stream(call, user, (api, metadata) => api.watchMesh({}, metadata));
      }),
    TakeBackup: (call) =>
      answerStream(call, async () => {
        await leaderWait.settled(null, heldUntil(call));
        const user = authenticate(options, call);
        const calls = ownCalls();
        if (calls !== null) return calls.takeBackup(options, call);
        return forwarder.stream(call, user, (api, metadata) => api.takeBackup(call.request, metadata));
      }),
    CheckProvider: (call) =>
      answerStream(call, async () => {
        await leaderWait.settled(null, heldUntil(call));
        const user = authenticate(options, call);
        const calls = ownCalls();
        if (calls !== null) return calls.checkProvider(options, call);
        return forwarder.stream(call, user, (api, metadata) => api.checkProvider(call.request, metadata));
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
          await findReader(call),
          call,
        ),
      ),
    ListJobFiles: (call) =>
      answerStream(call, async () => listJobFiles(options, await findReader(call), call)),
    ReadJobFile: (call) => answerStream(call, async () => readJobFile(options, await findReader(call), call)),
    ReadJobUpload: (call) =>
      answerStream(call, async () => readJobUpload(options, await findReader(call), call)),
    GrantJobFiles: (call) =>
      answerStream(call, async () => grantJobFiles(options, await findReader(call), call)),
    Tunnel: (call) =>
      answerStream(call, async () => {
        const user = authenticate(options, call);
        const open = await readTunnelRequest(call);
        if (open.node !== "") needRole(user, COMMAND_ON_NODE);
        const job = open.node === "" ? await findJob(call, { jobId: open.jobId }) : null;
        const allowed = job === null ? open : authorizeTunnel(job, open, user);
        const place =
          job === null
            ? { node: memberNamed(options.directory, open.node), attempt: open.attempt }
            : placeOf(job, open);
        openTunnel(options.peers, place, allowed, user, call);
      }),
  });
}

/** Tells a client where else it reaches the mesh, and whether it must renew its certificate. */
function replyHeader({ directory, trust }: ApiOptions): Metadata {
  const header = addressHeader(entryAddresses(directory));
  const digest = trust?.() ?? null;
  if (digest !== null) header.set(TRUST_HEADER, digest);
  return header;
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
