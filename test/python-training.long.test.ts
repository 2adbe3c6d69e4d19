// Needs: python
// Covers: clients/python
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { cleanUp, temporaryFolder } from "../daemon/agent/testing/agent.fixture.ts";
import { repositoryRoot } from "./machine.ts";

/**
 * Counts to 200, and saves every 60 steps. $AT_STEP and $IN_SAVE are statements that disturb it.
 * $SAVE is the expression that its `save` returns.
 */
const PROGRAM = `
import os, signal, sys, time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
import gpumesh

def stop():
    Path(os.environ["GPUMESH_STOP_FILE"]).write_text("4000000000")
    signal.raise_signal(signal.SIGTERM)

def write(folder, step):
    Path(folder, "step").write_text(str(step))
    exec(os.environ.get("IN_SAVE", ""))

def later(work, *arguments):
    return ThreadPoolExecutor().submit(lambda: (time.sleep(0.1), work(*arguments)))

def save(folder):
    return eval(os.environ.get("SAVE", "write(folder, step)"), {**globals(), "folder": folder})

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

it("`accelerate launch` sees code 0 from a single process, but a variable that the Trainer sets is no launcher", () => {
  const launched = `ACCELERATE_DYNAMO_USE_FULLGRAPH=False ${TRAIN}; exit $?`;
  expect(attempt({ AT_STEP: "stop()" }, launched).status).toBe(0);
  const sets = "os.environ.update(ACCELERATE_MIXED_PRECISION='no', ACCELERATE_DYNAMO_BACKEND='inductor')";
  expect(attempt({ AT_STEP: `${sets}; stop()` }, `${TRAIN}; exit $?`).status).toBe(143);
});

/** Prints the timeout of the group in which the ranks vote. $WORLD is the expression for torch's default group. */
const VOTE_GROUP = `
import os, sys
from datetime import timedelta
from types import SimpleNamespace
import gpumesh

def world(**timeout):
    backend = SimpleNamespace(options=SimpleNamespace(_timeout=timedelta(**timeout)))
    return SimpleNamespace(_device_types=["cuda"], _get_backend={"cuda": backend}.get)

sys.modules["torch.distributed"] = SimpleNamespace(
    is_available=lambda: True, is_initialized=lambda: True, get_rank=lambda: 0,
    group=SimpleNamespace(WORLD=eval(os.environ["WORLD"])), new_group=lambda backend, timeout=None: print(timeout),
)
with gpumesh.checkpointing("out", print, every=1):
    pass
`;

it.each([
  { world: "world(hours=3)", timeout: "3:00:00" },
  { world: "world(minutes=10)", timeout: "0:30:00" },
  { world: "object()", timeout: "1 day, 0:00:00" },
])("with the default group $world, a vote waits for $timeout", ({ world, timeout }) => {
  writeFileSync(join(cwd, "train.py"), VOTE_GROUP);
  expect(attempt({ WORLD: world })).toMatchObject({ status: 0, stdout: `${timeout}\n` });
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

it.each([
  { what: "a future", save: "later(write, folder, step)" },
  {
    what: "an AsyncSaveResponse",
    save: "SimpleNamespace(staging_completion=later(int), upload_completion=later(write, folder, step))",
  },
  { what: "several futures", save: "[None, later(int), later(lambda: later(write, folder, step).result())]" },
])("a stop waits for $what that `save` returns", ({ save }) => {
  const stopped = attempt({ SAVE: save, AT_STEP: "stop()" });
  expect(stopped).toMatchObject({ status: 0, stderr: "", hasMarked: true });
  expect(attempt(RESUMED).stdout).toBe("from 1\nended\n");
});

it("a future that fails ends the training, and the older checkpoints stay", () => {
  const failed = attempt({ SAVE: "later(write, folder, step)", IN_SAVE: "if step == 180: 1 / 0" });
  expect(failed.status).toBe(1);
  expect(failed.stderr).toContain("ZeroDivisionError");
  expect(readdirSync(join(cwd, "out"))).toContain("checkpoint-60");
  expect(attempt(RESUMED).stdout).toContain("from 120\n");
});

it.each([
  { what: "nothing", save: "None" },
  { what: "only a folder", save: "os.mkdir(f'{folder}/shards')" },
])("a save that writes $what gets a warning, and replaces no checkpoint", ({ save }) => {
  const { status, stderr } = attempt({ SAVE: `write(folder, step) if step <= 120 else ${save}` });
  expect(status).toBe(0);
  expect(stderr).toContain("no file in out/checkpoint-180");
  expect(readdirSync(join(cwd, "out"))).toContain("checkpoint-60");
  expect(attempt(RESUMED).stdout).toContain("from 120\n");
});

it("an empty save at a stop is not marked, and ends with code 143", () => {
  expect(attempt({ SAVE: "None", AT_STEP: "stop()" })).toMatchObject({
    status: 143,
    stdout: "from 0\n",
    hasMarked: false,
  });
});

it("a save may write only into a subfolder, and return any other value", () => {
  const save = "os.mkdir(f'{folder}/0'), write(f'{folder}/0', step), folder, SimpleNamespace(result=1)";
  expect(attempt({ SAVE: save, AT_STEP: "stop()" })).toMatchObject({
    status: 0,
    stderr: "",
    hasMarked: true,
  });
});

it("the newest two checkpoints stay, also outside a job", () => {
  expect(run({})).toMatchObject({ status: 0, stderr: "" });
  expect(readdirSync(join(cwd, "out"))).toEqual(["checkpoint-180", "checkpoint-200"]);
});

it.each([
  { who: "a first attempt", step: 0, variables: {} },
  { who: "another run", step: 0, variables: { ...RESUMED, GPUMESH_RUN_ID: "mesh-2" } },
  {
    who: "a run that got it from a bucket",
    step: 200,
    variables: { ...RESUMED, GPUMESH_RUN_ID: "mesh-2", GPUMESH_FROM_BUCKET: "1" },
  },
])("in the folder of a finished training, $who starts at step $step", ({ step, variables }) => {
  attempt({});
  expect(attempt(variables).stdout).toContain(`from ${step}\n`);
});

it.each([
  { source: "a job", variables: RESUMED },
  { source: "a bucket", variables: { ...RESUMED, GPUMESH_RUN_ID: "mesh-2", GPUMESH_FROM_BUCKET: "1" } },
])("a resume from $source does not take the fold that an unrelated run has left", ({ variables }) => {
  run({}, `${TRAIN}/2`);
  attempt({}, `${TRAIN}/1`);
  const { stdout, stderr } = attempt(variables, `${TRAIN}/1 && ${TRAIN}/2`);
  expect(stdout).toBe("from 200\nended\nfrom 0\nended\n");
  expect(stderr).toContain("the checkpoints in out/2 are another run's");
});

it.each([
  { saved: "out/run-1", asked: "out/run-2", variables: RESUMED },
  { saved: "out", asked: "out/run-2", variables: RESUMED },
  { saved: "out/day-1/run", asked: "out", variables: { TORCHELASTIC_RESTART_COUNT: "1" } },
  {
    saved: "out/run-1",
    asked: "out/run-2",
    variables: { ...RESUMED, GPUMESH_RUN_ID: "mesh-2", GPUMESH_FROM_BUCKET: "1" },
  },
])("a resume in $asked is warned that its run has saved in $saved", ({ saved, asked, variables }) => {
  attempt({}, `python3 -B train.py ${saved}`);
  const { status, stdout, stderr } = attempt(variables, `python3 -B train.py ${asked}`);
  expect({ status, stdout }).toEqual({ status: 0, stdout: "from 0\nended\n" });
  expect(stderr).toContain(`no checkpoint in ${asked}, so this training starts from scratch`);
  expect(stderr).toContain(`has saved in ${saved}: use the same folder in every attempt`);
});

it("that warning names the folder of the newest save, and opens only .lineage", () => {
  attempt({}, `${TRAIN}/a && ${TRAIN}/b && ${TRAIN}/c && touch -t 200001010000 out/[ac]/*/.complete-*`);
  const printsOpened = "sys.addaudithook(lambda event, words: event == 'open' and print(words[0]))";
  const program = `import gpumesh, sys; ${printsOpened}; gpumesh.last_checkpoint('out/d')`;
  const { stdout, stderr } = attempt(RESUMED, `python3 -B -c "${program}"`);
  expect(stderr).toContain("has saved in out/b:");
  expect(stdout.split("\n").filter((path) => path.includes("out/"))).toEqual([join(cwd, "out/.lineage")]);
});

it("another folder causes no warning in a first attempt, in another run, or once the attempt has used it", () => {
  attempt({}, `${TRAIN}/1`);
  const quiet = { status: 0, stderr: "" };
  expect(attempt(RESUMED, `${TRAIN}/1 && ${TRAIN}/2`)).toMatchObject(quiet);
  expect(attempt({}, `${TRAIN}/3`)).toMatchObject(quiet);
  expect(attempt({ ...RESUMED, GPUMESH_RUN_ID: "mesh-2" }, `${TRAIN}/4`)).toMatchObject(quiet);
});

it("a job that resumes a job keeps the folds which that one got from a bucket", () => {
  run({}, `${TRAIN}/1`);
  attempt({ ...RESUMED, GPUMESH_FROM_BUCKET: "1" }, `${TRAIN}/2`);
  expect(attempt(RESUMED, `${TRAIN}/1`).stdout).toContain("from 200\n");
});

it("ranks that torchrun has restarted resume, but only in a job", () => {
  const restarted = `IN_SAVE='if step == 120: os._exit(1)' ${TRAIN}; TORCHELASTIC_RESTART_COUNT=1 ${TRAIN}`;
  expect(attempt({}, restarted).stdout).toContain("from 60\nended\n");
  expect(run({ TORCHELASTIC_RESTART_COUNT: "1" }).stdout).toBe("from 0\nended\n");
});

it("after the training there is nothing to resume, in any attempt", () => {
  const asks = { AFTER: "print(gpumesh.last_checkpoint('out'))" };
  expect(attempt(asks).stdout).toBe("from 0\nended\nNone\n");
  expect(attempt({ ...RESUMED, ...asks }).stdout).toBe("from 200\nended\nNone\n");
  expect(attempt(RESUMED, `${TRAIN} && ${TRAIN}`).stderr).toContain("give each its own folder");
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

/** Calls the hooks as Lightning does for a stream, with a ModelCheckpoint that saves every 10 steps. */
const LIGHTNING_STREAM = `
import math, sys
from pathlib import Path
from types import SimpleNamespace
import gpumesh

sys.modules["lightning.pytorch.callbacks"] = SimpleNamespace(Callback=object, Checkpoint=object)
print(gpumesh.last_checkpoint("out"))
trainer = SimpleNamespace(
    callbacks=[], global_step=0, num_training_batches=math.inf, is_global_zero=True, is_last_batch=False,
    enable_validation=False, should_stop=False, save_checkpoint=lambda path, **_: Path(path).touch(),
    strategy=SimpleNamespace(checkpoint_io=None),
)
gpumesh.lightning_callback("out").setup(trainer, None, "fit")
[hooks] = trainer.callbacks
hooks.on_train_start(trainer, None)
for index in range(25):
    trainer.global_step += 1
    if trainer.global_step % 10 == 0:
        hooks.on_save_checkpoint(trainer, None, {})
    hooks.on_train_batch_end(trainer, None, None, None, index)
`;

it("Lightning with a stream gets a warning, and resumes at the step of its own last save", () => {
  writeFileSync(join(cwd, "train.py"), LIGHTNING_STREAM);
  const first = attempt({});
  expect(first).toMatchObject({ status: 0, hasMarked: true });
  expect(first.stderr).toContain("repeats or skips samples");
  expect(attempt(RESUMED).stdout).toBe("out/checkpoint-20/lightning.ckpt\n");
});

it.each([
  { version: "1.9", setting: "pass", code: 0 },
  { version: "2 after SIGTERM", setting: "trainer.received_sigterm = True", code: 143 },
])("under Lightning $version, an error stays as it is, and an exit has code $code", ({ setting, code }) => {
  const raises = `
${setting}
for exception in (KeyError(), SystemExit(0)):
    gpumesh.lightning_callback("out").on_exception(trainer, None, exception)
raise exception
`;
  writeFileSync(join(cwd, "train.py"), LIGHTNING_STREAM + raises);
  expect(attempt({}).status).toBe(code);
});

/** Gives that trainer a stand-in for AsyncCheckpointIO inside another plugin. Its thread ends with the statement $IN_SAVE. */
const LIGHTNING_ASYNC = LIGHTNING_STREAM.replace(
  "gpumesh.lightning_callback",
  `
import os, time
from concurrent.futures import ThreadPoolExecutor

class AsyncCheckpointIO:
    _executor, _error, checkpoint_io = ThreadPoolExecutor(max_workers=1), None, None

    def write(self, path):
        time.sleep(0.1)
        Path(path).touch()
        try:
            exec(os.environ.get("IN_SAVE", ""))
        except Exception as error:
            self._error = error

plugin = AsyncCheckpointIO()
trainer.strategy.checkpoint_io = SimpleNamespace(checkpoint_io=plugin)
trainer.save_checkpoint = lambda path, **_: plugin._executor.submit(plugin.write, path) and None
$&`,
);

it.each([
  { end: "ends well", inSave: "pass", status: 0, step: 20 },
  { end: "fails", inSave: "if '-20' in path: 1 / 0", status: 1, step: 10 },
])("Lightning resumes at step $step if its asynchronous save at step 20 $end", ({ inSave, status, step }) => {
  writeFileSync(join(cwd, "train.py"), `${LIGHTNING_ASYNC}os._exit(0)`);
  expect(attempt({ IN_SAVE: inSave }).status).toBe(status);
  expect(attempt({ ...RESUMED, PYTHONUNBUFFERED: "1" }).stdout).toBe(
    `out/checkpoint-${step}/lightning.ckpt\n`,
  );
});

/** Calls the Trainer's first hook, and then the statement $AFTER. The statement $SETTING precedes both. */
const TRAINER_START = `
import os, sys
from types import SimpleNamespace
import gpumesh

library = sys.modules["transformers"] = SimpleNamespace(TrainerCallback=object, __version__="5.17.0")
args = SimpleNamespace(
    output_dir="out", save_only_model=False, load_best_model_at_end=True, save_strategy="steps", ignore_data_skip=False,
    gradient_accumulation_steps=3, restore_callback_states_from_checkpoint=True, deepspeed_plugin=None,
)
state = SimpleNamespace(
    global_step=0, max_steps=12, save_steps=4, eval_steps=4, is_hyper_param_search=False, is_world_process_zero=True,
)
loader = []

def deepspeed(**config):
    args.deepspeed_plugin = SimpleNamespace(deepspeed_config=config)

def stop_early(version):
    library.__version__, state.stateful_callbacks = version, {"EarlyStoppingCallback": {}}

exec(os.environ["SETTING"])
callback = gpumesh.trainer_callback()
callback.on_train_begin(args, state, None, model=None, optimizer=None, train_dataloader=loader)
exec(os.environ.get("AFTER", ""))
`;

it.each([
  { setting: "pass", status: 0, message: /^$/ },
  { setting: "state.eval_steps = 2", status: 1, message: /set save_steps=2/ },
  { setting: "loader = iter([])", status: 0, message: /has no length/ },
  { setting: "args.ignore_data_skip = True", status: 0, message: /set ignore_data_skip=False/ },
  { setting: "stop_early('4.44.2')", status: 1, message: /upgrade to transformers 4.45/ },
  { setting: "stop_early('4.45.0.dev0')", status: 0, message: /^$/ },
  {
    setting: "library.__version__, loader = '4.46.3', range(16)",
    status: 0,
    message: /to transformers 4.47/,
  },
  { setting: "library.__version__, loader = '4.46.3', range(15)", status: 0, message: /^$/ },
  { setting: "library.__version__, loader = '4.46.3', range(2)", status: 0, message: /^$/ },
  { setting: "library.__version__, loader = '4.47.0', range(16)", status: 0, message: /^$/ },
  { setting: "deepspeed(checkpoint={'writer': None}, nebula={'enabled': False})", status: 0, message: /^$/ },
  {
    setting: "deepspeed(checkpoint={'writer': {'decoupled': True}})",
    status: 1,
    message: /remove checkpoint.writer.decoupled/,
  },
  { setting: "deepspeed(datastates_ckpt={})", status: 1, message: /remove datastates_ckpt/ },
  { setting: "deepspeed(nebula={'enabled': True})", status: 1, message: /remove nebula/ },
])("after $setting, the Trainer's callback says $message at the start", ({ setting, status, message }) => {
  writeFileSync(join(cwd, "train.py"), TRAINER_START);
  const started = attempt({ SETTING: setting });
  expect(started.stderr).toMatch(message);
  expect(started.status).toBe(status);
});

it("the Trainer's callback marks a save only if its folder has a file", () => {
  writeFileSync(join(cwd, "train.py"), TRAINER_START);
  const saves = {
    SETTING: "pass",
    AFTER: "callback.on_save(args, state, SimpleNamespace(should_training_stop=True))",
  };
  run({}, "mkdir -p out/checkpoint-0 && touch out/checkpoint-0/.complete-mesh-0 out/checkpoint-0/.ended-1");
  expect(attempt(saves)).toMatchObject({ status: 0, hasMarked: false });
  run({}, "touch out/checkpoint-0/trainer_state.json");
  expect(attempt(saves)).toMatchObject({ status: 0, hasMarked: true });
});
