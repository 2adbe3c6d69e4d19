import { connect } from "node:net";
import type { DialReply__Output } from "../../proto/gen/gpumesh/v1/DialReply.ts";
import { parseAddress } from "../../model/text/address.ts";
import { callPeer } from "./call-peer.ts";
import type { Peers } from "./peers.ts";

/** Long enough for TCP to repeat a lost SYN, which it does after 1 s (RFC 6298). */
const DIAL_MS_MAX = 1_500;
const ANSWER_MS_MAX = 2_500;
const FAULTS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "refused",
  EHOSTUNREACH: "no such host",
  ENETUNREACH: "no route",
};

export function describeSocketError(error: NodeJS.ErrnoException): string {
  return FAULTS[error.code ?? ""] ?? error.code ?? error.message;
}

/** Opens and closes a TCP connection. The other kernel answers it, so a busy daemon does not look far away. */
export function dial(address: string): Promise<{ readonly fault: string; readonly roundTripMs: number }> {
  return new Promise((resolve) => {
    let began = performance.now();
    const socket = connect(parseAddress(address) ?? { port: 0 });
    const end = (fault: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ fault, roundTripMs: fault === "" ? performance.now() - began : Infinity });
    };
    // After a stall of this process, timers run before the events of sockets.
    const timer = setTimeout(() => setImmediate(end, "no answer"), DIAL_MS_MAX);
    socket.on("connectionAttempt", () => (began = performance.now()));
    socket.on("connect", () => end("")).on("error", (error) => end(describeSocketError(error)));
  });
}

/** Has another daemon dial. Null if it does not answer. */
export function askToDial(
  peers: Pick<Peers, "connection">,
  node: string,
  addresses: readonly string[],
): Promise<DialReply__Output | null> {
  return callPeer(peers, node, AbortSignal.timeout(ANSWER_MS_MAX), "peer.dial", {
    addresses: [...addresses],
  }).catch(() => null);
}

/** Tells a node where its clone was refused, so that `doctor` can say why that machine is missing. */
export function reportClone(peers: Pick<Peers, "connection">, node: string, cloneAddress: string): void {
  callPeer(peers, node, AbortSignal.timeout(ANSWER_MS_MAX), "peer.dial", { cloneAddress }).catch(
    () => undefined,
  );
}
