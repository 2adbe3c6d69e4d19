import { Metadata, status } from "@grpc/grpc-js";
import type {
  ClientDuplexStream,
  ClientReadableStream,
  ServerDuplexStream,
  ServerWritableStream,
  ServiceError,
} from "@grpc/grpc-js";
import { RETIRED_KEY } from "../../../runtime/certificate-chain.ts";
import { pump } from "../../../runtime/streams.ts";
import type { ApiClient } from "../../../proto/gen/gpumesh/v1/Api.ts";
import { WHY_OUTDATED } from "../../../model/format.ts";
import { credentialSchema, type Credential, type Subject } from "../../../model/users/principal.ts";
import type { Peers } from "../../mesh/peers.ts";
import { saysRemoved } from "../../mesh/members/removed.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";

/**
 * Marks a forwarded call. No daemon forwards such a call again, so it cannot go round between two daemons that take
 * each other for the leader.
 */
const FORWARDED_KEY = "gpumesh-forwarded-for";
const CREDENTIAL_KEY = "gpumesh-forwarded-credential";
const FORWARD_TIMEOUT_MS = 15_000;

/** Forwards users' calls to the leader and names the user of each. */
export class Forwarder {
  readonly #peers: Peers;
  readonly #leader: () => string | null;

  constructor(peers: Peers, leader: () => string | null) {
    this.#peers = peers;
    this.#leader = leader;
  }

  unary<Reply>(
    call: { readonly metadata: Metadata },
    user: Subject,
    send: (api: ApiClient, metadata: Metadata, deadline: Date, done: Done<Reply>) => void,
  ): Promise<Reply> {
    const api = this.#leaderApi(call.metadata);
    const deadline = new Date(Date.now() + FORWARD_TIMEOUT_MS);
    return new Promise((resolve, reject) => {
      send(api, forwardedFor(user), deadline, (error, reply) => {
        if (error !== null) reject(errorOfLeader(error));
        else if (reply === undefined)
          reject(new CallError(status.INTERNAL, "the leader sent an empty reply"));
        else resolve(reply);
      });
    });
  }

  stream<Request, Reply>(
    call: ServerWritableStream<Request, Reply>,
    user: Subject,
    open: (api: ApiClient, metadata: Metadata) => ClientReadableStream<Reply>,
  ): void {
    relay(open(this.#leaderApi(call.metadata), forwardedFor(user)), call, errorOfLeader);
  }

  #leaderApi(metadata: Metadata): ApiClient {
    const name = metadata.get(FORWARDED_KEY).length > 0 ? null : this.#leader();
    const leader = name === null ? null : this.#peers.connection(name);
    if (leader === null) {
      const why =
        "this daemon is not the leader and knows no leader at the moment; try again shortly, or try another daemon";
      throw new CallError(status.UNAVAILABLE, why);
    }
    return leader.api;
  }
}

/** If the leader refuses this daemon and not the user, another daemon can still forward the call. */
function errorOfLeader(error: ServiceError): CallError {
  if (error.details.startsWith(RETIRED_KEY)) return new CallError(status.UNAVAILABLE, error.details);
  const isAboutDaemon = error.code === status.PERMISSION_DENIED && saysRemoved(error.details);
  return isAboutDaemon
    ? new CallError(status.UNAVAILABLE, "this daemon was removed from the mesh; ask another daemon")
    : callErrorOf(error);
}

export type Done<Reply> = (error: ServiceError | null, reply?: Reply) => void;

/**
 * The user of a forwarded call; null if the user's client makes the call itself. Trust it only if the caller is a
 * daemon.
 */
export function forwardedUser(metadata: Metadata): string | null {
  const value = metadata.get(FORWARDED_KEY)[0];
  return typeof value === "string" ? value : null;
}

/** Throws a CallError if the forwarding daemon names none. */
export function forwardedCredential(metadata: Metadata): Credential {
  const [text] = metadata.get(CREDENTIAL_KEY);
  if (text === undefined)
    throw new CallError(status.FAILED_PRECONDITION, `the daemon that was called: ${WHY_OUTDATED}`);
  return credentialSchema.parse(JSON.parse(String(text)));
}

/** The metadata of a call that a daemon makes for a user. */
export function forwardedFor(user: Subject): Metadata {
  const metadata = new Metadata();
  metadata.set(FORWARDED_KEY, user.name);
  metadata.set(CREDENTIAL_KEY, JSON.stringify(user.credential));
  return metadata;
}

/** Copies a stream from another daemon to the caller, no faster than the caller reads. */
export function relay<Request, Reply>(
  source: ClientReadableStream<Reply>,
  call: ServerWritableStream<Request, Reply> | ServerDuplexStream<Request, Reply>,
  toCallError: (error: ServiceError) => CallError = callErrorOf,
): void {
  pump<Reply, Reply>(source, call, (message) => message);
  source.on("end", () => call.end());
  source.on("error", (error: ServiceError) => call.emit("error", toCallError(error)));
  call.on("cancelled", () => source.cancel());
  if (call.cancelled) source.cancel();
}

/** Copies messages both ways between the caller and another daemon, no faster than each side reads. */
export function relayBoth<Request, Reply>(
  far: ClientDuplexStream<Request, Reply>,
  call: ServerDuplexStream<Request, Reply>,
  toCallError: (error: ServiceError) => CallError,
): void {
  relay(far, call, toCallError);
  pump<Request, Request>(call, far, (message) => message);
  call.on("end", () => far.end());
  call.resume();
}
