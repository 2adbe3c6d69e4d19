// Needs: root, network namespaces, loop devices, frameworks, debootstrap
import { afterAll, beforeAll, expect, it } from "vitest";
import { parseJsonOutput } from "../install/json-output.ts";
import { Lab } from "./lab.ts";
import { Training } from "./training.ts";

/** A save of this age must survive. */
const SAVE_AGE_MS = 15_000;
const POLL = { interval: 1_000, timeout: 120_000 };
const WEIGHTS = /FINAL weights \w{64}/;

const LOCALLY = `python gen.py 8001 & gen=$!; python reward.py 8002 & reward=$!
for port in 8001 8002; do until (: </dev/tcp/127.0.0.1/$port) 2>/dev/null; do sleep 0.2; done; done
STEP_SECONDS=0 torchrun --nproc-per-node 2 train.py 127.0.0.1:8001 127.0.0.1:8002; kill $gen $reward`;

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ sshfs: true, gpus: 2 });
});
afterAll(() => lab?.remove());

it("servers and a trainer outlast a lost server, a preemption and a new leader, with the weights of an undisturbed run", async ({
  onTestFailed,
}) => {
  const localShell = await lab.checkOut("post-training");
  const undisturbed = WEIGHTS.exec(await localShell(`{ ${LOCALLY}; }`))?.[0];
  expect(undisturbed).toBeDefined();

  const shell = await lab.checkOut("post-training");
  const training = new Training(shell, "gpumesh job submit grpo.yaml && gpumesh logs -f grpo");
  onTestFailed(async () => console.error(`${training.output}\n${await lab.diagnose("grpo")}`));
  expect(await training.firstStep(1)).toBe(0);

  const { components } = await lab.job("grpo");
  const server = lab.machine(components.find(({ name }) => name === "gen")?.nodes[0] ?? "");
  const beforeLoss = await training.savedStep(1, SAVE_AGE_MS);
  await server.off();
  await expect.poll(() => lab.isWhole(), POLL).toBe(false);
  await server.on();
  expect(await training.firstStep(2)).toBeGreaterThanOrEqual(beforeLoss);

  await training.nextSave();
  await shell("gpumesh run --name urgent --priority high --gpus 2 -- true");
  const afterPreemption = await training.firstStep(3);
  expect(training.output).toContain(`stops at step ${afterPreemption} with reward`);

  const { leader } = parseJsonOutput(await shell("gpumesh status --output json")) as { leader: string };
  await lab.machine(leader).does("sudo systemctl restart gpumesh");

  expect(WEIGHTS.exec(await training.ended)?.[0]).toBe(undisturbed);
  const { attempts } = await lab.job("grpo");
  expect(attempts.map(({ outcome }) => outcome)).toEqual(["retried", "preempted", "succeeded"]);
  expect(await lab.listFolderWarnings("grpo")).toEqual([]);
  for (const worker of lab.workers) {
    const listLeft = async () =>
      (await worker.processes()).filter((line) => /python|sshfs|sftp-server/.test(line));
    await expect.poll(listLeft, POLL).toEqual([]);
    expect(await worker.does("cat /proc/mounts")).not.toContain("gpumesh/volumes");
  }
});
