import type { CallOptions, requestCallback } from "@grpc/grpc-js";
import type { PeerConnection, Peers } from "./peers.ts";

/** This daemon knows no leader, or not its address. The call was not sent. */
export class NoLeader extends Error {
  constructor() {
    super("no leader is known");
  }
}

/** Calls the current leader under this daemon's certificate. It never retries: only a caller knows whether that is safe. */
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
  call<Reply>(
    timeoutMs: number,
    send: (leader: PeerConnection, options: CallOptions, done: requestCallback<Reply>) => void,
  ): Promise<Reply> {
    return new Promise((resolve, reject) => {
      send(this.connection(), { deadline: Date.now() + timeoutMs }, (error, reply) => {
        if (error === null && reply !== undefined) resolve(reply);
        else reject(error ?? new Error("the leader answered nothing"));
      });
    });
  }
}
