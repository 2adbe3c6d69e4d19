import { afterAll, beforeAll, expect, it } from "vitest";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

/** A save of this age must survive. */
const SAVE_AGE_MS = 30_000;

interface Journey {
  /** A folder of `projects`. Its eval.py prints a score and digests of the weights. */
  readonly project: string;
  /** Trains on the laptop, without gpumesh. */
  readonly locally: string;
  /** Trains in the job `train`, and streams its output. */
  readonly inMesh: string;
}

/** A training is moved off its first node, loses its first node, and is evaluated by a second job. */
export function itSurvivesMoveAndNodeLoss({ project, locally, inMesh }: Journey): void {
  let lab: Lab;
  beforeAll(async () => {
    lab = await Lab.start({ sshfs: true });
  });
  afterAll(() => lab?.remove());

  const firstNode = async (): Promise<string> =>
    (await lab.job("train")).attempts.at(-1)?.parts[0]?.node ?? "";

  it("resumes after a move and after a lost node, and ends with the weights of an undisturbed run", async ({
    onTestFailed,
  }) => {
    const localShell = await lab.checkOut(project);
    await localShell(`STEP_SECONDS=0 ${locally}`);
    const undisturbed = await localShell("python -W ignore eval.py");
    expect(undisturbed).toMatch(/score \d/);

    const shell = await lab.checkOut(project);
    const training = new Training(shell, inMesh);
    onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose("train")}`));
    expect(await training.firstStep(1)).toBe(0);

    const drained = await firstNode();
    const beforeMove = await training.savedStep(1, SAVE_AGE_MS);
    await lab.owner.does(`gpumesh node drain ${drained} --move`);
    expect(await training.firstStep(2)).toBeGreaterThanOrEqual(beforeMove);
    await lab.owner.does(`gpumesh node resume ${drained}`);

    const lost = await firstNode();
    const beforeLoss = await training.savedStep(2, SAVE_AGE_MS);
    await lab.machine(lost).off();
    expect(await training.firstStep(3)).toBeGreaterThanOrEqual(beforeLoss);

    await training.ended;
    const { attempts } = await lab.job("train");
    expect(attempts.map(({ outcome }) => outcome)).toEqual(["moved", "retried", "succeeded"]);
    expect(await lab.listFolderWarnings("train")).toEqual([]);
    await shell("gpumesh run --inputs-from train -- python eval.py >~/scores");
    expect(await shell("cat ~/scores")).toBe(undisturbed);
  });
}
