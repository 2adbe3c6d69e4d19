// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

const POOL_FILE = "{preemption: fair, minRunTime: 0s}";
const POLL = { interval: 2_000, timeout: 400_000 };
const PREEMPTED = /attempt 1 was preempted: job \d+ of colleague \(fair share\)/;

/** Jobs without a checkpoint. Of three nodes with 4 GPUs, they leave one GPU on host-4 and one on host-5. */
const FILLERS = [
  { name: "ends-4", node: "host-4", gpus: 3 },
  { name: "stays-5", node: "host-5", gpus: 3 },
  { name: "stays-6", node: "host-6", gpus: 1 },
  { name: "ends-6", node: "host-6", gpus: 3 },
];

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ gpus: 4 });
  await lab.owner.does(`echo '${POOL_FILE}' >pool.yaml && gpumesh pool set default -f pool.yaml`);
});
afterAll(() => lab?.remove());

it("a gang is preempted for a colleague, moved for a wide job, and ends with the weights of an undisturbed run", async ({
  onTestFailed,
}) => {
  const localShell = await lab.checkOut("sharded");
  await localShell("STEP_SECONDS=0 torchrun --nproc-per-node 2 train.py");
  const undisturbed = await localShell("python -W ignore eval.py");
  expect(undisturbed).toMatch(/score \d/);

  const shell = await lab.checkOut("sharded");
  const colleague = await lab.addContributor("colleague");
  for (const { name, node, gpus } of FILLERS)
    await shell(
      `gpumesh run -d --name ${name} --set 'nodeNames.only=["${node}"]' --gpus ${gpus} -- sleep 1h`,
    );
  // Without a choice about sharing, the job gets a checkpoint warning, which protects it from preemption.
  const options =
    "--nodes 2 --gpus 1 --no-shared --checkpoint . --checkpoint-mark 'out/step-*/.metadata' --env STEP_SECONDS=2";
  const training = new Training(shell, `gpumesh run --name train ${options} -- torchrun train.py`);
  onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose("train")}`));
  expect(await training.firstStep(1)).toBe(0);

  await shell("gpumesh run -d --name wide --gpus 4 -- true");
  // The gang counts as resumable from its first mark on.
  await expect
    .poll(() => colleague("gpumesh pool show default"), POLL)
    .toMatch(/resumable +2 of 12 busy GPUs/);
  expect(await colleague("gpumesh pool show default")).toMatch(
    /exempt +10 GPUs of .*has not said that it resumes/,
  );

  // The job runs until it is cancelled, so that both users can look.
  await colleague("gpumesh run -d --name test --gpus 1 --time 5m -- sleep 4m");
  expect(await colleague("gpumesh ps")).toMatch(/its turn comes at /);
  expect(await colleague("gpumesh job why test")).toMatch(
    /can be preempted for fair share.*Estimated start/s,
  );
  await expect.poll(() => shell("gpumesh ps"), POLL).toMatch(PREEMPTED);
  expect(await shell("gpumesh job why train")).toMatch(PREEMPTED);
  expect(await shell("gpumesh events")).toContain("(train) was preempted, and waits again");
  await expect.poll(() => colleague("gpumesh ps"), POLL).toMatch(/ test +running /);
  await colleague("gpumesh cancel test");
  const afterPreemption = await training.firstStep(2);
  expect(afterPreemption).toBeGreaterThan(0);

  // Six GPUs become free, but on no node all four.
  await shell("gpumesh cancel ends-4 ends-6");
  expect(await training.firstStep(3)).toBeGreaterThan(afterPreemption);
  await shell("gpumesh job wait wide && gpumesh cancel stays-5 stays-6");

  expect(await training.ended).toMatch(PREEMPTED);
  const { attempts } = await lab.job("train");
  const ends = attempts.map(({ outcome, reason, parts }) => ({
    outcome,
    reason,
    nodes: parts.map(({ node }) => node).toSorted(),
  }));
  expect(ends).toMatchObject([
    { outcome: "preempted", reason: expect.stringContaining("(fair share)"), nodes: ["host-4", "host-5"] },
    { outcome: "moved", reason: expect.stringContaining("(consolidation)"), nodes: ["host-4", "host-5"] },
    { outcome: "succeeded", nodes: ["host-5", "host-6"] },
  ]);
  await shell("gpumesh run --inputs-from train -- python eval.py >~/scores");
  expect(await shell("cat ~/scores")).toBe(undisturbed);
});

it("a user's only gang yields to a short test, and no endless job gets its GPUs meanwhile", async () => {
  const shell = await lab.checkOut("sharded");
  const tester = await lab.addContributor("tester");
  const counter =
    'n=$(cat out/n || echo 0); echo from $n; trap "echo \\$n >out/n; exit 0" TERM; while :; do sleep 1; n=$((n + 1)); done';
  await shell(
    `gpumesh run -d --name only --nodes 3 --gpus 4 --no-shared --checkpoint out --saves-on-notice -- '${counter}'`,
  );
  await expect.poll(async () => (await lab.job("only")).state, POLL).toBe("running");

  await tester("gpumesh run -d --name endless --gpus 1 -- sleep 1h");
  expect(await tester("gpumesh job why endless")).toMatch(/leave most of its GPUs idle.*--time 1h/s);
  expect(await tester("gpumesh run --gpus 1 --time 5m -- echo tested")).toContain("tested");

  await expect.poll(() => shell("gpumesh job logs only"), POLL).toMatch(/from [1-9]/);
  expect(await tester("gpumesh ps")).toMatch(/ endless +queued /);
});
