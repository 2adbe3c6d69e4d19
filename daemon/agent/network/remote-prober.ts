import type * as grpc from "@grpc/grpc-js";
import { OTHERS_MAX, PROBES_MAX } from "../../../launch/probe-plan.ts";
import { parseInterfaces } from "../../../model/schemas.ts";
import type { ProbeReply, ProbeReply__Output } from "../../../proto/gen/gpumesh/v1/ProbeReply.ts";
import type { ProbeRequest__Output } from "../../../proto/gen/gpumesh/v1/ProbeRequest.ts";
import type { RdmaLink__Output as WireLink } from "../../../proto/gen/gpumesh/v1/RdmaLink.ts";
import type { RdmaLink } from "../../../launch/rdma.ts";
import { RDMA_KINDS } from "../../../model/node/rdma.ts";
import type { Peers } from "../../mesh/peers.ts";
import { Prober, type NodeProber } from "./prober.ts";

/** Longer than a gang ever takes to find its network. After this time nobody waits for this node. */
const CALL_MS_MAX = 20_000;

/** Makes this node a prober for its caller while the call lasts, and the other nodes that the caller names. */
export function serveProbe(
  peers: Peers,
  call: grpc.ServerDuplexStream<ProbeRequest__Output, ProbeReply>,
): void {
  const gone = new AbortController();
  const probers: Promise<NodeProber>[] = [];
  const over = (): void => {
    clearTimeout(limit);
    gone.abort();
    closeAll(probers);
  };
  const limit = setTimeout(() => {
    over();
    call.end();
  }, CALL_MS_MAX);
  call.on("cancelled", over).on("error", over);
  call.on("end", () => {
    over();
    call.end();
  });
  const reply = async (caller: number, work: Promise<ProbeReply>): Promise<void> => {
    try {
      const answer = await work;
      if (!gone.signal.aborted) call.write({ ...answer, caller });
    } catch (error) {
      if (!gone.signal.aborted) call.emit("error", error);
    }
  };
  const add = (opening: Promise<NodeProber>): void => {
    const caller = probers.push(opening) - 1;
    const opened = opening.then(
      ({ listener, interfaces, rdma }): ProbeReply => ({
        listener: { ...listener, interfacesJson: JSON.stringify(interfaces), rdma: rdma.map(encodeLink) },
      }),
      (error: unknown): ProbeReply => ({ unreached: String(error) }),
    );
    void reply(caller, opened);
  };
  const busy = new Set<NodeProber>();
  const answer = async ({ caller, calls }: ProbeRequest__Output): Promise<ProbeReply> => {
    const prober = await probers[caller];
    if (prober === undefined) throw new Error(`there is no prober with number ${caller}`);
    if (calls.length > PROBES_MAX || busy.has(prober))
      throw new Error(`too many network probes: a node runs at most ${PROBES_MAX} at a time`);
    busy.add(prober);
    const faults = await prober.call(calls);
    busy.delete(prober);
    return { faults: faults.map((fault) => fault ?? "") };
  };
  add(Prober.open());
  call.on("data", (request: ProbeRequest__Output) => {
    const { others, caller } = request;
    if (others.length === 0) void reply(caller, answer(request));
    else if (others.length > OTHERS_MAX || probers.length > 1)
      call.emit(
        "error",
        new Error(
          `a node relays network probes to at most ${OTHERS_MAX} other nodes, all named in one request`,
        ),
      );
    else for (const other of others) openRemoteProbers(peers, [other], gone.signal).forEach(add);
  });
}

/**
 * Opens probers on other nodes of the gang; the first of these nodes asks the rest. A promise rejects if its node
 * cannot be reached or `signal` aborts, and then the prober's calls reject too. To close one prober closes them all.
 */
export function openRemoteProbers(
  peers: Peers,
  nodes: readonly string[],
  signal: AbortSignal,
): readonly Promise<NodeProber>[] {
  const [first = "", ...others] = nodes;
  const line = peers.connection(first);
  if (line === null)
    return nodes.map(() => Promise.reject(new Error(`the address of ${first} is not known`)));
  const stream = line.peer.probe();
  const waiting = new Map<number, (reply: ProbeReply__Output) => void>();
  stream.on("data", (reply: ProbeReply__Output) => waiting.get(reply.caller)?.(reply));
  const broken = new Promise<never>((_, reject) => {
    const abort = (): void => {
      stream.cancel();
      reject(signal.reason as Error);
    };
    stream.on("error", reject);
    stream.on("end", () => reject(new Error("it has ended the call")));
    if (signal.aborted) abort();
    else signal.addEventListener("abort", abort, { once: true });
  });
  // Callers that wait for an answer get this error. Without a caller it must not count as unhandled.
  broken.catch(() => undefined);
  const next = async (caller: number): Promise<ProbeReply__Output> => {
    const answer = new Promise<ProbeReply__Output>((resolve) => waiting.set(caller, resolve));
    try {
      return await Promise.race([broken, answer]);
    } catch (error) {
      const why = error instanceof Error ? error.message : "";
      throw new Error(`${nodes[caller]} did not answer: ${why}`, { cause: error });
    }
  };
  if (others.length > 0) stream.write({ others });
  return nodes.map(async (node, caller): Promise<NodeProber> => {
    const { listener, unreached } = await next(caller);
    if (unreached !== "") throw new Error(`${nodes[0]} cannot reach ${node}: ${unreached}`);
    const interfaces = parseInterfaces(listener?.interfacesJson ?? "");
    if (!listener || interfaces.kind === "malformed") throw new Error(`${node} sent no valid answer`);
    return {
      listener,
      interfaces: interfaces.value,
      rdma: listener.rdma.map(decodeLink),
      async call(calls) {
        const answer = next(caller);
        stream.write({ caller, calls: [...calls] });
        const { faults } = await answer;
        if (faults.length !== calls.length) throw new Error(`${node} sent no valid answer`);
        return faults.map((fault) => fault || null);
      },
      close: () => stream.end(),
    };
  });
}

/** Closes the probers. One that is still opening closes as soon as it is open. */
export function closeAll(probers: readonly Promise<NodeProber>[]): void {
  for (const opening of probers)
    opening.then(
      (prober) => prober.close(),
      () => undefined,
    );
}

function encodeLink({ kind, partitionKeys, address = "", ...link }: RdmaLink): WireLink {
  return {
    ...link,
    address,
    kind: kind ?? "none",
    infiniBand: kind === "InfiniBand",
    partitionKeys: [...partitionKeys],
  };
}

function decodeLink({ kind, infiniBand, ...link }: WireLink): RdmaLink {
  if (kind === "") return { ...link, kind: infiniBand ? "InfiniBand" : "RoCE" };
  return { ...link, kind: RDMA_KINDS.find((known) => known === kind) ?? null };
}
