import * as grpc from "@grpc/grpc-js";
import { openChannel, peerIdentity, SERVER_OPTIONS } from "../../../daemon/mesh/tls/channels.ts";
import { createListener } from "../../../daemon/mesh/tls/listener.ts";
import { GrpcTransport } from "../../../daemon/raft/transport/grpc-transport.ts";
import { raftService } from "../../../daemon/raft/transport/raft-service.ts";
import type { RaftPeer } from "../../../daemon/raft/transport/transport.ts";
import type { Credentials } from "../../../daemon/security/credentials-store.ts";

/** The configuration of a benchmark's member: about itself and the others. */
export interface MemberConfig {
  readonly number: number;
  readonly folder: string;
  readonly host: string;
  readonly port: number;
  readonly identity: Credentials;
  /** All members, by number. */
  readonly members: readonly (RaftPeer & { readonly number: number })[];
}

/** The member's connections to the others. */
export function transportOf({ number, identity, members }: MemberConfig): GrpcTransport {
  const transport = new GrpcTransport({
    openChannel: ({ name, address }) => openChannel({ address, peerName: name, identity }),
  });
  const others = members.filter((member) => member.number !== number);
  transport.setPeers(new Map(others.map((peer) => [peer.number, peer])));
  return transport;
}

/** Listens for the others, as the daemon does. `addServices` adds services behind mutual TLS. */
export async function listen(
  config: MemberConfig,
  transport: GrpcTransport,
  addServices: (server: grpc.Server) => void = () => {},
): Promise<void> {
  const { host, port, identity, members } = config;
  const numbers = new Map(members.map(({ name, number }) => [name, number]));
  const raft = raftService({
    peerNumber: (call) => numbers.get(peerIdentity(call)?.name ?? "") ?? null,
    isMember: (number) => members.some((member) => member.number === number),
    gate: () => transport.gate,
    receive: (message) => transport.deliver(message),
    receiveSnapshot: (transfer) => transport.deliverSnapshot(transfer),
    brokenOff: (number) => transport.brokenOff(number),
  });
  const mutual = new grpc.Server(SERVER_OPTIONS);
  raft.addTo(mutual);
  addServices(mutual);
  const listener = createListener({
    host,
    port,
    identity,
    mutual,
    joining: new grpc.Server(SERVER_OPTIONS),
    onEndedByPeer: raft.connectionEnded,
    onRefused: (reason, remote) => console.error(`refused ${remote}: ${reason}`),
  });
  await listener.start();
}
