import * as grpc from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { loadMesh } from "../../../proto/load.ts";
import { PeerDiscovery } from "./peer-discovery.ts";
import { openChannel, SERVER_OPTIONS, unusedCredentials } from "../tls/channels.ts";
import { Directory } from "./directory.ts";
import { createListener } from "../tls/listener.ts";
import { makeMesh, type TestMesh } from "../tls/listener.fixture.ts";

const names = ["one", "two", "three"] as const;
let mesh: TestMesh;
let running: Running[];

type Running = {
  readonly name: string;
  readonly address: string;
  readonly directory: Directory;
  readonly peerDiscovery: PeerDiscovery;
  stop(): Promise<void>;
};

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  mesh = await makeMesh("mesh");
  running = [];
  for (const name of names) running.push(await run(name));
});

afterEach(async () => {
  vi.useRealTimers();
  for (const daemon of running) await daemon.stop();
});

/** A daemon without a leader. It knows the other ones only by addresses that they no longer have. */
async function run(name: string): Promise<Running> {
  const identity = await mesh.issue("daemon", name);
  const members = names.map(
    (each, index) =>
      ({ name: each, number: index + 1, address: `127.0.0.1:${index + 1}`, raftRole: "voter" }) as const,
  );
  const directory = new Directory("mesh", members);
  const mutual = new grpc.Server(SERVER_OPTIONS);
  // The port is known only once the listener runs.
  let peerDiscovery: PeerDiscovery | null = null;
  mutual.addService(loadMesh().Acquaintance.service, {
    Meet: (...call: Parameters<PeerDiscovery["handlers"]["Meet"]>) => peerDiscovery?.handlers.Meet(...call),
  });
  const joining = new grpc.Server(SERVER_OPTIONS);
  const limits = { drainMs: 0 };
  const onRefused = (): void => undefined;
  const listener = createListener({
    host: "127.0.0.1",
    port: 0,
    identity,
    mutual,
    joining,
    limits,
    onRefused,
  });
  await listener.start();
  const address = `127.0.0.1:${listener.port}`;
  peerDiscovery = new PeerDiscovery({
    self: name,
    address,
    directory,
    openChannel: (there) => openChannel({ address: there, peerName: null, identity }),
    hasLeader: () => false,
    log: () => undefined,
  });
  const made = peerDiscovery;
  const stop = async (): Promise<void> => {
    made.stop();
    await listener.stop();
    mutual.forceShutdown();
    joining.forceShutdown();
  };
  return { name, address, directory, peerDiscovery: made, stop };
}

/** What a user does with `gpumesh mesh find`. */
async function tell(daemon: Running, others: string[]): Promise<void> {
  const identity = await mesh.issue("client", "user");
  const channel = openChannel({ address: daemon.address, peerName: null, identity });
  const client = new (loadMesh().Acquaintance)(daemon.address, unusedCredentials, {
    channelOverride: channel,
  });
  await new Promise<void>((resolve, reject) => {
    client.meet({ address: "", others }, (error) => (error === null ? resolve() : reject(error)));
  });
  channel.close();
}

function knownBy({ directory, name }: Running): readonly string[] {
  return directory
    .members()
    .flatMap((member) => (member.name === name ? [] : `${member.name} ${member.address}`));
}

const trueOthers = ({ name }: Running): readonly string[] =>
  running.flatMap((other) => (other.name === name ? [] : `${other.name} ${other.address}`));

it("lets daemons find each other that all have new addresses, once a user has named these", async () => {
  const addresses = running.map(({ address }) => address);
  for (const daemon of running) await tell(daemon, addresses);
  await expect.poll(() => running.map(knownBy)).toEqual(running.map(trueOthers));
});

it("takes nobody for the daemon that had an address before", async () => {
  const [one, two, three] = running;
  if (one === undefined || two === undefined || three === undefined) throw new Error("three were started");
  // The machines have changed their addresses among themselves: where `two` was, `three` is now, and the reverse.
  const members = one.directory.members();
  const swapped = { one: one.address, two: three.address, three: two.address };
  one.directory.replace(members.map((it) => ({ ...it, address: swapped[it.name as keyof typeof swapped] })));
  one.peerDiscovery.start();
  vi.advanceTimersByTime(10_000);
  await expect.poll(() => knownBy(one)).toEqual(trueOthers(one));
});
