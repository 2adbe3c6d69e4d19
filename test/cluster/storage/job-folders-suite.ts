import { execFile } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import type { TestMesh } from "../../harness/test-mesh.ts";

const RUN = "gpumesh run --gpus 0";
/** Saves in several blocks, keeps only its newest save, and makes the next one when the test says so. */
const TRAIN = `for step in 1 2 3 4; do
  until [ -e "$1/save-$step" ]; do sleep 0.05; done
  mkdir -p out/step-$step; head -c 9000000 /dev/urandom >out/step-$step/model.pt; echo $step >out/step-$step/number
  rm -rf out/step-$((step - 1))
  (cd out/step-$step; sha256sum model.pt number >sums); touch "$GPUMESH_CHECKPOINT_MARK"
done
until [ -e "$1/end" ]; do sleep 0.05; done`;

/** Runs a script in a project folder that has `train.sh`. */
export function runInProject({ dir, contextDir }: TestMesh, script: string) {
  const cwd = join(dir, "evaluation");
  mkdirSync(cwd, { recursive: true });
  writeFileSync(join(cwd, "train.sh"), TRAIN);
  const start = `gpumesh() { '${process.execPath}' '${cliProgram}' "$@"; }; set -e`;
  const env = { ...process.env, GPUMESH_CONTEXT: contextDir };
  return promisify(execFile)("bash", ["-c", `${start}; ${script}`], { cwd, env });
}

/** The guide's loop over the checkpoints of a running training, on a mesh that the caller has started. */
export function testEvaluationLoop(getMesh: () => TestMesh): void {
  const type = async (script: string): Promise<string> =>
    (await runInProject(getMesh(), script)).stdout.trim();
  const readLog = async (id: string): Promise<string> =>
    getMesh().log((await getMesh().succeeded(Number(id))).id);

  it("a loop evaluates each save of a running training, whole, although the training has pruned it", async () => {
    const mesh = getMesh();
    const orders = join(mesh.dir, "orders");
    mkdirSync(orders);
    const order = (name: string): void => writeFileSync(join(orders, name), "");
    const training = Number(
      await type(`${RUN} -d --name sft --upload --checkpoint out -- sh train.sh ${orders}`),
    );
    await expect(type(`${RUN} --data job://sft/out -- true`)).rejects.toThrow(
      `job wait ${training} --checkpoint`,
    );

    // The first submit comes three saves after its wait, when the training alone would have replaced that checkpoint.
    const loop = type(`while ckpt=$(gpumesh job wait sft --checkpoint --after "$ckpt"); do
      touch ${orders}/waited; until [ -e ${orders}/submit ]; do sleep 0.05; done
      ${RUN} -d --upload --data "$ckpt:model" -- "cd model/step-* && sha256sum --quiet -c sums && cat number"
    done`);
    for (const step of [1, 2, 3, 4]) {
      order(`save-${step}`);
      await mesh.client.waitForCheckpoint(training, step - 1);
      await mesh.until(() => existsSync(join(orders, "waited")), "the loop's first wait");
    }
    const newest = await type(
      `${RUN} -d --data job://sft/out/step-4,name=last -- 'cat $GPUMESH_DATA_last/number'`,
    );
    await expect(type(`${RUN} --data job://sft/out/step-1 -- true`)).rejects.toThrow(
      `save 4 of job ${training} has no files in out/step-1`,
    );
    order("submit");
    order("end");

    const evaluations = (await loop).split("\n");
    expect(await Promise.all([...evaluations, newest].map(readLog))).toEqual([
      "1\n",
      "2\n",
      "3\n",
      "4\n",
      "4\n",
    ]);
    const events = (await mesh.client.events({ job: training })).filter(
      ({ kind }) => kind === "job.checkpointed",
    );
    expect(events.map(({ text }) => text.split(": ").at(-1))).toEqual(
      [1, 2, 3, 4].map((number) => `job://${training}@save${number}/out`),
    );
  });
}
