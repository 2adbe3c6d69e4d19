import * as grpc from "@grpc/grpc-js";
import type { PeerHandlers } from "../../proto/gen/gpumesh/v1/Peer.ts";
import { loadMesh } from "../../proto/load.ts";
import { Directory, type Member } from "./members/directory.ts";
import { Peers } from "./peers.ts";

/**
 * The daemons of one test. They talk in plaintext on the loopback interface, and each has the calls that the test gives
 * it.
 */
export class PeerServers {
  readonly directory = new Directory("mesh", []);
  readonly peers = new Peers(this.directory, ({ address }) => {
    const local = { "grpc.use_local_subchannel_pool": 1 };
    return new grpc.Channel(address, grpc.credentials.createInsecure(), local);
  });
  readonly #servers: grpc.Server[] = [];

  async start(name: string, handlers: Partial<PeerHandlers>): Promise<void> {
    const server = new grpc.Server();
    server.addService(loadMesh().Peer.service, handlers as grpc.UntypedServiceImplementation);
    const port = await new Promise<number>((resolve, reject) => {
      const bound = (error: Error | null, port: number): void => (error ? reject(error) : resolve(port));
      server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), bound);
    });
    this.#servers.push(server);
    const number = this.#servers.length;
    const member: Member = { name, number, address: `127.0.0.1:${port}`, raftRole: "client" };
    this.directory.replace([...this.directory.members(), member]);
  }

  stop(): void {
    this.peers.stop();
    for (const server of this.#servers) server.forceShutdown();
  }
}
