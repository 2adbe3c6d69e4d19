import { expect, it } from "vitest";
import { coordinateSnapshots } from "./coordinator.ts";
import type { GangSilence } from "./gang-silence.ts";
import { FileChanged } from "../snapshots/pinned-files.ts";
import type { NodeObservation } from "./snapshot-policy.ts";

const saved = { ranks: "exited", savers: "exited", markedAt: 1, onNotice: "written" } as NodeObservation;
const saving = { ...saved, ranks: "running", savers: "", onNotice: "" } as const;

it.each([
  ["exited", ["exit"]],
  ["killed", ["guess"]],
] as const)(
  "a slow node overwrites its marked save at SIGTERM, and ends as %s: %j",
  async (ranks, expected) => {
    const slowNode = [saving, saving, saving];
    const taken: unknown[] = [];
    await coordinateSnapshots(
      {
        automatic: true,
        observe: async () => [saved, slowNode.shift() ?? { ...saved, ranks, savers: ranks }],
        snapshot: async (_, { at, declaredBy = "guess" }) => {
          if (at.includes("mark")) throw new FileChanged("model.pt");
          taken.push(declaredBy);
          return true;
        },
        reportProblem: async () => undefined,
        reportMarksOnNotice: async () => undefined,
        silence: { answered() {} } as GangSilence,
        endsAt: () => Infinity,
        everyMs: 0,
      },
      new AbortController().signal,
    );
    expect(taken).toEqual(expected);
  },
);

it.each([true, false])(
  "a job crashes while its daemon restarts, and its mark is stored: %s",
  async (isStored) => {
    const save = { isBegun: false, begunPath: "", touch: "missed", missedCount: 0 };
    const crashed = {
      ranks: "killed",
      savers: "killed",
      ending: "failed",
      markedAt: 1,
      save,
    } as NodeObservation;
    const taken: unknown[] = [];
    await coordinateSnapshots(
      {
        automatic: true,
        observe: async () => [crashed],
        snapshot: async (_, { isBetweenSaves }) => taken.push(isBetweenSaves) > 0,
        isMarkStored: async () => isStored,
        reportProblem: async () => undefined,
        reportMarksOnNotice: async () => undefined,
        silence: { answered() {} } as GangSilence,
        endsAt: () => 0,
        everyMs: 0,
      },
      new AbortController().signal,
    );
    expect(taken).toEqual([isStored]);
  },
);

it("the last snapshot waits beyond the grace period for a node that was told to stop late", async () => {
  const lateNode = [saving, saving, saving];
  const taken: unknown[] = [];
  await coordinateSnapshots(
    {
      automatic: true,
      observe: async () => [saved, lateNode.shift() ?? saved],
      snapshot: async (_, { at }) => taken.push(at[0]) > 0,
      reportProblem: async () => undefined,
      reportMarksOnNotice: async () => undefined,
      silence: { answered() {} } as GangSilence,
      endsAt: () => 0,
      lateStopMs: () => Infinity,
      everyMs: 0,
    },
    new AbortController().signal,
  );
  expect(taken.at(-1)).toBe("exit");
});
