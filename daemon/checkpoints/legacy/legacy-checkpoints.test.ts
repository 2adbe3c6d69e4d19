import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import { HANG_MS } from "../../../runtime/testing/hang.ts";
import type { Code } from "../../../model/job/job.ts";
import { cleanUp, temporaryFolder } from "../../agent/testing/agent.fixture.ts";
import { finishedCheckpoints } from "./finished-checkpoints.ts";
import { CheckpointBoard } from "./checkpoint-board.ts";
import { CheckpointFiles } from "./checkpoint-files.ts";

afterEach(cleanUp);

const found = (path: string, changedAt: number, bytes = 9) => ({
  path,
  isFolder: path === "global_step1",
  changedAt,
  writtenAt: changedAt,
  bytes,
});
const finishedAt = (markedAt: number, ...entries: readonly Parameters<typeof found>[]) => {
  const all = entries.map((entry) => found(...entry));
  const { steps, hasNotes } = finishedCheckpoints(all, markedAt);
  return { names: steps.map(({ name }) => name), hasNotes };
};

it("finds the steps that were saved before the mark, the newest last", () => {
  const steps = finishedAt(
    40,
    ["step-9", 30, 0],
    ["step-9/part-0", 31],
    ["step-10", 20, 0],
    ["step-10/part-0", 21],
    ["step-11/part-0", 41],
  );
  expect(steps).toEqual({ names: ["step-10", "step-9"], hasNotes: false });
});

it("leaves out what a program is still writing", () => {
  const { names } = finishedAt(40, ["draft.tmp", 20], [".step", 20], ["step-1", 40], ["step-2", 40, 0]);
  expect(names).toEqual(["step-1"]);
});

it("takes files beside folders for notes", () => {
  expect(finishedAt(40, ["global_step1", 20], ["latest", 21])).toEqual({
    names: ["global_step1"],
    hasNotes: true,
  });
});

const content = (id: string): Code => ({ id, bytes: 1, nodes: ["n1"] });

it("chooses the newest step that all nodes hold, and knows it complete only with the parts of all", () => {
  const board = new CheckpointBoard(2);
  const none = { step: "", content: null, isBusy: false };
  expect(board.take(0, { held: ["1", "2", "4"], ...none }).step).toBe("");
  expect(board.take(1, { held: ["1", "2", "3"], ...none }).step).toBe("2");
  board.take(0, { held: ["1", "2", "4"], step: "2", content: content("a"), isBusy: false });
  expect(board.take(1, { held: ["2", "3", "4"], step: "1", content: content("b"), isBusy: false }).step).toBe(
    "2",
  );
  expect(board.parts).toBeNull();
  board.take(1, { held: ["2", "3", "4"], step: "2", content: content("c"), isBusy: false });
  expect(board.parts?.map(({ id }) => id)).toEqual(["a", "c"]);
  board.completed("2");
  expect(board.choice).toEqual({ step: "4", kept: ["2"], areBusy: false });
});

it("gives up a step that a node has lost, and never goes back to an older one", () => {
  const board = new CheckpointBoard(2);
  const none = { step: "", content: null, isBusy: false };
  board.take(0, { held: ["1", "2"], ...none });
  board.take(1, { held: ["1", "2"], ...none });
  board.completed("2");
  board.take(0, { held: ["1", "2", "3"], ...none });
  expect(board.take(1, { held: ["1", "2", "3"], ...none }).step).toBe("3");
  expect(board.take(1, { held: ["1", "2"], ...none }).step).toBe("");
});

/** Has all finished steps of a folder held, and returns what would be copied of the newest. */
async function copied(
  files: CheckpointFiles,
  mark: string,
  meanwhile = (): void => undefined,
): Promise<Buffer> {
  const { steps, hasNotes } = await files.finished(mark);
  const newest = steps.at(-1);
  if (newest === undefined) throw new Error("no step is finished");
  expect(await files.hold(newest, 7, hasNotes ? mark : null)).toBe(true);
  meanwhile();
  const pieces: Buffer[] = [];
  for await (const piece of files.pack(7, newest, AbortSignal.timeout(HANG_MS))) pieces.push(piece);
  return Buffer.concat(pieces);
}

async function* once(data: Buffer): AsyncGenerator<Buffer, void> {
  yield data;
}

it("copies a step that the job removes meanwhile, and brings the parts of all nodes together", async () => {
  const home = temporaryFolder();
  const parts = await Promise.all(
    [0, 1].map(async (node) => {
      const folder = join(home, `n${node}`);
      mkdirSync(join(folder, "new.tmp"), { recursive: true });
      writeFileSync(join(folder, `new.tmp/part-${node}`), `part of ${node}`);
      writeFileSync(join(folder, "new.tmp/same"), `same of ${node}`);
      renameSync(join(folder, "new.tmp"), join(folder, "step 1"));
      // DeepSpeed writes this on its first node, over the text of the step before.
      if (node === 0) writeFileSync(join(folder, "latest"), "step 1");
      const mark = join(home, `mark${node}`);
      writeFileSync(mark, "");
      const files = new CheckpointFiles(folder, join(home, `held${node}`), null);
      return copied(files, mark, () => {
        rmSync(join(folder, "step 1"), { recursive: true });
        writeFileSync(join(folder, "latest"), "step 2");
      });
    }),
  );
  const place = join(home, "next/attempt");
  const next = new CheckpointFiles(place, join(home, "held"), null);
  await next.unpack(parts.map(once), AbortSignal.timeout(HANG_MS));
  expect(readdirSync(join(place, "step 1")).toSorted()).toEqual(["part-0", "part-1", "same"]);
  expect(readFileSync(join(place, "step 1/same"), "utf8")).toBe("same of 1");
  expect(readFileSync(join(place, "latest"), "utf8")).toBe("step 1");
  expect((await next.held()).begunAt).toBeGreaterThan(0);
});

it("copies a step that is one file, but not while the job writes over it", async () => {
  const home = temporaryFolder();
  const [folder, mark, model] = [join(home, "steps"), join(home, "mark"), join(home, "steps/model.pt")];
  mkdirSync(folder);
  writeFileSync(model, "model");
  writeFileSync(mark, "");
  const files = new CheckpointFiles(folder, join(home, "held"), null);
  const names = execFileSync("tar", ["-t"], { input: await copied(files, mark), encoding: "utf8" });
  expect(names).toBe("model.pt\n");
  expect((await files.held()).steps.map(({ place, step }) => [place, step.name])).toEqual([[7, "model.pt"]]);
  // To hold a file changes its links, which look newer than the mark until the job touches it again.
  await files.release([7]);
  writeFileSync(mark, "");
  const half = copied(files, mark, () => writeFileSync(model, "mod"));
  await expect(half).rejects.toThrow("the job wrote to checkpoint model.pt after marking it complete");
});

it("does not hold a step of which the job has removed a file", async () => {
  const home = temporaryFolder();
  const step = join(home, "steps/1");
  mkdirSync(step, { recursive: true });
  for (const name of ["a", "b"]) writeFileSync(join(step, name), name);
  writeFileSync(join(home, "mark"), "");
  const files = new CheckpointFiles(join(home, "steps"), join(home, "held"), null);
  const [found] = (await files.finished(join(home, "mark"))).steps;
  rmSync(join(step, "a"));
  expect(found && (await files.hold(found, 1, null))).toBe(false);
  expect((await files.held()).steps).toEqual([]);
});
