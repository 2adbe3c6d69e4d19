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

// Each case takes a worker away, so the gang comes first.
it.for([
  { name: "loop", options: "--nodes 2 --shared", program: "torchrun loop.py" },
  { name: "trainer", options: "", program: "python trainer.py" },
])(
  "the $name of the recipe repeats no step after a spot notice, and ends with the same weights",
  async ({ name, options, program }, { onTestFailed }) => {
    const shell = await lab.checkOut("saves-on-notice");
    const run = (more: string): string => `gpumesh run ${options} ${more} -- '${program} && echo NEXT'`;
    const undisturbed = await shell(run("--checkpoint out --env STEP_SECONDS=0"));
    expect(listEndings(undisturbed)).toContain("NEXT");

    const training = new Training(shell, run(`--name ${name} --checkpoint out --saves-on-notice`));
    onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose(name)}`));
    expect(await training.firstStep(1)).toBe(0);
    const evicted = (await lab.job(name)).attempts[0]?.parts[0]?.node ?? "";
    lab.announceEviction(evicted, new Date(Date.now() + NOTICE_MS));
    expect(await training.firstStep(2)).toBeGreaterThan(0);
    await training.ended;
    expect(listSteps(training.output)).toEqual(listSteps(undisturbed));
    expect(listEndings(training.output)).toEqual(listEndings(undisturbed));
    expect((await lab.job(name)).evictions).toBe(1);

    expect(await shell(`gpumesh run --resume-from ${name} -- ls out`)).toContain("final.pt");
    const repeated = await shell(run(`--resume-from ${name}`));
    expect(listEndings(repeated)).toEqual(listEndings(undisturbed));
  },
);
