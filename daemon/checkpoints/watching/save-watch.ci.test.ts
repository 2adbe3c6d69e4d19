import * as fs from "node:fs";
import { describe, expect, it } from "vitest";
import { TestGang } from "../snapshots/gang.fixture.ts";

/** One node whose program has saved `step.json` and `model-1.pt`, and marked that. */
function afterFirstSave(): TestGang {
  const gang = new TestGang(1);
  gang.write(0, "step.json", "1");
  gang.write(0, "model-1.pt", "weights");
  gang.mark(0);
  expect(gang.pass(0)).toBe(true);
  return gang;
}

const isBegun = (gang: TestGang) => gang.observe(0).save?.isBegun;

describe.each(["runs on", "restarts"])("while the daemon %s", (daemon) => {
  it.each<[string, boolean, (gang: TestGang) => void]>([
    ["writes other files", false, (gang) => gang.write(0, "answers/1.json", "a")],
    ["writes best.pt", false, (gang) => gang.write(0, "best.pt", "w")],
    ["links its weights", false, (gang) => fs.linkSync(gang.path(0, "model-1.pt"), gang.path(0, "best.pt"))],
    ["changes their mode", false, (gang) => fs.chmodSync(gang.path(0, "model-1.pt"), 0o400)],
    ["rewrites the step", true, (gang) => gang.write(0, "step.json", "2")],
    ["writes the next weights", true, (gang) => gang.write(0, "model-2.pt", "")],
    ["writes their draft", true, (gang) => gang.write(0, "model-2.pt.tmp", "")],
    ["writes one with a prefix", true, (gang) => gang.write(0, "tmp-model-2.pt", "")],
    ["deletes its weights", true, (gang) => fs.rmSync(gang.path(0, "model-1.pt"))],
    ["says that it begins one", true, (gang) => gang.write(0, "../checkpointed.begin", "")],
  ])("a job that %s after its mark has begun a save: %s", (_, has, act) => {
    using gang = afterFirstSave();
    gang.awaitTick();
    act(gang);
    if (daemon === "restarts") gang.restartDaemons();
    expect(isBegun(gang)).toBe(has);
  });
});

it("knows the names of the restored save, and else takes any write for a save", () => {
  using gang = afterFirstSave();
  for (const saveNames of [JSON.parse(gang.captures[0]!.saveNamesJson), undefined]) {
    gang.saveNames = saveNames;
    gang.restart();
    expect(isBegun(gang)).toBe(false);
    gang.write(0, "answer", "a");
    expect(isBegun(gang)).toBe(saveNames === undefined);
    gang.write(0, "step.json", "2");
    expect(isBegun(gang)).toBe(true);
  }
});

it("keeps the names of earlier weights, and forgets other names", () => {
  using gang = afterFirstSave();
  for (const name of ["epoch-2.pt", "epoch-3.pt"]) {
    gang.write(0, name, "weights");
    gang.mark(0);
    gang.pass(0);
  }
  gang.write(0, "step.json", "2");
  expect(isBegun(gang)).toBe(false);
  gang.write(0, "model-4.pt", "");
  expect(isBegun(gang)).toBe(true);
});

it("learns no new name from writes that no daemon has seen", () => {
  using gang = afterFirstSave();
  for (const name of ["history.json", "model-2.pt"]) gang.write(0, name, "1");
  gang.mark(0);
  gang.restartDaemons();
  gang.pass(0);
  gang.write(0, "history.json", "2");
  expect(isBegun(gang)).toBe(false);
});

it("ignores hashes in the names of saves", () => {
  using gang = new TestGang(1);
  gang.write(0, "run-3fa85f64-5717-4562/model.pt", "w");
  gang.mark(0);
  gang.pass(0);
  gang.write(0, "run-c9bf9e57-abcd-4c89/model.pt", "");
  expect(isBegun(gang)).toBe(true);
});

it.each([
  ["best.safetensors", true],
  ["other.pt", true],
  ["embeddings.npy", false],
])("takes %s for a save while it is open: %s", async (name, isSave) => {
  using gang = afterFirstSave();
  gang.pids = [process.pid];
  const file = await fs.promises.open(gang.path(0, name), "w");
  expect(isBegun(gang)).toBe(isSave);
  await file.close();
  expect(isBegun(gang)).toBe(false);
});

it.each([[[]], [["state.pkl"]]])(
  "restores no half of best.pt that is the save, beside %j",
  async (others) => {
    using gang = new TestGang(1);
    gang.pids = [process.pid];
    gang.write(0, "best.pt", "1".repeat(2e6));
    for (const name of others) gang.write(0, name, "1");
    gang.mark(0);
    gang.pass(0);
    gang.awaitTick();
    await using file = await fs.promises.open(gang.path(0, "best.pt"), "w");
    await file.write("half");
    expect(gang.pass(99_000)).toBe(false);
    gang.restart();
    expect(gang.files(0)["best.pt"]).toHaveLength(2e6);
  },
);

it("restores no half of a save whose best weights are several files, beside a tiny pickle", () => {
  using gang = new TestGang(1);
  for (const step of ["1", "2"]) {
    for (const name of ["best_model.pt", "best_optim.pt"]) gang.write(0, name, step.repeat(2e6));
    gang.write(0, "state.pkl", step);
    gang.mark(0);
    expect(gang.pass(0)).toBe(true);
  }
  gang.write(0, "best_model.pt", "3".repeat(2e6));
  expect(gang.observe(0).save).toMatchObject({ isBegun: true, begunPath: "best_model.pt" });
});

it("takes weights for cut off if their writer has gone, and only logs follow", async () => {
  using gang = afterFirstSave();
  gang.pids = [process.pid];
  await using _ = await fs.promises.open(gang.path(0, "best.pt"), "w");
  gang.observe(0);
  gang.pids = [process.ppid];
  gang.write(0, "train.log", "Killed");
  expect(isBegun(gang)).toBe(true);
  gang.write(0, "answer.json", "1");
  expect(isBegun(gang)).toBe(false);
});

it("takes weights for finished if their writer has gone, and a table follows that no monitor has written", async () => {
  using gang = afterFirstSave();
  gang.pids = [process.pid];
  gang.write(0, "gpu.csv", "1");
  await using _ = await fs.promises.open(gang.path(0, "final.pt"), "w");
  gang.observe(0);
  gang.pids = [process.ppid];
  gang.write(0, "gpu.csv", "12");
  expect(isBegun(gang)).toBe(true);
  gang.write(0, "answers.jsonl", "1");
  expect(isBegun(gang)).toBe(false);
});

it.each(["runs.db", "metrics.h5"])("does not take %s or a log for a part of the save", async (name) => {
  using gang = new TestGang(1);
  gang.pids = [process.pid];
  await using database = await fs.promises.open(gang.path(0, name), "w+");
  await database.write(Buffer.alloc(2e6));
  gang.write(0, "rows.csv", "1\n");
  gang.write(0, "model.pt", "w");
  gang.mark(0);
  gang.pass(0);
  await database.write("changed", 0);
  gang.write(0, "rows.csv", "1\n2\n");
  expect(isBegun(gang)).toBe(false);
});

it("keeps later work in a snapshot that still holds the marked save", () => {
  using gang = afterFirstSave();
  gang.write(0, "best.pt", "w");
  expect(gang.pass(3_000)).toBe(true);
  expect(gang.captures).toMatchObject([{ keepsSave: true }]);
  gang.write(0, "step.json", "2");
  expect(gang.pass(99_000)).toBe(false);
  gang.restart();
  expect(gang.files(0)).toEqual({ "step.json": "1", "model-1.pt": "weights", "best.pt": "w" });
});

it("takes the whole directory at a touch after which older files have changed", () => {
  using gang = afterFirstSave();
  gang.write(0, "model-2.pt", "weights");
  gang.mark(0);
  gang.write(0, "history.json", "2");
  fs.rmSync(gang.path(0, "model-1.pt"));
  expect(gang.pass(0)).toBe(true);
  gang.restart();
  expect(gang.files(0)).toEqual({ "step.json": "1", "model-2.pt": "weights", "history.json": "2" });
});

it("keeps the marked save of ranks with a file each, although other files have followed it", () => {
  using gang = new TestGang(2);
  for (const node of [0, 1]) {
    gang.write(node, `model-${node}.pt`, "weights");
    gang.mark(node);
    gang.awaitTick();
    gang.write(node, "answers/1.json", "a");
  }
  expect(gang.pass(0)).toBe(true);
});

it("leaves out the next save only if no status file has changed since the touch", () => {
  using gang = afterFirstSave();
  gang.write(0, "cursor", "0");
  gang.write(0, "model-2.pt", "weights");
  gang.mark(0);
  gang.write(0, "model-3.pt", "half");
  expect(gang.observe(0).save?.touch).toBe("added");
  for (const count of ["1", "2", "3", "4"]) {
    gang.write(0, "cursor", count);
    expect(gang.observe(0).save?.touch).toBe("missed");
  }
});

it("mixes no two instants: marks are missed, and then lapse", () => {
  using gang = new TestGang(1);
  const finish = (item: number): void => {
    gang.write(0, `done/${item}`, "answer");
    fs.rmSync(gang.path(0, `todo/${item}`));
  };
  for (const item of [1, 2, 3, 4, 5]) gang.write(0, `todo/${item}`, "question");
  gang.observe(0);
  const passes = [1, 3].map((item) => {
    finish(item);
    gang.mark(0);
    finish(item + 1);
    return [gang.pass(3_000), gang.observe(0).save?.missedCount];
  });
  expect(passes).toEqual([
    [false, 1],
    [true, 2],
  ]);
  gang.restart();
  expect(Object.keys(gang.files(0)).toSorted()).toEqual(["done/1", "done/2", "done/3", "done/4", "todo/5"]);
});
