import { afterEach, describe, expect, it, vi } from "vitest";
import { FORMAT } from "../../model/format.ts";
import type { AddJoinToken, InitialiseMesh } from "../../model/command.ts";
import { nodeId } from "../../model/ids.ts";
import { MemoryStore } from "../state-store/testing/memory-store.ts";
import { startBootstrap } from "./bootstrap.ts";
import { NOW, propose } from "./leader.fixture.ts";

const initialise: InitialiseMesh = {
  kind: "initialiseMesh",
  at: NOW,
  meshId: "mesh",
  authority: { certificatePem: "certificate", privateKeyPem: "key" },
  founder: nodeId("n1"),
  format: FORMAT,
};
const token: AddJoinToken = {
  kind: "addJoinToken",
  at: NOW,
  id: "first",
  secretHash: "hash",
  expiresAt: NOW + 1,
};

let stop: () => void = () => {};

function found(store: MemoryStore): void {
  vi.useFakeTimers();
  stop = startBootstrap({ store, commands: [initialise, token], log: () => {} });
}

afterEach(() => {
  stop();
  vi.useRealTimers();
});

describe("bootstrap", () => {
  it("creates the mesh and its first token", async () => {
    const store = new MemoryStore();
    found(store);
    await vi.advanceTimersByTimeAsync(100);
    expect(store.view().mesh?.id).toBe("mesh");
    expect([...store.view().tokens.keys()]).toEqual(["first"]);
  });

  it("continues with the second command after an interruption", async () => {
    const store = new MemoryStore();
    await propose(store, initialise);
    // Another token, made in the meantime, does not replace the one that init printed.
    await propose(store, { ...token, id: "another" });
    const proposed = vi.spyOn(store, "propose");
    found(store);
    await vi.advanceTimersByTimeAsync(100);
    expect(proposed.mock.calls.map(([command]) => command.kind)).toEqual(["addJoinToken"]);
    expect([...store.view().tokens.keys()]).toEqual(["another", "first"]);
  });

  it("proposes nothing when both commands are committed", async () => {
    const store = new MemoryStore();
    await propose(store, initialise);
    await propose(store, token);
    const proposed = vi.spyOn(store, "propose");
    found(store);
    await vi.advanceTimersByTimeAsync(2_000);
    expect(proposed).not.toHaveBeenCalled();
  });

  it("tries again while its store takes no commands, until it is stopped", async () => {
    const store = new MemoryStore();
    store.setLeader(null);
    found(store);
    await vi.advanceTimersByTimeAsync(2_000);
    expect(store.view().mesh).toBeNull();
    store.setLeader(1);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(store.view().tokens.size).toBe(1);
  });
});
