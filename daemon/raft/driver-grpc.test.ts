import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { RaftDriver } from "./driver.ts";
import { AppliedList, FAST_TIMING, KEEP_LITTLE } from "./testing/driver.fixture.ts";
import { GrpcTransport } from "./transport/grpc-transport.ts";
import { NO_TIMEOUTS, openTestChannel, serveRaft } from "./testing/grpc.fixture.ts";
import { TestClock } from "./testing/test-clock.ts";
import type { RaftPeer } from "./transport/transport.ts";

const MEMBERS = [1, 2, 3];

let closers: (() => Promise<void> | void)[] = [];

afterEach(async () => {
  for (const close of closers.toReversed()) await close();
  closers = [];
});

it("three members agree over gRPC, also after the leader has stopped and returns far behind", async () => {
  const folder = await mkdtemp(join(tmpdir(), "gpumesh-grpc-"));
  closers.push(() => rm(folder, { recursive: true }));
  const clock = new TestClock();
  closers.push(() => clock.stop());
  const peers = new Map<number, RaftPeer>();
  const transports = new Map<number, GrpcTransport>();
  for (const id of MEMBERS) {
    const { port, server } = await serveRaft(0, {
      isMember: (member) => MEMBERS.includes(member),
      gate: () => transports.get(id)?.gate ?? null,
      receive: (message) => transports.get(id)?.deliver(message),
      receiveSnapshot: (transfer) => transports.get(id)!.deliverSnapshot(transfer),
    });
    closers.push(() => server.forceShutdown());
    peers.set(id, { name: `member-${id}`, address: `127.0.0.1:${port}` });
  }
  const applied = new Map<number, string[]>();
  const drivers = new Map<number, RaftDriver>();
  const start = async (id: number): Promise<void> => {
    const transport = new GrpcTransport({
      openChannel: (peer) => openTestChannel(peer, id),
      limits: NO_TIMEOUTS,
    });
    transports.set(id, transport);
    applied.set(id, []);
    transport.setPeers(new Map([...peers].filter(([member]) => member !== id)));
    const driver = await RaftDriver.start({
      id,
      meshId: "mesh",
      folder: join(folder, String(id)),
      transport,
      machine: new AppliedList(applied.get(id)!),
      bootstrap: { voters: MEMBERS },
      onFatal: (error) => {
        throw error;
      },
      timing: FAST_TIMING,
      environment: clock,
      openLog: clock.openLog,
      compaction: KEEP_LITTLE,
    });
    drivers.set(id, driver);
    closers.push(() => driver.stop());
  };
  for (const id of MEMBERS) await start(id);
  // The clock does not see what is on a socket. So it stands still from the moment at which all follow one leader.
  const withLeader = async <T>(work: (leader: RaftDriver) => Promise<T>): Promise<T> => {
    const result = Promise.withResolvers<T>();
    const stopLooking = clock.every(FAST_TIMING.tickMs, () => {
      const leader = [...drivers.values()].find((driver) => driver.leadsWithAppliedNoop());
      if (leader === undefined) return;
      const { id, term, applied: index } = leader.status();
      const statuses = [...drivers.values()].map((driver) => driver.status());
      if (statuses.some((one) => one.leader !== id || one.term !== term || one.applied < index)) return;
      stopLooking();
      result.resolve(clock.holdDuring(work(leader)));
    });
    return result.promise;
  };
  const wanted = Array.from({ length: 500 }, (_, nth) => `p${nth}`);
  const first = await withLeader(async (leader) => {
    await Promise.all(wanted.map((text) => leader.propose(Buffer.from(text))));
    await leader.stop();
    return leader.status().id;
  });
  drivers.delete(first);
  const later = Array.from({ length: 100 }, (_, nth) => `later ${nth}`);
  await withLeader(async (leader) => {
    for (const text of later) await leader.propose(Buffer.from(text));
    await start(first);
    await leader.propose(Buffer.from("end"));
  });
  await vi.waitFor(() => {
    for (const id of drivers.keys()) expect(texts(applied.get(id)!)).toEqual([...wanted, ...later, "end"]);
  });
});

function texts(applied: readonly string[]): string[] {
  return applied.map((line) => line.slice(line.indexOf(":") + 1));
}
