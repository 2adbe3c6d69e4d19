import { beforeEach, describe, expect, it, vi } from "vitest";
import { nodeId, type Session } from "../../model/ids.ts";
import { testFacts, type TestMachine } from "../../state/testing/cluster.fixture.ts";
import type { MemoryStore } from "../state-store/testing/memory-store.ts";
import { StoreError } from "../state-store/store.ts";
import { NOW, propose, storeOfMesh } from "./leader.fixture.ts";
import { Registrations } from "./registrations.ts";
import { Boots } from "./boots.ts";

const node = nodeId("n1");
const facts = (machine: TestMachine = {}): string => JSON.stringify(testFacts(node, { ...machine }));

const boots = new Boots({ heardAtMs: () => -Infinity, silentMs: () => 0 }, () => false);
let store: MemoryStore;
let registrations: Registrations;
let session: Session;

beforeEach(async () => {
  store = await storeOfMesh(node);
  session = await new Registrations(store, () => NOW, boots).open(node, facts());
  registrations = new Registrations(store, () => NOW, boots);
});

describe("a node that calls the next leader", () => {
  it("keeps its session without an entry in the log", async () => {
    const { version } = store.view();
    expect(await registrations.open(node, facts())).toBe(session);
    expect(store.view().version).toBe(version);
  });

  it("is not welcomed by a leader that no majority confirms", async () => {
    vi.spyOn(store, "readBarrier").mockRejectedValue(new StoreError("unavailable", "no majority"));
    await expect(registrations.open(node, facts())).rejects.toThrow("no majority");
  });

  it("has its new facts committed", async () => {
    await registrations.open(node, facts({ gpus: 4 }));
    expect(store.view().nodes.get(node)?.facts?.inventory.gpus).toHaveLength(4);
  });

  it("is no longer silent", async () => {
    await propose(store, { kind: "noteSilence", at: NOW, node, session, reason: "not heard" });
    await registrations.open(node, facts());
    expect(store.view().nodes.get(node)?.state).toMatchObject({ kind: "ready", silence: null });
  });

  it("gets a new session, and never the one that is just being given up", async () => {
    const expiry = propose(store, { kind: "expireNode", at: NOW, node, session, reason: "silent" });
    await expect(registrations.open(node, facts())).rejects.toThrow("has just changed");
    await expiry;
    expect(await registrations.open(node, facts())).toBeGreaterThan(session);
  });

  it("ends with its newest facts, while others are still on their way into the log", async () => {
    await Promise.all([registrations.change(node, facts({ gpus: 4 })), registrations.open(node, facts())]);
    expect(store.view().nodes.get(node)?.facts?.inventory.gpus).toHaveLength(8);
  });
});
