import * as grpc from "@grpc/grpc-js";
import { status } from "@grpc/grpc-js";
import { prefetchCall, type Prefetcher } from "../node/artifact-services/prefetcher.ts";
import type { Logger } from "../../runtime/logger.ts";
import { loadApi, loadMesh } from "../../proto/load.ts";
import type { HeldLogChunk } from "../../proto/gen/gpumesh/v1/HeldLogChunk.ts";
import type { PeerHandlers } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { ReadHeldLogRequest } from "../../proto/gen/gpumesh/v1/ReadHeldLogRequest.ts";
import type { Agent } from "../agent/agent.ts";
import type { GpuResets } from "../agent/gpus/gpu-resets.ts";
import type { JobFilesService } from "../agent/output/job-files-service.ts";
import { holderReportCalls } from "../api/data/holder-reports.ts";
import type { Collector } from "../disk-space/collector.ts";
import type { DiskMeter } from "../disk-space/disk-meter.ts";
import type { Retention } from "../disk-space/retention.ts";
import { serveProbe } from "../agent/network/remote-prober.ts";
import { serveShell } from "../agent/remote-shell/shell-service.ts";
import type { ExecSessions } from "../agent/tunnel/exec-sessions.ts";
import { serveTunnel } from "../agent/tunnel/tunnel-service.ts";
import { Turns } from "../../runtime/turns.ts";
import { apiService } from "../api/api-service.ts";
import { CallError, callErrorOf } from "../mesh/call-error.ts";
import { forwardedUser } from "../api/middleware/forward.ts";
import { callingDaemon, daemonsOnly, guard, notADaemon } from "../api/middleware/guard.ts";
import { joinHandler } from "../api/nodes/join-service.ts";
import { certificatesService } from "../api/nodes/renew-service.ts";
import { userCertificates } from "../api/users/user-certificates.ts";
import type { ApiContext } from "../api/api-context.ts";
import type { LeaderCalls } from "../api/leader-calls.ts";
import { serveOwnJob } from "../api/jobs/own-job.ts";
import type { PeerDiscovery } from "../mesh/members/peer-discovery.ts";
import { abortedBy, writeAll } from "../mesh/server-streams.ts";
import { peerIdentity, SERVER_OPTIONS } from "../mesh/tls/channels.ts";
import { serveRelay } from "../mesh/relay.ts";
import { answerPings } from "../mesh/witness/witness.ts";
import type { Witness } from "../mesh/witness/witness.ts";
import type { NodeStorage } from "../node/artifact-services/open-storage.ts";
import { nodeCertificateService } from "../node/certificate-service.ts";
import type { Exporter } from "../node/exporter.ts";
import { heldLog } from "../node/held-logs.ts";
import type { LinkWatch } from "../node/link-watch.ts";
import { markPeerCalls } from "../node/mark-calls.ts";
import type { OwnCertificate } from "../node/own-certificate.ts";
import { raftService } from "../raft/transport/raft-service.ts";
import { auditCalls, heldAuditCalls } from "../api/audit/audit-calls.ts";
import type { AuditTrail } from "../api/audit/audit-trail.ts";
import { audited } from "../api/middleware/audited.ts";
import { authenticate } from "../api/middleware/authenticate.ts";
import { contentCalls, contentPeerCalls } from "../node/artifact-services/content-service.ts";
import { unary } from "../mesh/peer-handlers.ts";
import type { FolderServer } from "../volumes/sftp/folder-server.ts";
import type { HttpService } from "../http/http-service.ts";
import type { Replica } from "./replica.ts";
import { uploadCalls } from "../node/artifact-services/upload-calls.ts";
import { holderCalls } from "../node/artifact-services/result-calls.ts";
import { checkpointPeerCalls } from "../node/artifact-services/checkpoint-calls.ts";
import { hubCalls } from "../node/artifact-services/hub-calls.ts";

/** These read or write the scratch disk. While it is not mounted, a missing file must not count as lost. */
const NEEDS_SCRATCH =
  /^(?:Put|Prefetch|Keep|Grant|Copy|Fetch|Append|WorkOnBucket|HasContent|ReadContent|(?:Read|List)(?:Kept|Held(?!Audit)))/;

export interface ServersOptions extends NodeStorage {
  readonly scratchProblem: string | null;
  readonly self: string;
  readonly context: ApiContext;
  readonly http: HttpService;
  readonly agent: Agent;
  readonly commands: ExecSessions;
  readonly gpuResets: GpuResets;
  readonly folders: FolderServer;
  readonly jobFiles: JobFilesService;
  readonly retention: Retention;
  readonly diskMeter: DiskMeter;
  readonly exporter: Exporter;
  readonly collector: Collector;
  readonly prefetcher: Prefetcher;
  readonly trail: AuditTrail;
  /** The user for jobs that name none; undefined for the daemon's own. */
  readonly runAs: string | undefined;
  readonly replica: () => Replica | null;
  /** See `RaftMember.voter`. */
  readonly voter: () => Replica | null;
  readonly witness: Witness;
  readonly peerDiscovery: PeerDiscovery;
  readonly links: LinkWatch;
  readonly certificate: OwnCertificate;
  /** See `Listener.disconnectRetired`. */
  readonly onRetired: (keptHolders: ReadonlySet<string>) => void;
  readonly leaderName: () => string | null;
  readonly log: Logger;
}

/**
 * The two gRPC servers of a daemon: one for members of the mesh, and one for callers without a valid certificate, which
 * only lets machines join and renews certificates.
 */
export function createServers(options: ServersOptions): {
  readonly mutual: grpc.Server;
  readonly joining: grpc.Server;
  /** To be called when a member has closed its connection. */
  readonly connectionEnded: (remoteAddress: string) => void;
} {
  const { context, leaderName, self } = options;
  const mesh = loadMesh();
  const mutual = new grpc.Server(SERVER_OPTIONS);
  const heldLogs = (request: ReadHeldLogRequest, signal: AbortSignal): AsyncIterable<HeldLogChunk> =>
    heldLog(options, request, signal);
  const leaderCalls = (): LeaderCalls | null => options.replica()?.calls ?? null;
  const needScratch = (_: unknown, name: string): void => {
    if (options.scratchProblem !== null && NEEDS_SCRATCH.test(name))
      throw new CallError(status.UNAVAILABLE, `node ${self}: ${options.scratchProblem}`);
  };
  const api = apiService({
    ...context,
    leaderCalls,
    leaderName,
    heldLogs,
    trust: () => options.certificate.trust,
    localCalls: {
      ...guard(
        contentCalls(options, context.peers, (call) => authenticate(context, call)),
        needScratch,
      ),
      ...auditCalls({ ...context, self, trail: options.trail }),
    },
    self,
  });
  mutual.addService(loadApi().Api.service, audited(options.trail, api, context.now));
  mutual.addService(mesh.Peer.service, daemonsOnly(guard(peerService(options), needScratch)));
  const raft = raftService({
    peerNumber: (call) => context.directory.byName(daemonName(call) ?? "")?.number ?? null,
    isMember: (number) => options.replica()?.isMember(number) ?? false,
    gate: () => options.replica()?.gate ?? null,
    receive: (message) => options.replica()?.deliver(message),
    receiveSnapshot: async (transfer) => {
      const replica = options.replica();
      if (replica === null) throw new Error("this daemon is not a raft member yet");
      await replica.deliverSnapshot(transfer);
    },
    brokenOff: (number) => options.replica()?.brokenOff(number),
  });
  raft.addTo(mutual);
  const joining = new grpc.Server(SERVER_OPTIONS);
  joining.addService(mesh.Join.service, { Join: inTurn(joinHandler(context, leaderName)) });
  const certificates = certificatesService(context, leaderName);
  for (const server of [mutual, joining]) server.addService(mesh.Certificates.service, certificates);
  mutual.addService(mesh.UserCertificates.service, userCertificates(context, leaderName));
  mutual.addService(
    mesh.NodeCertificate.service,
    daemonsOnly(nodeCertificateService(options.certificate, options.onRetired)),
  );
  mutual.addService(mesh.Acquaintance.service, options.peerDiscovery.handlers);
  return { mutual, joining, connectionEnded: raft.connectionEnded };
}

function peerService(options: ServersOptions): PeerHandlers {
  const { context, leaderName } = options;
  return {
    Session: (call) => {
      const name = callingDaemon(call);
      const replica = options.voter();
      if (replica !== null) return replica.leader.acceptSession(call, name, peerIdentity(call)?.member);
      const leader = leaderName() ?? "";
      call.write({ notLeader: { leader, address: context.directory.byName(leader)?.address ?? "" } });
      return call.end();
    },
    Shell: (call) => serveShell(options.agent, call),
    Tunnel: (call) => {
      const user = forwardedUser(call.metadata);
      serveTunnel(options.agent, options.commands, call, (what) => options.log(`${user} ${what}`));
    },
    Admit: inTurn(joinHandler(context, () => null)),
    ReadHeldLog: (call) => {
      writeAll(heldLog(options, call.request, abortedBy(call)), call).catch((error: unknown) =>
        call.emit("error", callErrorOf(error)),
      );
    },
    Hold: (call) => {
      const name = callingDaemon(call);
      // A node that was excluded at a recovery is not in the directory, and the mesh has given up its ranks.
      if (context.directory.byName(name) === undefined) return call.emit("error", notADaemon());
      return answerPings(options.witness, name, call);
    },
    Testify: (call, callback) => {
      const { nodes } = call.request;
      return callback(null, { silentMs: nodes.map((node) => options.witness.silentMs(node)) });
    },
    Relay: (call) => serveRelay(context.directory, call),
    ...options.http.handlers(),
    ...heldAuditCalls(options),
    ShareFolder: (call) => options.folders.serve(call),
    ...contentPeerCalls(options, options.runAs),
    ...checkpointPeerCalls(options),
    ...markPeerCalls(options.agent),
    Prefetch: prefetchCall(options.prefetcher),
    ...hubCalls(options),
    ControlOwnJob: unary((call) => serveOwnJob(context, call.request, callingDaemon(call))),
    ...uploadCalls(options),
    ...holderCalls({ ...options, peers: context.peers }),
    ...holderReportCalls(context),
    ClearJobs: (call, callback) => {
      return void options.collector.clear(call.request).then(
        (reply) => callback(null, reply),
        (error: unknown) => {
          options.log(`cannot delete the files of removed jobs: ${String(error)}`, "warn");
          callback(callErrorOf(error));
        },
      );
    },
    CountLeftovers: (_call, callback) => {
      return void options.retention.leftovers().then(
        (reply) => callback(null, reply),
        (error: unknown) => callback(callErrorOf(error)),
      );
    },
    MeasureDisk: unary(() => options.diskMeter.read()),
    WorkOnBucket: unary((call) => {
      const left = new AbortController();
      call.once("cancelled", () => left.abort());
      return options.exporter.serve(call.request.orderJson, left.signal);
    }),
    ResetOwnGpus: (call, callback) => callback(null, options.gpuResets.answer(call.request)),
    Dial: unary(({ request }) => options.links.answer(request)),
    Probe: (call) => serveProbe(context.peers, call),
  };
}

/**
 * Begins one join in each turn of the event loop. A hundred at once would keep the leader from renewals and heartbeats for
 * seconds, and the busier it is, the fewer begin.
 */
function inTurn(handler: ReturnType<typeof joinHandler>): typeof handler {
  const turns = new Turns();
  return (call, callback) => void turns.next().then(() => handler(call, callback));
}

type IncomingCall = Parameters<typeof peerIdentity>[0];

function daemonName(call: IncomingCall): string | null {
  const identity = peerIdentity(call);
  return identity?.role === "daemon" ? identity.name : null;
}
