import { createServer, type AddressInfo } from "node:net";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { PeerServers } from "../../mesh/peer-server.fixture.ts";
import { ROUNDS_MAX } from "./find-network.ts";
import { Prober, type NodeProber, type ProbeCall } from "./prober.ts";
import { reachNodes, type Reached } from "./reach-nodes.ts";
import { openRemoteProbers, serveProbe } from "./remote-prober.ts";

const servers = new PeerServers();
/** Peers that only `n2` knows. */
const behind = new PeerServers();
const stopped = new AbortController();
let here: NodeProber;
let there: NodeProber;
let further: NodeProber;
beforeAll(async () => {
  await behind.start("n3", { Probe: (call) => serveProbe(behind.peers, call) });
  await servers.start("n2", { Probe: (call) => serveProbe(behind.peers, call) });
  here = await Prober.open();
});
// A node ends its prober after a while.
beforeEach(async () => {
  [there, further] = await open("n2", "n3");
  return () => there.close();
});
afterAll(() => {
  here.close();
  servers.stop();
  behind.stop();
});

async function open(...nodes: readonly string[]): Promise<[NodeProber, NodeProber]> {
  const [first, second = first] = await Promise.all(openRemoteProbers(servers.peers, nodes, stopped.signal));
  return [first!, second!];
}

function reached(gang: readonly string[], helpers: readonly string[] = [], rounds = 3): Promise<Reached> {
  return reachNodes({ peers: servers.peers, helpers, rounds }, gang, stopped.signal);
}

function callTo({ listener }: Pick<NodeProber, "listener">): ProbeCall {
  return { ...listener, from: "127.0.0.1", to: "127.0.0.1" };
}

describe("nodes that look for a network", () => {
  it("reach each other in both directions", async () => {
    expect(await here.call([callTo(there)])).toEqual([null]);
    expect(await there.call([callTo(here), callTo(there)])).toEqual([null, null]);
  });

  it("can be asked by one of them in place of the first one", async () => {
    const calls = [there, further, here].map(callTo);
    const answers = await Promise.all([further.call(calls), there.call(calls.slice(1))]);
    expect(answers).toEqual([
      [null, null, null],
      [null, null],
    ]);
    expect(further.listener.identity).not.toBe(there.listener.identity);
  });

  it("are reached directly, through the gang or through other members", async () => {
    expect(await reached(["n1", "n2", "n3"])).toMatchObject({ kind: "all", probers: [{}, {}] });
    expect(await reached(["n1", "n3"], ["n4", "n2"])).toMatchObject({ kind: "all", probers: [{}] });
  });

  it("are reached although a node is gone that should have asked them", async () => {
    const member = servers.directory.byName("n2")!;
    const names = Array.from({ length: 33 }, (_, index) => `m${index}`);
    const gone = { name: "gone", number: 99, address: "127.0.0.1:1", raftRole: "client" } as const;
    const members = names.map((name, index) => ({ ...member, name, number: 100 + index }));
    servers.directory.replace([member, gone, ...members]);
    const result = await reached(["n1", "gone", ...names], [], ROUNDS_MAX);
    const cut = result.kind === "some" ? result.cut : [];
    expect(new Set(cut.map(({ to }) => to))).toEqual(new Set([1]));
  });

  it("report which of them cannot be reached", async () => {
    expect(await reached(["n1", "n2", "n4"])).toEqual({
      kind: "some",
      cut: [
        { from: 0, to: 2 },
        { from: 1, to: 2 },
      ],
    });
    await expect(open("n2", "n4")).rejects.toThrow(/the address of n4 is not known/);
  });

  it("notice that another machine has a node's address", async () => {
    const { port } = there.listener;
    expect(await here.call([{ ...callTo(here), port }])).toEqual(["another machine has that address"]);
  });

  it("report why a call was not answered", async () => {
    const silent = createServer((socket) => socket.resume());
    await new Promise<void>((resolve) => silent.listen(0, "127.0.0.1", resolve));
    const { port } = silent.address() as AddressInfo;
    expect(await there.call([{ ...callTo(here), port }])).toEqual(["no answer"]);
    await new Promise((resolve) => silent.close(resolve));
    expect(await there.call([{ ...callTo(here), port }])).toEqual(["refused"]);
  });

  it("survive a call to an invalid address", async () => {
    const calls = [{ port: 70_000 }, { from: "n1" }].map((wrong) => ({ ...callTo(there), ...wrong }));
    for (const call of calls) await expect(here.call([call])).rejects.toThrow(/Port|IP/);
    // By now the second try of each call would have happened.
    expect(await here.call([{ ...callTo(there), to: "192.0.2.1" }])).not.toEqual([null]);
  });

  it("refuse new calls of a caller until its last ones are over", async () => {
    const [eager] = await open("n2");
    const calls = [{ ...callTo(here), to: "192.0.2.1" }];
    const both = Promise.all([eager.call(calls), eager.call(calls)]);
    await expect(both).rejects.toThrow("at most 32 at a time");
  });

  it("give up on a node that leaves", async () => {
    const [left] = await open("n2");
    const asked = left.call([{ ...callTo(here), to: "192.0.2.1" }]);
    stopped.abort();
    await expect(asked).rejects.toThrow("aborted");
  });
});
