// Needs: release
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { decodeChange, encodeChange, encodeSingleStep } from "../../daemon/raft/consensus/change-entry.ts";
import { EMPTY_BYTES } from "../../daemon/raft/consensus/entry.ts";
import { EMPTY_CONF_STATE } from "../../daemon/raft/consensus/membership.ts";
import { message } from "../../daemon/raft/consensus/message.ts";
import { SyncedEntries } from "../../daemon/raft/log/synced-entries.ts";
import { whyNot } from "../machine.ts";
import { Random } from "../sim/random.ts";
import { installOldCore } from "./old-core.ts";
import type { OldCore } from "./old-core.ts";
import { runRandomGroup } from "./random-group.ts";
import { randomChange, randomSettings } from "./random-inputs.ts";
import { tapSimulator } from "./simulator-tap.ts";
import { Difference, Twin } from "./twin.ts";

const GROUP_SEEDS = 150;
const SIMULATOR_SEEDS = 2;

const obstacle = whyNot("release");
if (obstacle !== undefined) console.warn(`The raft cores are not compared: ${obstacle}`);

describe.skipIf(obstacle !== undefined)("the raft core and that of release 0.5.0", () => {
  let folder: string;
  let old: OldCore;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "gpumesh-old-core-"));
    old = await installOldCore(folder);
  });

  afterAll(() => rmSync(folder, { recursive: true }));

  /** Member 1 of three voters, in term 1. */
  function follower(): Twin {
    const start = { index: 1, term: 1 };
    const applied = { ...start, confState: { ...EMPTY_CONF_STATE, voters: [1, 2, 3] } };
    const log = new SyncedEntries({
      start,
      entries: [],
      hardState: { term: 1, vote: 0, commit: 1 },
      applied,
    });
    return new Twin(old, { ...randomSettings(new Random("follower")), id: 1 }, log, 1);
  }

  it("agree in random groups", () => {
    for (let seed = 1; seed <= GROUP_SEEDS; seed++) {
      expect(() => runRandomGroup(old, seed), `seed ${seed}`).not.toThrow();
    }
  });

  it("agree in the replica simulator", async () => {
    const simulate = await tapSimulator(old, folder);
    for (let seed = 1; seed <= SIMULATOR_SEEDS; seed++) await expect(simulate(seed)).resolves.toBeUndefined();
  });

  it("write the same bytes for a change of membership, and read them alike", () => {
    const random = new Random("changes");
    for (let count = 0; count < 500; count++) {
      const change = randomChange(random, 9);
      const payload = encodeChange(change);
      expect(payload).toEqual(old.encodeConfChange({ ...change, kind: "v2" }));
      const singles = change.changes.map(encodeSingleStep);
      const oldSingles = change.changes.map((step) =>
        old.encodeConfChange({ ...step, kind: "v1", context: EMPTY_BYTES }),
      );
      expect(singles).toEqual(oldSingles);
      for (const written of [payload, ...singles]) {
        const read = old.asV2(old.decodeConfChange({ ...written, index: 1, term: 1 })!);
        expect({ ...decodeChange(written), kind: "v2" }).toEqual(read);
      }
    }
  });

  it("reject alike an offer that contradicts a snapshot which is not stored yet", () => {
    const twin = follower();
    const metadata = { index: 5, term: 2, confState: { ...EMPTY_CONF_STATE, voters: [1, 2, 3] } };
    const fromLeader = { from: 2, to: 1, term: 2 };
    twin.receive(message({ ...fromLeader, type: "MsgSnap", snapshot: { data: EMPTY_BYTES, metadata } }));
    twin.receive(message({ ...fromLeader, type: "MsgApp", index: 5, logTerm: 1 }));
    expect(() => twin.takeEffects()).not.toThrow();
  });

  it("are seen to differ when only one gets an input", () => {
    const twin = follower();
    twin.core.receive(message({ type: "MsgHeartbeat", from: 2, to: 1, term: 1 }));
    expect(() => twin.campaign()).not.toThrow();
    expect(() => twin.takeEffects()).toThrow(Difference);
  });

  it("differ on a message of term 0, which takes the old core's candidate back to that term", () => {
    const twin = follower();
    twin.receive(message({ type: "MsgTimeoutNow", from: 2, to: 1, term: 1 }));
    const heartbeat = message({ type: "MsgHeartbeat", from: 2, to: 1, term: 0 });
    twin.node.step(old.message(heartbeat));
    twin.core.receive(heartbeat);
    expect(twin.node.basicStatus().term).toBe(0);
    expect(twin.core.status().term).toBe(2);
  });

  it("differ on a snapshot without voters, which the old core refuses and yet stores", () => {
    const twin = follower();
    const metadata = { index: 5, term: 1, confState: { ...EMPTY_CONF_STATE, learners: [1, 2] } };
    const offer = message({
      type: "MsgSnap",
      from: 2,
      to: 1,
      term: 1,
      snapshot: { data: EMPTY_BYTES, metadata },
    });
    expect(() => twin.node.step(old.message(offer))).toThrow(old.RaftError);
    expect(twin.node.ready().messages).toMatchObject([
      { to: old.LOCAL_APPEND_THREAD, snapshot: { metadata } },
    ]);
    expect(() => twin.core.receive(offer)).toThrow("contradicts itself");
    expect(twin.core.takeEffects().write).toBeNull();
  });
});
