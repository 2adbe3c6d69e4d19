import * as fc from "fast-check";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { nodeId } from "../../model/ids.ts";
import type { NodeId, Session } from "../../model/ids.ts";
import type { MemoryStore } from "../state-store/testing/memory-store.ts";
import { StoreError } from "../state-store/store.ts";
import { NOW, propose, register, storeOfMesh } from "./leader.fixture.ts";
import { Leases } from "./leases.ts";
import type { Answers } from "./inquiry.ts";
import { KILL_MS, LEASE_MS, SILENCE_MS } from "./timing.ts";

const n1 = nodeId("n1");
const n2 = nodeId("n2");
/** A node from which nothing is heard is lost after this time at the earliest. */
const EXPIRY_MS = SILENCE_MS + KILL_MS;
/** An expiry is noticed at a tick, and needs a confirmed round and a command. All of this takes less than this time. */
const SLACK_MS = 1_000;

let store: MemoryStore;
let leases: Leases;
let lines: string[];
/**
 * For how long each witness says that it has answered no ping, the same for every node. A witness that is missing here
 * does not answer.
 */
let silentMs: Record<string, number>;
let inquiries: (readonly string[])[];

async function inquire(witnesses: readonly NodeId[], nodes: readonly NodeId[]): Promise<Answers> {
  inquiries.push(witnesses);
  const answering = witnesses.filter((witness) => witness in silentMs);
  const said = (witness: NodeId): Answers extends ReadonlyMap<NodeId, infer Said> ? Said : never =>
    new Map(nodes.map((node) => [node, silentMs[witness] ?? 0]));
  return new Map(answering.map((witness) => [witness, said(witness)]));
}

function lead(): void {
  leases = new Leases({ store, inquire, now: () => NOW, log: (line) => lines.push(line) });
  leases.start();
}

function sessionOf(node = n1): Session {
  const record = store.view().nodes.get(node);
  if (record === undefined) throw new Error(`no node ${node}`);
  return record.session;
}

function stateOf(node = n1): string | undefined {
  return store.view().nodes.get(node)?.state.kind;
}

/** Holds back the answers of the store until the test releases them. */
function heldBarriers(): { readonly answer: () => void; readonly asked: () => number } {
  const waiting: (() => void)[] = [];
  vi.spyOn(store, "readBarrier").mockImplementation(() => new Promise((resolve) => waiting.push(resolve)));
  return { answer: () => waiting.shift()?.(), asked: () => waiting.length };
}

beforeEach(async () => {
  store = await storeOfMesh("n1", "n2");
  lines = [];
  silentMs = {};
  inquiries = [];
  await register(store, "n1");
  await register(store, "n2");
  vi.useFakeTimers();
});

afterEach(() => {
  leases.stop();
  vi.useRealTimers();
});

describe("a session", () => {
  it("without a renewal expires EXPIRY_MS after the election", async () => {
    lead();
    await vi.advanceTimersByTimeAsync(EXPIRY_MS);
    expect(stateOf()).toBe("ready");
    await vi.advanceTimersByTimeAsync(SLACK_MS);
    expect(stateOf()).toBe("lost");
    expect(store.view().nodes.get(n1)?.state).toMatchObject({
      reason: "no heartbeat since 2023-11-14T22:13:11Z",
    });
    expect(stateOf(n2)).toBe("lost");
  });

  it("does not expire before its node has registered", async () => {
    vi.useRealTimers();
    store = await storeOfMesh("n1");
    vi.useFakeTimers();
    lead();
    await vi.advanceTimersByTimeAsync(EXPIRY_MS + SLACK_MS);
    expect(stateOf()).toBe("joining");
  });

  it("expires soon after EXPIRY_MS without a renewal, and never earlier", async () => {
    vi.useRealTimers();
    const gaps = fc.array(fc.integer({ min: 0, max: Math.floor(EXPIRY_MS) }), { maxLength: 6 });
    await fc.assert(
      fc.property(gaps, async (waits) => {
        store = await storeOfMesh("n1");
        await register(store, "n1");
        vi.useFakeTimers();
        lead();
        for (const wait of waits) {
          await vi.advanceTimersByTimeAsync(wait);
          leases.renewed(n1, sessionOf(), 0, () => {});
        }
        await vi.advanceTimersByTimeAsync(EXPIRY_MS - 1);
        const before = stateOf();
        await vi.advanceTimersByTimeAsync(SLACK_MS);
        const after = stateOf();
        leases.stop();
        vi.useRealTimers();
        expect([before, after]).toEqual(["ready", "lost"]);
      }),
      { numRuns: 25 },
    );
  });

  it("does not age while the leader is stalled", async () => {
    lead();
    await vi.advanceTimersByTimeAsync(1_000);
    // The clock advances but no timer fires, as if the process had been stopped. Then one tick comes late.
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 60_000);
    await vi.advanceTimersByTimeAsync(2_000);
    expect(stateOf()).toBe("ready");
    await vi.advanceTimersByTimeAsync(EXPIRY_MS);
    expect(stateOf()).toBe("lost");
    clock.mockRestore();
  });

  it("does not age faster than the clock, however many ticks come", async () => {
    lead();
    const started = performance.now();
    const clock = vi.spyOn(performance, "now").mockImplementation(() => started);
    await vi.advanceTimersByTimeAsync(10 * EXPIRY_MS);
    expect(stateOf()).toBe("ready");
    clock.mockRestore();
  });

  it("does not live longer through renewals of an older session of its node", async () => {
    lead();
    const old = sessionOf();
    await Promise.all([register(store, "n1", { bootId: "boot-2" }), vi.advanceTimersByTimeAsync(10)]);
    for (let waited = 0; waited < EXPIRY_MS + SLACK_MS; waited += 1_000) {
      leases.renewed(n1, old, 0, () => {});
      leases.renewed(n2, sessionOf(n2), 0, () => {});
      await vi.advanceTimersByTimeAsync(1_000);
    }
    expect(sessionOf()).not.toBe(old);
    expect(stateOf()).toBe("lost");
    expect(stateOf(n2)).toBe("ready");
  });
});

describe("an expiry", () => {
  it("is not proposed by a leader that was deposed during the confirmation, even if it leads again", async () => {
    lead();
    const barriers = heldBarriers();
    await vi.advanceTimersByTimeAsync(EXPIRY_MS + SLACK_MS);
    expect(barriers.asked()).toBe(2);
    // Another daemon leads for a while and accepts the node's renewals. Then this daemon leads again, in a new term.
    store.setLeader(2);
    leases.stop();
    store.setLeader(1);
    barriers.answer();
    barriers.answer();
    await vi.advanceTimersByTimeAsync(100);
    expect(stateOf()).toBe("ready");
  });

  it("is not proposed without a confirmed round, and is tried again", async () => {
    lead();
    const barrier = vi
      .spyOn(store, "readBarrier")
      .mockRejectedValue(new StoreError("unavailable", "no quorum"));
    await vi.advanceTimersByTimeAsync(EXPIRY_MS + SLACK_MS);
    expect(barrier).toHaveBeenCalled();
    expect(stateOf()).toBe("ready");
    barrier.mockRestore();
    await vi.advanceTimersByTimeAsync(SLACK_MS);
    expect(stateOf()).toBe("lost");
  });

  it("makes its leader ignore the session's renewals, even before it is confirmed", async () => {
    lead();
    const barriers = heldBarriers();
    await vi.advanceTimersByTimeAsync(EXPIRY_MS + SLACK_MS);
    const acknowledge = vi.fn<() => void>();
    leases.renewed(n1, sessionOf(), 0, acknowledge);
    while (barriers.asked() > 0) barriers.answer();
    await vi.advanceTimersByTimeAsync(100);
    expect(acknowledge).not.toHaveBeenCalled();
    expect(stateOf()).toBe("lost");
  });

  it("makes its leader ignore renewals as long as it may still be committed", async () => {
    lead();
    const session = sessionOf();
    const propose = vi.spyOn(store, "propose");
    propose.mockRejectedValue(new StoreError("unknown-outcome", "no answer"));
    await vi.advanceTimersByTimeAsync(EXPIRY_MS + SLACK_MS);
    const acknowledge = vi.fn<() => void>();
    leases.renewed(n1, session, 0, acknowledge);
    await vi.advanceTimersByTimeAsync(100);
    expect(acknowledge).not.toHaveBeenCalled();

    leases.stop();
    propose.mockRejectedValue(new StoreError("unavailable", "nothing was done"));
    lead();
    await vi.advanceTimersByTimeAsync(EXPIRY_MS + SLACK_MS);
    leases.renewed(n1, session, 0, acknowledge);
    await vi.advanceTimersByTimeAsync(100);
    expect(acknowledge).toHaveBeenCalledOnce();
    propose.mockRestore();
  });
});

describe("a renewal", () => {
  it("is acknowledged only after a round that began after it arrived", async () => {
    lead();
    const barriers = heldBarriers();
    const order: string[] = [];
    leases.renewed(n1, sessionOf(), 0, () => order.push("first"));
    leases.renewed(n2, sessionOf(n2), 0, () => order.push("second"));
    await vi.advanceTimersByTimeAsync(10);
    // The round in progress began before the second renewal arrived, so it confirms only the first.
    expect(barriers.asked()).toBe(1);
    barriers.answer();
    await vi.advanceTimersByTimeAsync(10);
    expect(order).toEqual(["first"]);
    expect(barriers.asked()).toBe(1);
    barriers.answer();
    await vi.advanceTimersByTimeAsync(10);
    expect(order).toEqual(["first", "second"]);
  });

  it("is not acknowledged when the round fails, but the next one is", async () => {
    lead();
    const barrier = vi
      .spyOn(store, "readBarrier")
      .mockRejectedValueOnce(new StoreError("unavailable", "none"));
    const [first, second] = [vi.fn<() => void>(), vi.fn<() => void>()];
    leases.renewed(n1, sessionOf(), 0, first);
    await vi.advanceTimersByTimeAsync(10);
    leases.renewed(n1, sessionOf(), 0, second);
    await vi.advanceTimersByTimeAsync(10);
    expect(first).not.toHaveBeenCalled();
    expect(second).toHaveBeenCalledOnce();
    barrier.mockRestore();
  });

  it("is not acknowledged after the end of the leadership, even if the round is confirmed", async () => {
    lead();
    const barriers = heldBarriers();
    const acknowledge = vi.fn<() => void>();
    leases.renewed(n1, sessionOf(), 0, acknowledge);
    leases.stop();
    barriers.answer();
    leases.renewed(n1, sessionOf(), 0, acknowledge);
    await vi.advanceTimersByTimeAsync(100);
    expect(acknowledge).not.toHaveBeenCalled();
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe("a node that the leader does not hear", () => {
  const witnesses = ["n1", "n2", "n3", "n4", "n5"];
  const LONG_MS = 10_000;

  /** Lets time pass while all nodes except n1 renew, so that only n1 can expire. */
  async function pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 500) {
      for (const name of witnesses.slice(1))
        leases.renewed(nodeId(name), sessionOf(nodeId(name)), 1, () => {});
      await vi.advanceTimersByTimeAsync(500);
    }
  }

  function silence(): string | null {
    const state = store.view().nodes.get(n1)?.state;
    return state?.kind === "ready" ? (state.silence?.reason ?? null) : null;
  }

  beforeEach(async () => {
    vi.useRealTimers();
    store = await storeOfMesh(...witnesses);
    for (const name of witnesses) await register(store, name);
    await changeWitnesses(1, witnesses);
    await retireWitnesses(1);
    vi.useFakeTimers();
    lead();
  });

  async function changeWitnesses(generation: number, members: readonly string[]): Promise<void> {
    await propose(store, { kind: "changeWitnesses", at: NOW, generation, members: members.map(nodeId) });
  }

  async function retireWitnesses(generation: number): Promise<void> {
    const reliedOnBy = [...store.view().nodes.values()].map(({ session }) => session);
    await propose(store, { kind: "retireWitnesses", at: NOW, generation, reliedOnBy });
  }

  it("is lost when half of the witnesses have answered none of its pings for a lease", async () => {
    silentMs = { n2: LONG_MS, n3: LONG_MS, n4: LONG_MS, n5: 100 };
    await pass(EXPIRY_MS + SLACK_MS);
    expect(stateOf()).toBe("lost");
  });

  it("keeps its jobs but takes no new ones while more than half of the witnesses have answered it", async () => {
    silentMs = { n2: LONG_MS, n3: LONG_MS, n4: 100, n5: 5_900 };
    await pass(5 * EXPIRY_MS);
    expect(stateOf()).toBe("ready");
    expect(silence()).toContain("its jobs keep running");
    leases.renewed(n1, sessionOf(), 1, () => {});
    await pass(1_000);
    expect(silence()).toBeNull();
    expect(lines).toContain("node n1 sends heartbeats again");
  });

  it("is not lost if half of the witnesses have missed it, but never at the same instant", async () => {
    for (const missing of [
      { n2: LONG_MS, n3: LONG_MS },
      { n4: LONG_MS, n5: LONG_MS },
    ]) {
      silentMs = { n2: 100, n3: 100, n4: 100, n5: 100, ...missing };
      await pass(2 * EXPIRY_MS);
    }
    expect(stateOf()).toBe("ready");
  });

  it("is not declared lost on its own testimony, because a witness does not ping itself", async () => {
    silentMs = { n1: LONG_MS, n2: LONG_MS, n3: LONG_MS, n4: 100, n5: 100 };
    await pass(5 * EXPIRY_MS);
    expect(stateOf()).toBe("ready");
  });

  it("stays while too few witnesses answer the leader, and the reason names the next step", async () => {
    silentMs = { n2: LONG_MS, n3: LONG_MS };
    await pass(5 * EXPIRY_MS);
    expect(stateOf()).toBe("ready");
    expect(silence()).toBe(
      "no heartbeat, but not confirmed dead: 3 witnesses must confirm that it is down, but 2 did, and n4, n5 do not answer. " +
        "If its machine is off: gpumesh node confirm-dead n1",
    );
  });

  it("stays if it was the only witness, and the reason names the next step", async () => {
    const changes = async (): Promise<void> => {
      await changeWitnesses(2, ["n1"]);
      await retireWitnesses(2);
      await changeWitnesses(3, witnesses);
    };
    await Promise.all([changes(), vi.advanceTimersByTimeAsync(100)]);
    silentMs = { n2: LONG_MS, n3: LONG_MS, n4: LONG_MS, n5: LONG_MS };
    await pass(5 * EXPIRY_MS);
    expect(stateOf()).toBe("ready");
    expect(silence()).toBe(
      "no heartbeat, but not confirmed dead: it was the only witness, so no other node can confirm that it is down. " +
        "If its machine is off: gpumesh node confirm-dead n1",
    );
  });

  it("is lost only if half of the next set of witnesses agrees too, while there are two sets", async () => {
    await Promise.all([changeWitnesses(2, ["n5"]), vi.advanceTimersByTimeAsync(10)]);
    silentMs = { n2: LONG_MS, n3: LONG_MS, n4: LONG_MS, n5: 100 };
    await pass(2 * EXPIRY_MS);
    expect(stateOf()).toBe("ready");
    silentMs = { n2: LONG_MS, n3: LONG_MS, n4: 100, n5: LONG_MS };
    await pass(KILL_MS + SLACK_MS);
    expect(stateOf()).toBe("lost");
  });

  it("counts a dead witness as silent, one lease after its death", async () => {
    silentMs = { n2: LONG_MS, n3: LONG_MS };
    await pass(EXPIRY_MS + 2 * SLACK_MS);
    const requestId = "request-of-a-test";
    const dead = nodeId("n4");
    const note = {
      kind: "noteSilence",
      at: NOW,
      node: dead,
      session: sessionOf(dead),
      reason: "silent",
    } as const;
    await Promise.all([propose(store, note), vi.advanceTimersByTimeAsync(10)]);
    const confirm = { kind: "confirmDead", at: NOW, requestId, node: dead, by: "alice" } as const;
    await Promise.all([propose(store, confirm), vi.advanceTimersByTimeAsync(10)]);
    await pass(LEASE_MS);
    expect(stateOf()).toBe("ready");
    expect(inquiries.at(-1)).not.toContain("n4");
    await pass(KILL_MS + 2 * SLACK_MS);
    expect(stateOf()).toBe("lost");
  });
});

it("the expiry comes late enough for the shim to kill the ranks after the end of the lease", () => {
  expect(EXPIRY_MS).toBeGreaterThanOrEqual(LEASE_MS * 1.02 + 500 + 2_000);
});
