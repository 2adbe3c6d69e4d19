import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { CheckpointBoard } from "./checkpoint-board.ts";
import { CheckpointCopier, type CheckpointCopierOptions } from "./checkpoint-copier.ts";
import { CheckpointFiles } from "./checkpoint-files.ts";

it("holds a step once if the end of the attempt looks for it while the regular look does", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-steps-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const [saved, held, mark] = [join(dir, "saved"), join(dir, "held"), join(dir, "mark")];
  mkdirSync(saved);
  writeFileSync(join(saved, "step-1"), "weights");
  writeFileSync(mark, "");
  const unused = (): Promise<never> => Promise.reject(new Error("a look copies nothing"));
  const files = new CheckpointFiles(saved, held, null);
  const hold = vi.spyOn(files, "hold");
  const copier = new CheckpointCopier({
    files,
    mark,
    isAlone: true,
    store: unused,
    forget: unused,
    exchange: unused,
    everyMs: 1_000,
    log: () => undefined,
  });
  await Promise.all([copier.look(), copier.look()]);
  expect(readdirSync(join(held, "1"))).toEqual(["step-1"]);
  expect(hold).toHaveBeenCalledTimes(1);
});

/** A started copier of one node, and the function by which its job saves a step. */
function copierOf(
  options: Pick<CheckpointCopierOptions, "store" | "exchange">,
): readonly [CheckpointCopier, () => void] {
  const dir = mkdtempSync(join(tmpdir(), "gm-steps-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const [saved, mark] = [join(dir, "saved"), join(dir, "mark")];
  mkdirSync(saved);
  const files = new CheckpointFiles(saved, join(dir, "held"), null);
  const quiet = { forget: () => Promise.resolve(), log: () => undefined };
  const copier = new CheckpointCopier({ files, mark, isAlone: false, everyMs: 20, ...quiet, ...options });
  copier.start();
  const save = (): void => {
    writeFileSync(join(saved, "step-1"), "weights");
    writeFileSync(mark, "");
  };
  return [copier, save];
}

it("waits at the end for a node whose ranks take long to save", async () => {
  const board = new CheckpointBoard(2);
  let asked = 0;
  const now = performance.now.bind(performance);
  // Each question of the first node takes a quarter of a second.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + asked * 250);
  onTestFinished(() => clock.mockRestore());
  const [first, saveFirst] = copierOf({
    store: () => Promise.resolve({ id: "a", bytes: 1, nodes: [] }),
    exchange: (offer) => {
      const hasSaved = (asked += 1) > 60;
      const saved = { held: ["step-1"], step: "step-1", content: { id: "b", bytes: 1, nodes: [] } };
      board.take(1, { ...(hasSaved ? saved : { held: [], step: "", content: null }), isBusy: !hasSaved });
      board.take(0, offer);
      if (board.parts !== null) board.completed(board.choice.step);
      return Promise.resolve(board.choice);
    },
  });
  saveFirst();
  await first.finish(false, 600_000);
  expect(board.choice.kept).toEqual(["step-1"]);
});

it("gives up at the end if no copy succeeds", async () => {
  const board = new CheckpointBoard(1);
  const store = vi.fn<() => Promise<never>>(() => Promise.reject(new Error("ENOSPC")));
  const [copier, save] = copierOf({ store, exchange: (offer) => Promise.resolve(board.take(0, offer)) });
  save();
  await copier.finish(false, 100);
  expect(store).toHaveBeenCalled();
});
