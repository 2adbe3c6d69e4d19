import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../daemon/agent/testing/agent.fixture.ts";
import { repositoryRoot } from "./machine.ts";

/** Counts to 200, and saves every 60 steps. $AT_STEP and $IN_SAVE are statements that disturb it. */
const PROGRAM = `
import os, signal, sys
from pathlib import Path
import gpumesh

def stop():
    Path(os.environ["GPUMESH_STOP_FILE"]).write_text("4000000000")
    signal.raise_signal(signal.SIGTERM)

def save(folder):
    Path(folder, "step").write_text(str(step))
    exec(os.environ.get("IN_SAVE", ""))

folder = gpumesh.last_checkpoint(sys.argv[1])
step = int(Path(folder, "step").read_text()) if folder else 0
print("from", step)
try:
    with gpumesh.checkpointing(sys.argv[1], save, every=60) as step_done:
        while step < 200:
            step += 1
            exec(os.environ.get("AT_STEP", ""))
            step_done(step)
finally:
    print("ended")
exec(os.environ.get("AFTER", ""))
`;
const TRAIN = "python3 -B train.py out";
const RESUMED = { GPUMESH_RESUMED: "1" };
type Variables = Readonly<Record<string, string>>;

let cwd: string;
beforeEach((context) => {
  if (spawnSync("python3", ["-V"]).error !== undefined) context.skip("this machine has no python3");
  cwd = temporaryFolder();
  writeFileSync(join(cwd, "train.py"), PROGRAM);
});
afterEach(cleanUp);

function run(variables: Variables, line = `exec ${TRAIN}`) {
  const env = { PATH: process.env["PATH"], PYTHONPATH: join(repositoryRoot, "clients/python"), ...variables };
  return spawnSync("sh", ["-c", line], { cwd, env, encoding: "utf8" });
}

function attempt(variables: Variables, line?: string) {
  const folder = temporaryFolder();
  const job = {
    GPUMESH_RUN_ID: "mesh-1",
    GPUMESH_ATTEMPT_DIR: folder,
    GPUMESH_CHECKPOINT_DIR: join(cwd, "out"),
    GPUMESH_CHECKPOINT_MARK: join(folder, "mark"),
    GPUMESH_STOP_FILE: join(folder, "stop"),
  };
  mkdirSync(join(folder, "tmp"));
  writeFileSync(job.GPUMESH_STOP_FILE, "");
  return { ...run({ ...job, ...variables }, line), hasMarked: existsSync(job.GPUMESH_CHECKPOINT_MARK) };
}

it.each([
  { when: "in its first step", step: 1, variables: { AT_STEP: "stop()" } },
  { when: "in a save", step: 60, variables: { IN_SAVE: "stop()" } },
  { when: "in its last step", step: 200, variables: { AT_STEP: "if step == 200: stop()" } },
])("a loop that is stopped $when saves, runs no later line, and resumes there", ({ step, variables }) => {
  expect(attempt(variables)).toMatchObject({ status: 0, stdout: "from 0\n", hasMarked: true });
  expect(attempt(RESUMED)).toMatchObject({ status: 0, stdout: `from ${step}\nended\n` });
});

it("a script that waits for a stopped rank does not go on, but a launcher sees code 0", () => {
  const stopped = { AT_STEP: "stop()" };
  expect(attempt(stopped, `${TRAIN} && echo next`)).toMatchObject({ status: 143, stdout: "from 0\n" });
  expect(attempt(stopped, `TORCHELASTIC_RUN_ID=none ${TRAIN}; exit $?`).status).toBe(0);
});

it("SIGTERM kills without an order to stop, outside a job, and after the loop", () => {
  const signalled = { AT_STEP: "signal.raise_signal(signal.SIGTERM)" };
  expect(attempt(signalled)).toMatchObject({ signal: "SIGTERM", hasMarked: false });
  expect(run(signalled).signal).toBe("SIGTERM");
  expect(attempt({ AFTER: "stop()" }).signal).toBe("SIGTERM");
});

it("a periodic save is marked, and a resume skips one that was cut off", () => {
  expect(attempt({ IN_SAVE: "if step == 180: os._exit(1)" }).hasMarked).toBe(true);
  expect(attempt(RESUMED).stdout).toContain("from 120\n");
});

it("the newest two checkpoints stay, also outside a job", () => {
  expect(run({})).toMatchObject({ status: 0, stderr: "" });
  expect(readdirSync(join(cwd, "out"))).toEqual(["checkpoint-180", "checkpoint-200"]);
});

it.each([
  { who: "a first attempt", step: 0, variables: {} },
  { who: "another run", step: 0, variables: { ...RESUMED, GPUMESH_RUN_ID: "mesh-2" } },
  {
    who: "a run that continues it",
    step: 200,
    variables: { ...RESUMED, GPUMESH_RUN_ID: "mesh-2", GPUMESH_CONTINUES: "1" },
  },
])("in the folder of a finished training, $who starts at step $step", ({ step, variables }) => {
  attempt({});
  expect(attempt(variables).stdout).toContain(`from ${step}\n`);
});

it("the end of the script is a mark, unless it fails", () => {
  const unmark = "os.remove(os.environ['GPUMESH_CHECKPOINT_MARK'])";
  expect(attempt({ AFTER: unmark }).hasMarked).toBe(true);
  expect(attempt({ AFTER: `${unmark}; 1 / 0` }).hasMarked).toBe(false);
});

it("each training needs its own folder in the checkpoint directory", () => {
  expect(attempt(RESUMED, `${TRAIN}/1 && ${TRAIN}/2`).stdout).toBe("from 0\nended\n".repeat(2));
  expect(attempt({}, `${TRAIN} && ${TRAIN}`).stderr).toContain("give each its own folder");
  expect(attempt({}, `${TRAIN}side`).stderr).toContain("--checkpoint outside");
});

it("a checkpoint of the Trainer that no callback has confirmed is an error, not a start from scratch", () => {
  run({}, "mkdir -p out/checkpoint-5 && touch out/checkpoint-5/trainer_state.json");
  expect(attempt(RESUMED).stderr).toContain("has not confirmed out/checkpoint-5");
});
