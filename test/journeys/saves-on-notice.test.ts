// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

const NOTICE_MS = 30_000;

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ sshfs: true, spot: true });
});
afterAll(() => lab?.remove());

const listSteps = (output: string): readonly string[] => output.match(/took step \d+/g) ?? [];
const listEndings = (output: string): readonly string[] =>
  output.match(/FINAL step \d+ weights \w+|NEXT/g)?.toSorted() ?? [];

const GANG = "--nodes 2 --shared";

// Each program has two ranks with loader workers. Each spot notice takes a node away, so the gangs come first.
it.for([
  { name: "lightning", stop: "requeue", options: GANG, program: "torchrun with_lightning.py" },
  { name: "loop", stop: "spot notice", options: `${GANG} --saves-on-notice`, program: "torchrun loop.py" },
  {
    name: "trainer",
    stop: "spot notice",
    options: "--env ACCELERATE_TORCH_DEVICE=cpu --saves-on-notice",
    program: "torchrun --nproc-per-node 2 trainer.py",
  },
])(
  "the recipe $name repeats no step after a $stop, and ends with the same weights",
  async ({ name, stop, options, program }, { onTestFailed }) => {
    const shell = await lab.checkOut("saves-on-notice");
    const run = (more: string): string =>
      `gpumesh run ${options} --checkpoint out ${more} -- '${program} && echo NEXT'`;
    const undisturbed = await shell(run("--env STEP_SECONDS=0"));
    expect(listEndings(undisturbed)).toContain("NEXT");

    const training = new Training(shell, run(`--name ${name}`));
    onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose(name)}`));
    expect(await training.firstStep(1)).toBe(0);
    const firstNode = (await lab.job(name)).attempts[0]?.parts[0]?.node ?? "";
    if (stop === "requeue") await shell(`gpumesh job requeue ${name}`);
    else lab.announceEviction(firstNode, new Date(Date.now() + NOTICE_MS));
    expect(await training.firstStep(2)).toBeGreaterThan(0);
    await training.ended;
    expect(listSteps(training.output)).toEqual(listSteps(undisturbed));
    expect(listEndings(training.output)).toEqual(listEndings(undisturbed));
    expect((await lab.job(name)).evictions).toBe(stop === "requeue" ? 0 : 1);

    expect(await shell(`gpumesh run --resume-from ${name} -- ls out`)).toContain("final.pt");
    const repeated = await shell(run(`--resume-from ${name}`));
    expect(listEndings(repeated)).toEqual(listEndings(undisturbed));
  },
);
