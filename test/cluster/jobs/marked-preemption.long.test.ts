/** Programs that a stop inside a save would ruin. Each marks its saves or has a named mark, and ends one epoch after it has resumed. */
import { execFile } from "node:child_process";
import { chmodSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, it, type ExpectStatic } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

/** Fair preemption begins a minute after the submit. */
const PREEMPTED_MS_MAX = 180_000;
const TEST_MS_MAX = 420_000;
/** By node. The last one does not vote. */
const POOLS = ["two-files", "status", "named", "named-shared", "gang", "gang"];

/** The weights count the epochs that were trained into them. */
const TWO_FILES = `
put() { echo $2 >out/$1.tmp; mv out/$1.tmp out/$1; }
load() { weights=$(cat out/model.pt); epoch=$(cat out/optimizer.pt); }
save() { put model.pt $weights; sleep 4; put optimizer.pt $epoch; }`;

/** It would go on to its next saves during a grace period. */
const OVERWRITES = `
trap '' TERM
load() { read -r weights epoch <out/model.pt; }
save() { { printf '%s ' $weights; sleep 4; echo $epoch; } >out/model.pt; }`;

/** While the file `early` exists, the mark comes before the save is closed. */
const STATUS_FILE = `
load() { read -r weights epoch <out/model.pt; }
train() { for step in 1 2; do sleep 3; echo $step >out/progress.json; done; }
save() { exec 3>out/model.pt; echo $weights $epoch >&3; [ -e early ] || exec 3>&-; }`;

/** It knows nothing of gpumesh. The best model follows the named file, and a status file and a log change all the time. */
const UNCHANGED = `${TWO_FILES}
load() { weights=$(cat out/model.pt); epoch=$(cat out/optimizer.pt); cmp out/model.pt out/best.pt; }
train() { for step in $(seq 12); do sleep 1; put eta.json $step; echo $step >>out/log.txt; done; }
afterSave() { sleep 1; put best.pt $weights; }`;

const training = (functions: string): string => `set -e
if [ "$GPUMESH_NODE_INDEX" != 0 ]; then until [ -e finished ]; do sleep 1; done; exit; fi
train() { sleep 4; }
afterSave() { touch "$GPUMESH_CHECKPOINT_MARK"; }
${functions}
weights=0 epoch=0 last=100
if [ -e out/model.pt ]; then load; last=$((epoch + 1)); echo resumed; fi
while [ $epoch -lt $last ]; do
  train; weights=$((weights + 1)) epoch=$((epoch + 1))
  save; afterSave
done
echo "weights $weights, epoch $epoch"; touch finished`;

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: POOLS.length, slots: 2, pool: (number) => POOLS[number - 1] ?? "" });
  chmodSync(mesh.dir, 0o755);
  for (const pool of new Set(POOLS)) {
    await mesh.client.setPool(pool, "{preemption: fair, minRunTime: 0s}");
    for (const folder of [join(mesh.dir, pool), join(mesh.dir, pool, "out")]) {
      mkdirSync(folder);
      chmodSync(folder, 0o777);
    }
  }
  for (const user of ["ada", "bob"]) {
    const { token } = await mesh.client.setPerson(user, { role: "contributor", login: true });
    await gpumesh(user, mesh.dir, ["login", token]);
  }
});
afterAll(() => mesh?.stop());

it.concurrent(
  "a job that saves in two files resumes from a marked snapshot",
  async ({ expect }) => {
    await endsRight(expect, await compete("two-files", TWO_FILES, "--upload"));
  },
  TEST_MS_MAX,
);

it.concurrent(
  "a gang that overwrites its model on shared storage is stopped at a mark",
  async ({ expect }) => {
    await endsRight(expect, await compete("gang", OVERWRITES, "--no-upload"));
  },
  TEST_MS_MAX,
);

it.concurrent(
  "a job with a status file runs on while its save is open, and is stopped at a later mark",
  async ({ expect }) => {
    const early = join(mesh.dir, "status", "early");
    writeFileSync(early, "");
    const jobs = await compete("status", STATUS_FILE, "--no-upload");
    const isCalledOff = async (): Promise<boolean> =>
      JSON.stringify(await mesh.client.why(jobs.waiting)).includes("out/model.pt is open for writing");
    await mesh.until(isCalledOff, "the stop to be called off", PREEMPTED_MS_MAX);
    expect(await mesh.client.job(jobs.victim)).toMatchObject({
      state: "running",
      attempts: [{ outcome: "" }],
    });
    rmSync(early);
    await endsRight(expect, jobs);
  },
  TEST_MS_MAX,
);

it.concurrent.for([
  ["named", "--upload"],
  ["named-shared", "--no-upload"],
] as const)(
  "an unchanged program is preempted after its named mark, and keeps its best model: %s",
  { timeout: TEST_MS_MAX },
  async ([pool, upload], { expect }) => {
    await endsRight(expect, await compete(pool, UNCHANGED, `${upload} --checkpoint-mark optimizer.pt`));
  },
);

interface Jobs {
  readonly victim: number;
  readonly waiting: number;
}

/** Ada fills the pool with the training and a job that never saves. Then Bob asks for one slot. */
async function compete(pool: string, functions: string, options: string): Promise<Jobs> {
  const folder = join(mesh.dir, pool);
  writeFileSync(join(folder, "train.sh"), training(functions));
  const submit = async (user: string, words: string): Promise<number> =>
    Number(await gpumesh(user, folder, `run --detach --pool ${pool} --slots 1 ${words}`.split(" ")));
  const nodes = `--nodes ${POOLS.filter((name) => name === pool).length}`;
  await mesh.inState(await submit("ada", `${nodes} --no-upload -- sleep 900`), "running");
  const victim = await submit("ada", `${nodes} ${options} --checkpoint out -- sh train.sh`);
  await mesh.inState(victim, "running");
  return { victim, waiting: await submit("bob", "--no-upload -- true") };
}

async function endsRight(expect: ExpectStatic, { victim, waiting }: Jobs): Promise<void> {
  await mesh.client.wait(waiting, { signal: AbortSignal.timeout(PREEMPTED_MS_MAX) }).catch(async () => {
    throw new Error(`job ${waiting} still waits: ${JSON.stringify(await mesh.client.why(waiting))}`);
  });
  const { attempts } = await mesh.succeeded(victim);
  expect(attempts.map(({ outcome }) => outcome)).toEqual(["preempted", "succeeded"]);
  expect(await mesh.log(victim)).toMatch(/^resumed\nweights (\d+), epoch \1\n$/);
}

async function gpumesh(user: string, cwd: string, words: readonly string[]): Promise<string> {
  const env = { ...process.env, GPUMESH_AGENT: "off", GPUMESH_CONTEXT: join(mesh.dir, user) };
  const { stdout } = await promisify(execFile)(process.execPath, [cliProgram, ...words], { cwd, env });
  return stdout;
}
