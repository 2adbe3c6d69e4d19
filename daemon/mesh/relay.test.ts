import { randomBytes } from "node:crypto";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { PeerServers } from "./peer-server.fixture.ts";
import { openRelay, serveRelay } from "./relay.ts";
import type { Relay } from "./relay.ts";

let servers: PeerServers;
let relay: Relay | null;
const echo = createServer((socket) => socket.pipe(socket));

beforeEach(async () => {
  servers = new PeerServers();
  relay = null;
  await servers.start("between", { Relay: (call) => serveRelay(servers.directory, call) });
  await new Promise<void>((resolve) => echo.listen(0, "127.0.0.1", resolve));
  const address = `127.0.0.1:${(echo.address() as AddressInfo).port}`;
  const member = { name: "far", number: 9, address, raftRole: "voter" } as const;
  servers.directory.replace([...servers.directory.members(), member]);
});

afterEach(() => {
  relay?.close();
  servers.stop();
  echo.close();
});

async function dial(member: string): Promise<Socket> {
  relay = await openRelay(() => servers.peers.connection("between")?.peer, member);
  return connect(Number(relay.address.split(":")[1]), "127.0.0.1");
}

it("carries bytes in both directions, in order and at the speed of the slower side", async () => {
  const sent = randomBytes(8 * 1_024 * 1_024);
  const socket = await dial("far");
  const received: Buffer[] = [];
  let length = 0;
  const all = new Promise<void>((resolve) => {
    socket.on("data", (data: Buffer) => {
      received.push(data);
      length += data.length;
      if (length === sent.length) resolve();
    });
  });
  socket.write(sent);
  await all;
  expect(Buffer.concat(received).equals(sent)).toBe(true);
  const closed = new Promise((resolve) => socket.once("close", resolve));
  socket.end();
  await closed;
});

it("ends a connection to a member that the relay does not know or cannot reach", async () => {
  for (const member of ["stranger", "gone"]) {
    const gone = { name: "gone", number: 10, address: "127.0.0.1:1", raftRole: "client" } as const;
    servers.directory.replace([...servers.directory.members().filter(({ number }) => number < 10), gone]);
    const socket = await dial(member);
    await new Promise((resolve) => socket.once("close", resolve));
    relay?.close();
  }
});

it("carries a call although the connection to the daemon between was dropped meanwhile", async () => {
  await servers.start("leader", { Admit: (_, answer) => answer(null, { meshId: "reached" }) });
  const line = await servers.peers.connectionThrough("between", "leader");
  onTestFinished(() => line?.close());
  servers.peers.drop("between");
  const answered = new Promise((resolve) => line?.peer.admit({}, (error, reply) => resolve(error ?? reply)));
  expect(await answered).toMatchObject({ meshId: "reached" });
});
