import { setTimeout as sleep } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { ReplyOf, RequestOf } from "../../proto/unary.ts";
import { hasErrorCode } from "../../runtime/errors.ts";
import { callMember, type MemberCalls } from "./call-peer.ts";
import type { PeerConnection, Peers } from "./peers.ts";

const ELECTION_MS_MAX = 5_000;
const RETRY_EVERY_MS = 250;

/** How a part of this daemon reaches the others. */
export interface MeshAccess {
  readonly self: string;
  readonly peers: Pick<Peers, "connection">;
  /** Null while this daemon knows none. */
  readonly leaderName: () => string | null;
}

/** This daemon knows no leader, or not its address. The call was not sent. */
export class NoLeader extends Error {
  constructor() {
    super("no leader is known");
  }
}

/** Whether a call has failed without a leader's verdict. */
export function isUnanswered(error: unknown): boolean {
  return (
    error instanceof NoLeader ||
    hasErrorCode(error, status.UNAVAILABLE, status.DEADLINE_EXCEEDED, status.CANCELLED)
  );
}

/** Calls the current leader under this daemon's certificate. */
export class LeaderClient {
  readonly #peers: Pick<Peers, "connection">;
  /** Null while no leader is known. */
  readonly name: () => string | null;

  constructor(peers: Pick<Peers, "connection">, name: () => string | null) {
    this.#peers = peers;
    this.name = name;
  }

  /** For streams. Throws `NoLeader`. */
  connection(): PeerConnection {
    const name = this.name();
    const connection = name === null ? null : this.#peers.connection(name);
    if (connection === null) throw new NoLeader();
    return connection;
  }

  /** Makes one unary call. Rejects with `NoLeader`, or with gRPC's error and its status. */
  async call<Name extends keyof MemberCalls>(
    timeoutMs: number,
    name: Name,
    request: RequestOf<MemberCalls[Name]>,
  ): Promise<ReplyOf<MemberCalls[Name]>> {
    return callMember(this.connection(), name, request, { timeoutMs });
  }

  /** As `call`, but retries for as long as an election takes. Only for calls that are safe to repeat. */
  async callIdempotent<Name extends keyof MemberCalls>(
    timeoutMs: number,
    name: Name,
    request: RequestOf<MemberCalls[Name]>,
  ): Promise<ReplyOf<MemberCalls[Name]>> {
    for (const until = performance.now() + ELECTION_MS_MAX; ; await sleep(RETRY_EVERY_MS))
      try {
        return await this.call(timeoutMs, name, request);
      } catch (error) {
        const isLeaderless = error instanceof NoLeader || hasErrorCode(error, status.UNAVAILABLE);
        if (!isLeaderless || performance.now() > until) throw error;
      }
  }
}
