import { beforeEach, describe, expect, it, vi } from "vitest";
import { freezeTime } from "../../../runtime/frozen-time.fixture.ts";
import { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { heldUntil, LeaderWait } from "./leader-wait.ts";

const SELF = 2;
let store: MemoryStore;

beforeEach(() => {
  store = new MemoryStore();
});

/** Whether a call that comes now is held, for up to `holdMs`. */
function hold(options: { readonly refused?: MemoryStore; readonly holdMs?: number } = {}): () => boolean {
  let held = true;
  const refused = options.refused?.leadership() ?? null;
  const wait = new LeaderWait(
    () => store,
    () => SELF,
  );
  void wait.settled(refused, performance.now() + (options.holdMs ?? 60_000)).then(() => (held = false));
  return () => held;
}

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe("LeaderWait", () => {
  it("holds no call if this daemon leads, another one does, or this daemon has no replica", async () => {
    const where = [hold()];
    store.setLeader(3);
    where.push(hold());
    const none = new LeaderWait(
      () => null,
      () => SELF,
    );
    await none.settled(null, performance.now() + 60_000);
    await nextTurn();
    expect(where.map((held) => held())).toEqual([false, false]);
  });

  it("holds calls while there is no leader, and while this daemon is elected but cannot answer yet", async () => {
    store.setLeader(null);
    const held = hold();
    await nextTurn();
    expect(held()).toBe(true);
    store.setLeader(SELF);
    await nextTurn();
    expect(held()).toBe(true);
    store.setLeader(3);
    await nextTurn();
    expect(held()).toBe(false);
  });

  it("holds a call that the leader refused until there is another leader or a newer term", async () => {
    store.setLeader(3);
    const refused = hold({ refused: store });
    await nextTurn();
    expect(refused()).toBe(true);
    store.setLeader(3);
    await nextTurn();
    expect(refused()).toBe(false);
  });

  it("holds no call beyond its deadline", async () => {
    store.setLeader(null);
    const held = hold({ holdMs: 20 });
    await vi.waitFor(() => expect(held()).toBe(false));
  });
});

describe("how long a call is held", () => {
  const holdMs = (deadline: Date | number): number =>
    heldUntil({ getDeadline: () => deadline }) - performance.now();

  it("is half of the time that the caller waits, and at most two seconds", () => {
    using _ = freezeTime();
    for (const deadline of [Date.now() + 1_000, new Date(Date.now() + 1_000)]) {
      expect(holdMs(deadline)).toBeGreaterThan(400);
      expect(holdMs(deadline)).toBeLessThanOrEqual(501);
    }
    for (const deadline of [Date.now() + 60_000, Infinity]) {
      expect(holdMs(deadline)).toBeGreaterThan(1_900);
      expect(holdMs(deadline)).toBeLessThanOrEqual(2_000);
    }
    expect(holdMs(Date.now() - 5_000)).toBeLessThan(0);
  });
});
