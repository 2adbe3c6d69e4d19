import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { FAST_TIMING, KEEP_LITTLE, proposeSurely, TestGroup } from "./testing/driver.fixture.ts";
import { systemEnvironment } from "./environment.ts";
import type { LevelLog } from "./log/level-log.ts";
import type { LogIdentity } from "./log/log-identity.ts";
import type { LogBatch, LogSnapshot, RaftLog, RecoveredLog, StagedRecords } from "./log/raft-log.ts";

/** A real log on a disk that a test can make hang. */
class HangingLog implements RaftLog {
  readonly recovered: RecoveredLog;
  readonly identity: LogIdentity;
  readonly #log: LevelLog;
  #release: (() => void) | null = null;
  #hanging: Promise<void> = Promise.resolve();
  waiting = 0;

  constructor(log: LevelLog) {
    this.#log = log;
    this.recovered = log.recovered;
    this.identity = log.identity;
  }

  get syncedBatch(): number {
    return this.#log.syncedBatch;
  }

  get lastIndex(): number {
    return this.#log.lastIndex;
  }

  hang(): void {
    this.#hanging = new Promise((resolve) => (this.#release = resolve));
  }

  release(): void {
    this.#release?.();
  }

  async append(batch: LogBatch): Promise<void> {
    this.waiting++;
    await this.#hanging;
    this.waiting--;
    await this.#log.append(batch);
  }

  stage(): StagedRecords {
    return this.#log.stage();
  }

  waitNoLonger(): void {
    this.#log.waitNoLonger();
  }

  record(key: string): Promise<Uint8Array | null> {
    return this.#log.record(key);
  }

  openSnapshot(): Promise<LogSnapshot> {
    return this.#log.openSnapshot();
  }

  async close(): Promise<void> {
    this.release();
    await this.#log.close();
  }
}

let group: TestGroup;

beforeEach(() => {
  group = new TestGroup();
});

afterEach(() => group.close());

const bytes = (text: string): Uint8Array => Buffer.from(text);

describe("a disk that hangs", () => {
  it("makes its member lose the lead, and no entry is lost", async () => {
    const logs = new Map<number, HangingLog>();
    for (const id of [1, 2, 3]) {
      await group.start(id, [1, 2, 3], {
        openLog: async (folder, options) => {
          const log = new HangingLog(await group.clock.openLog(folder, options));
          logs.set(id, log);
          return log;
        },
      });
    }
    await proposeSurely(group, "before");
    const old = await group.leader();
    const others = [1, 2, 3].filter((id) => id !== old.id);
    logs.get(old.id)!.hang();
    // The member receives messages, but its own writes do not finish, while proposals keep it busy.
    const lost = old.driver.propose(bytes("lost or kept")).catch((error: unknown) => error);
    const next = await group.leader(others);
    expect(next.driver.status().term).toBeGreaterThan(old.driver.status().term - 1);
    await next.driver.propose(bytes("while it hangs"));
    await expect(old.driver.propose(bytes("refused"))).rejects.toMatchObject({ name: "DriverError" });
    logs.get(old.id)!.release();
    await lost;
    await proposeSurely(group, "after");
    await group.converge();
    const [first, ...rest] = group.members;
    for (const { applied } of rest) expect(applied).toEqual(first!.applied);
    expect(first!.applied.join()).toMatch(/before.*while it hangs.*after/);
  });

  it("acknowledges nothing before it is synced", async () => {
    let log: HangingLog | null = null;
    const firstVoter = await group.start(1, [1], {
      openLog: async (folder, options) => (log = new HangingLog(await group.clock.openLog(folder, options))),
    });
    await group.leader();
    log!.hang();
    let acknowledged = false;
    const proposal = firstVoter.driver.propose(bytes("a")).then(() => (acknowledged = true));
    await vi.waitFor(() => expect(log!.waiting).toBe(1));
    const refusals: unknown[] = [];
    await vi.waitFor(() => {
      firstVoter.driver.propose(bytes("b")).catch((error: unknown) => refusals.push(error));
      expect(refusals[0]).toMatchObject({ code: "dropped" });
    });
    expect(acknowledged).toBe(false);
    expect(firstVoter.applied).toEqual([]);
    log!.release();
    await proposal;
    expect(firstVoter.applied[0]).toBe("3:a");
  });
});

it("a snapshot that could not be sent while the disk hung is sent afterwards", async () => {
  let log: HangingLog | null = null;
  const firstVoter = await group.start(1, [1], {
    openLog: async (folder, options) => (log = new HangingLog(await group.clock.openLog(folder, options))),
    compaction: KEEP_LITTLE,
  });
  await group.leader();
  for (let nth = 0; nth < 60; nth++) await firstVoter.driver.propose(bytes(`p${nth}`));
  // The answer that tells the leader that the learner's log is empty arrives while the leader's disk hangs.
  let lateMs = 600;
  let held = 0;
  group.network.setRule(({ type, from }) => {
    if (type !== "MsgAppResp" || from !== 2) return { delayMs: 0 };
    held++;
    return { delayMs: lateMs };
  });
  await group.start(2);
  await firstVoter.driver.proposeConfChange({
    transition: "ConfChangeTransitionAuto",
    changes: [{ type: "ConfChangeAddLearnerNode", nodeId: 2 }],
  });
  await vi.waitFor(() => expect(held).toBeGreaterThan(0));
  log!.hang();
  const last = firstVoter.driver.propose(bytes("last"));
  // By then the delayed answers have arrived, and the member knows that its disk hangs.
  await group.clock.sleep(2 * lateMs);
  lateMs = 0;
  log!.release();
  await last;
  await group.converge();
});

describe("a disk that fails", () => {
  it("ends the member, and proposals in flight have an unknown outcome", async () => {
    let log: LevelLog | null = null;
    const firstVoter = await group.start(1, [1], {
      openLog: async (folder, options) => (log = await group.clock.openLog(folder, options)),
    });
    await group.leader();
    // The write of the next entry fails, as after an EIO. Writes without entries may still be under way.
    const append = log!.append.bind(log);
    log!.append = async (batch) => {
      if (batch.entries.length > 0) await log!.close();
      return append(batch);
    };
    await expect(firstVoter.driver.propose(bytes("a"))).rejects.toMatchObject({ code: "unknown-outcome" });
    expect(firstVoter.fatal).toHaveLength(1);
    expect(firstVoter.fatal[0]).toMatchObject({ code: "storage" });
    expect(firstVoter.applied).toEqual([]);
    await expect(firstVoter.driver.propose(bytes("b"))).rejects.toMatchObject({ code: "dropped" });
  });
});

describe("a process that stalls", () => {
  it("does not mistake its own stall for a silent leader", async () => {
    // The real timers are under test here. Only the disk takes no time.
    const every = (intervalMs: number, action: () => void) =>
      systemEnvironment.every(intervalMs, () => {
        if (!group.clock.isHeld) action();
      });
    await group.startAll([1, 2, 3], { environment: { ...systemEnvironment, every } });
    await proposeSurely(group, "a");
    const { id } = await group.leader();
    await group.converge();
    const before = group.member(id).driver.status();
    const campaigns: string[] = [];
    group.network.setRule((message) => {
      if (message.type === "MsgPreVote") campaigns.push(`${message.from} at ${message.term}`);
      return { delayMs: 0 };
    });
    // Longer than every election timeout: all timers are late, and no message has been read.
    for (let stall = 0; stall < 5; stall++) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30 * FAST_TIMING.tickMs);
      await new Promise((resolve) => setTimeout(resolve, 3 * FAST_TIMING.tickMs));
    }
    expect(campaigns).toEqual([]);
    expect(group.member(id).driver.status()).toMatchObject({ role: "leader", term: before.term });
  });
});
