import { globSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { EVENT_FILES } from "../../../daemon/agent/metrics/event-files.fixture.ts";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();

/** Runs one trial after the other. */
async function runSweep(values: string, command: string) {
  const created = await mesh.client.createSweep(`
    name: asha
    atOnce: 1
    metric: {name: val_loss, goal: minimize}
    earlyStopping: {firstRung: 2}
    parameters: {X: {values: ${values}}}
    job: {slotsPerNode: 1, command: ${JSON.stringify(command)}}
  `);
  const id = created.kind === "submitted" ? created.jobId : 0;
  return {
    sweep: () => mesh.client.sweep(id),
    trials: async () => (await mesh.client.jobs({ sweep: id })).jobs.toReversed(),
    end: () => mesh.until(async () => (await mesh.client.sweep(id)).ended === true, "the sweep to end"),
  };
}

it("shows the metric of a running trial, and stops worse trials early", async () => {
  const gate = join(mesh.dir, "trial-gate-");
  const { sweep, trials, end } = await runSweep(
    "[0.5, 2, nan]",
    `for e in 2 3; do echo epoch=$e val_loss=$PARAM_X >&2; done; until [ -e ${gate}$PARAM_X ]; do sleep 0.1; done; printf 'epoch=4 val_loss=1e-05' >&2`,
  );
  await mesh.until(async () => (await trials())[0]?.trial?.step === 3, "the first trial's value");
  writeFileSync(`${gate}0.5`, "");
  await end();
  const jobs = await trials();
  expect(jobs).toMatchObject([
    { name: "asha_0_x-0.5", state: "succeeded", trial: { value: "0.00001", step: 4 } },
    { state: "cancelled", reason: "stopped early at step 2: val_loss 2 ranked 2 of 2" },
    { state: "cancelled", trial: { value: "NaN", stoppedEarly: true } },
  ]);
  expect(await sweep()).toMatchObject({ stoppedEarly: 2, bestJobId: jobs[0]?.id });
  const [curve = ""] = globSync(`${mesh.dir}/**/${jobs[0]?.id}.1/usage/metric.csv`);
  expect(readFileSync(curve, "utf8")).toBe("step,value\n2,0.5\n3,0.5\n4,0.00001\n");
});

it("reports a metric that the first trial lacks, with the names in its event files and its output", async () => {
  const { sweep, end } = await runSweep(
    "[1]",
    `echo acc=1; mkdir runs; echo ${EVENT_FILES.torch.toString("base64")} | base64 -d > runs/events.out.tfevents.1`,
  );
  await end();
  expect((await sweep()).warning).toContain("reported no val_loss, only lr, val/loss, acc:");
});
