import { HANDSHAKE_TIMEOUT_MS } from "../dial-policy.ts";

/** The most that one listener accepts from strangers and from members. */
export type ListenerLimits = {
  /** The length of a TLS ClientHello, including record headers. */
  readonly helloBytesMax: number;
  /** From the connection to the end of the ClientHello. */
  readonly helloTimeoutMs: number;
  /** From the end of the ClientHello to the end of the TLS handshake. */
  readonly handshakeTimeoutMs: number;
  /** Connections that have not finished their TLS handshake. Further ones are refused before they cost any cryptography. */
  readonly handshakesMax: number;
  /** Connections in all. */
  readonly connectionsMax: number;
  /** Connections through the joining endpoint, whose callers are still unknown. */
  readonly joiningConnectionsMax: number;
  /** A connection through the joining endpoint ends after this time, whatever it does. */
  readonly joiningConnectionMsMax: number;
  /** `stop` waits this long for calls in progress before it cuts their connections. */
  readonly drainMs: number;
};

export const DEFAULT_LISTENER_LIMITS: ListenerLimits = {
  helloBytesMax: 16 * 1024,
  helloTimeoutMs: HANDSHAKE_TIMEOUT_MS,
  handshakeTimeoutMs: HANDSHAKE_TIMEOUT_MS,
  handshakesMax: 1_024,
  connectionsMax: 16_384,
  joiningConnectionsMax: 128,
  joiningConnectionMsMax: 30_000,
  drainMs: 1_000,
};
