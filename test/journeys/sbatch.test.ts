// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

const NOTICE_STEP = 11;
/** As on AWS. */
const NOTICE_MS = 120_000;

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ sshfs: true, spot: true });
});
afterAll(() => lab?.remove());

it("Lightning under srun saves at a spot notice, requeues itself, and continues on another node", async ({
  onTestFailed,
}) => {
  const shell = await lab.checkOut("sbatch");
  // Debian's profile puts this folder on PATH.
  await shell("gpumesh slurm install ~/.local/bin");
  const submitted = await shell(`LONG_STEP=${NOTICE_STEP} sbatch train.sbatch`);
  expect(submitted).toContain("Submitted batch job 1\n");
  expect(submitted).toContain("gpumesh job logs -f 1\n");

  const training = new Training(shell, "gpumesh job logs -f 1");
  onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose("train")}`));
  /** The weights that the ranks have reported with an event. */
  const weights = (event: string, step: number): readonly string[] =>
    training.output.match(new RegExp(`(?<=${event} step ${step} with weights )\\S+`, "g")) ?? [];
  expect(await training.firstStep(1)).toBe(0);
  await expect.poll(() => weights("trains", NOTICE_STEP), { timeout: 120_000 }).toHaveLength(2);

  // The first node has the job's folder.
  const evicted = (await lab.job("train")).attempts[0]?.parts[0]?.node ?? "";
  lab.announceEviction(evicted, new Date(Date.now() + NOTICE_MS));
  await expect
    .poll(async () => (await lab.job("train")).attempts, { interval: 3_000, timeout: NOTICE_MS })
    .toHaveLength(2);
  await lab.machine(evicted).off();

  expect(await training.ended).toContain("Requeued SLURM job: 1\n");
  const [atNotice] = weights("trains", NOTICE_STEP);
  expect(weights("starts at", NOTICE_STEP)).toEqual([atNotice, atNotice]);
  expect(weights("ends at", 30)).toHaveLength(2);
  const { attempts } = await lab.job("train");
  expect(attempts.map(({ outcome }) => outcome)).toEqual(["moved", "succeeded"]);
  expect(await lab.listFolderWarnings("train")).toEqual([]);
  expect(await shell("sacct -X -n -P -o State,ExitCode -j 1")).toBe("COMPLETED|0:0\n");
  const fetched = await shell("gpumesh job files get 1 >/dev/null && find . -type f -printf '%f\\n'");
  expect(fetched.split("\n")).toEqual(expect.arrayContaining(["hpc_ckpt_1.ckpt", "slurm-1.out"]));
});

it("torchrun under srun meets by c10d without DNS, and the script reads the files of both nodes", async () => {
  const shell = await lab.checkOut("sbatch");
  const output = await shell('gpumesh job logs -f "$(gpumesh job submit torchrun.sbatch)"');
  expect(output).toContain("rank 0 counts 2\nrank 1 counts 2\n");
});

it("tasks keep the uploaded folder while each daemon of the job restarts", async () => {
  const shell = await lab.checkOut("sbatch");
  const id = (await shell("gpumesh job submit count.sbatch 2>/dev/null")).trim();
  const log = () => shell(`gpumesh job logs ${id}`);
  await expect.poll(log, { interval: 1_000, timeout: 120_000 }).toMatch(/(task . counts\n){2}/);
  for (const { node } of (await lab.job("count")).attempts[0]?.parts ?? [])
    await lab.machine(node).does("sudo systemctl restart gpumesh");
  await shell(`gpumesh slurm scancel --batch --signal USR1 ${id}`);
  expect(await shell(`gpumesh job logs -f ${id}`)).toMatch(/(task . has lost no line\n){2}/);
  expect((await lab.job("count")).attempts).toMatchObject([{ outcome: "succeeded" }]);
});
