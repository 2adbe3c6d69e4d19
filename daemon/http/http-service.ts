import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { CertifyPortReply__Output } from "../../proto/gen/gpumesh/v1/CertifyPortReply.ts";
import type { HttpPiece__Output } from "../../proto/gen/gpumesh/v1/HttpPiece.ts";
import type { PeerClient } from "../../proto/gen/gpumesh/v1/Peer.ts";
import type { PeerHandlers } from "../../proto/gen/gpumesh/v1/Peer.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { parseAddress } from "../../model/text/address.ts";
import type { AuditTrail } from "../api/audit/audit-trail.ts";
import type { ApiContext } from "../api/api-context.ts";
import { CallError, callErrorOf } from "../mesh/call-error.ts";
import type { LeaderCalls } from "../api/leader-calls.ts";
import { abortedBy } from "../mesh/server-streams.ts";
import type { CallSources } from "./connect/answer-call.ts";
import { installedFolder } from "../installer/installed-folder.ts";
import {
  CALLS_PATH,
  textResponse,
  METRICS_PATH,
  type PortResponse,
  type PortRequest,
} from "./port-request.ts";
import type { HttpPort } from "./http-port.ts";
import { certifyServer } from "../security/ca.ts";
import type { DaemonConfig, DataFolder } from "../setup/data-folder.ts";

const PORT_DAYS = 365;
const CERTIFY_MS_MAX = 10_000;
/** How long a request waits for a leader. */
const LEADER_MS_MAX = 15_000;
const ASK_AGAIN_MS = 100;
const PIECE_BYTES_MAX = 256 * 1024;

export interface HttpServiceOptions extends Pick<CallSources, "takeContent"> {
  readonly self: string;
  readonly context: ApiContext;
  readonly leaderName: () => string | null;
  readonly trail: AuditTrail;
  /** The users' calls; null while this daemon cannot lead. */
  readonly calls: () => LeaderCalls | null;
}

/** Answers the requests of HTTPS ports while this daemon leads, and otherwise hands them to the leader. */
export class HttpService {
  readonly #options: HttpServiceOptions;

  constructor(options: HttpServiceOptions) {
    this.#options = options;
  }

  /** Repeats the request until a leader has taken it, which is safe: see `x-ms-client-request-id` in the answers. */
  async ask(request: PortRequest, signal: AbortSignal): Promise<PortResponse> {
    const until = performance.now() + LEADER_MS_MAX;
    for (;;) {
      try {
        if (this.#leads()) return await this.#answer(request, signal);
        const leader = this.#leader();
        if (leader !== null) return await this.#forward(leader, request, signal);
      } catch (error) {
        if (callErrorOf(error).code !== status.UNAVAILABLE) throw error;
      }
      signal.throwIfAborted();
      if (performance.now() > until)
        return textResponse(503, "the mesh has no leader at the moment; try again shortly");
      await sleep(ASK_AGAIN_MS);
    }
  }

  async certify(publicKey: Uint8Array, hosts: readonly string[]): Promise<string> {
    const authority = this.#options.context.store()?.view().mesh?.authority;
    if (authority !== undefined) {
      const issued = await certifyServer(authority, publicKey, { hosts, days: PORT_DAYS, now: new Date() });
      if (issued.kind === "issued") return issued.certificatePem;
      throw new CallError(status.INVALID_ARGUMENT, issued.message);
    }
    const leader = this.#leader();
    if (leader === null) throw new CallError(status.UNAVAILABLE, "the mesh has no leader at the moment");
    const request = { publicKey: Buffer.from(publicKey), hosts: [...hosts] };
    return new Promise((resolve, reject) => {
      const done = (error: Error | null, reply?: CertifyPortReply__Output): void =>
        error === null ? resolve(reply?.certificate ?? "") : reject(error);
      leader.certifyPort(request, { deadline: Date.now() + CERTIFY_MS_MAX }, done);
    });
  }

  /** The calls with which other daemons ask this one. */
  handlers(): Pick<PeerHandlers, "AnswerHttp" | "CertifyPort"> {
    return {
      AnswerHttp: (call) => {
        const send = async (): Promise<void> => {
          if (!this.#leads()) throw new CallError(status.UNAVAILABLE, "this daemon is not the leader");
          const { status: code, headers, body } = await this.#answer(call.request, abortedBy(call));
          call.write({ status: code, headers: { ...headers } });
          for await (const data of piecesOf(body)) {
            if (call.cancelled) return;
            if (!call.write({ data: Buffer.from(data) }))
              await new Promise<void>((resolve) => {
                call.once("drain", resolve);
                call.once("cancelled", resolve);
              });
          }
          call.end();
        };
        return void send().catch((error: unknown) => call.emit("error", callErrorOf(error)));
      },
      CertifyPort: (call, callback) => {
        const { publicKey, hosts } = call.request;
        return void this.certify(publicKey, hosts).then(
          (certificate) => callback(null, { certificate }),
          (error: unknown) => callback(callErrorOf(error)),
        );
      },
    };
  }

  /** A frozen leader keeps its connections open, so the wait for its answer ends when another leads. */
  async #forward(leader: PeerClient, request: PortRequest, signal: AbortSignal): Promise<PortResponse> {
    const { leaderName } = this.#options;
    const [asked, deposed] = [leaderName(), new AbortController()];
    const timer = setInterval(() => (leaderName() ?? asked) !== asked && deposed.abort(), ASK_AGAIN_MS);
    try {
      return await forwarded(leader, request, AbortSignal.any([signal, deposed.signal]));
    } catch (error) {
      throw deposed.signal.aborted ? new CallError(status.UNAVAILABLE, "the leader changed") : error;
    } finally {
      clearInterval(timer);
    }
  }

  #leads(): boolean {
    return this.#options.context.store()?.leadership().leads === true;
  }

  #leader(): PeerClient | null {
    const name = this.#options.leaderName();
    return name === null || name === this.#options.self
      ? null
      : (this.#options.context.peers.connection(name)?.peer ?? null);
  }

  async #answer(request: PortRequest, signal: AbortSignal): Promise<PortResponse> {
    // Most daemons never lead while somebody calls.
    if (request.path.startsWith(CALLS_PATH)) {
      const { answerCall } = await import("./connect/answer-call.ts");
      return answerCall(this.#options, request, signal);
    }
    if (request.path.split("?", 1)[0] === METRICS_PATH) {
      const { answerMetrics } = await import("./metrics/answer-metrics.ts");
      return answerMetrics(this.#options, request);
    }
    const { notedAnswer } = await import("./batch-ai/noted-answer.ts");
    return notedAnswer(this.#options, request);
  }
}

async function forwarded(peer: PeerClient, request: PortRequest, signal: AbortSignal): Promise<PortResponse> {
  const call = peer.answerHttp({
    ...request,
    headers: { ...request.headers },
    body: Buffer.from(request.body),
  });
  signal.addEventListener("abort", () => call.cancel(), { once: true });
  const pieces = (call as AsyncIterable<HttpPiece__Output>)[Symbol.asyncIterator]();
  const first = await pieces.next();
  if (first.done === true) throw new CallError(status.UNAVAILABLE, "the leader sent an empty reply");
  const rest = async function* (): AsyncGenerator<Uint8Array> {
    for (let next = await pieces.next(); next.done !== true; next = await pieces.next())
      yield next.value.data;
  };
  return { status: first.value.status, headers: first.value.headers, body: rest() };
}

async function* piecesOf(body: PortResponse["body"]): AsyncGenerator<Uint8Array> {
  if (!(body instanceof Uint8Array)) {
    for await (const piece of body) yield piece;
    return;
  }
  for (let at = 0; at < body.length; at += PIECE_BYTES_MAX) yield body.subarray(at, at + PIECE_BYTES_MAX);
}

/** Opens the HTTPS port of this daemon; null if it has none, or cannot open it. */
export async function openHttp(
  config: Pick<DaemonConfig, "advertise" | "listen" | "httpPort" | "httpCert" | "httpKey">,
  folder: DataFolder,
  service: HttpService,
  { authorityPem, log }: { readonly authorityPem: string; readonly log: Logger },
): Promise<HttpPort | null> {
  const { httpPort: port, advertise, httpCert: cert, httpKey: key } = config;
  if (port === undefined) return null;
  try {
    const { HttpPort: Port } = await import("./http-port.ts");
    return await Port.open({
      host: parseAddress(advertise)?.host ?? advertise,
      port,
      listenHost: parseAddress(config.listen ?? "")?.host,
      identityFolder: folder.http,
      installedFolder: installedFolder(),
      authorityPem,
      certify: (...asked) => service.certify(...asked),
      operatorFiles: cert === undefined ? undefined : { cert, key: key ?? cert },
      ask: (...asked) => service.ask(...asked),
      now: () => Date.now(),
      log,
    });
  } catch (error) {
    log(`cannot open the HTTPS port: ${errorMessage(error)}`, "error");
    return null;
  }
}
