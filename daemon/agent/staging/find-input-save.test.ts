import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findInputSave } from "./find-input-save.ts";

/** The job has uploaded `out/base.pt`. */
function findAfterInput(file: string, directory = "out"): Promise<string | null> {
  const root = mkdtempSync(join(tmpdir(), "input-saves-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const script = `mkdir out; touch out/base.pt mark; mkdir -p "$(dirname "$1")"; until [ "$1" -nt mark ]; do touch "$1"; done`;
  execFileSync("sh", ["-ec", script, "sh", file], { cwd: root });
  const [path, newerThan] = [join(root, directory), join(root, "mark")];
  return findInputSave({ path, newerThan, checkpointMark: "./*.done", user: undefined });
}

it.each(["model.pt", "last.ckpt", "checkpoint-100/trainer_state.json", "run/global_step7/state", "7.done"])(
  "takes the input %s for a save",
  async (file) => {
    expect(await findAfterInput(`out/${file}`)).toBe(file);
  },
);

it.each([
  "sft/checkpoint-100/model.pt",
  "out/tokenizer.json",
  "out/train.bin",
  "out/shard-7.npy",
  "out/final/model.safetensors",
  "out/samples/step-7.png",
  "out/epoch-7.log",
])("lets the input %s pass", async (file) => {
  expect(await findAfterInput(file)).toBeNull();
});

it("finds none in a directory that does not exist yet", async () => {
  expect(await findAfterInput("out/model.pt", "stage2")).toBeNull();
});
