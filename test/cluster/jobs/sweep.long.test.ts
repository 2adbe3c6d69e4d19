import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 12 });
});
afterAll(() => mesh?.stop());

it("a grid sweep of 60 trials runs to its end, and the failed trials are submitted again", async () => {
  const mended = join(mesh.dir, "mended");
  const file = `
    name: search
    atOnce: 8
    parameters:
      LR: {start: 0.0001, end: 1, count: 5, scale: log}
      BATCH: {values: [16, 32, 64, 128]}
      OPT: {values: [sgd, adam, lamb]}
    job:
      slotsPerNode: 1
      environmentVariables: {MENDED: "${mended}"}
      customToolkitSettings:
        commandLine: |
          echo "loss=$PARAM_LR of parameters['OPT']"
          [ "$PARAM_OPT$PARAM_BATCH" != lamb128 ] || [ -e "$MENDED" ] || exit 3
  `;
  const requestId = "sweep-search";
  const created = await mesh.client.createSweep(file, { requestId });
  const id = created.kind === "submitted" ? created.jobId : 0;
  expect(await mesh.client.createSweep(file, { requestId })).toMatchObject({ kind: "submitted", jobId: id });

  const ended = async (states: Readonly<Record<string, number>>): Promise<void> => {
    await mesh.until(async () => {
      const { trialsByState } = await mesh.client.sweep(id);
      const { succeeded = 0, failed = 0, ...others } = trialsByState;
      expect(Object.values(others).reduce((sum, count) => sum + count, 0)).toBeLessThanOrEqual(8);
      return succeeded + failed === 60;
    }, "all trials to end");
    expect((await mesh.client.sweep(id)).trialsByState).toEqual(states);
  };
  await ended({ succeeded: 55, failed: 5 });
  const { jobs } = await mesh.client.jobs({ sweep: id });
  expect(new Set(jobs.map(({ name }) => name)).size).toBe(60);
  for (const job of jobs) {
    const { LR, BATCH, OPT } = job.trial?.parameters ?? {};
    expect(job.exitCode).toBe(OPT === "lamb" && BATCH === "128" ? 3 : 0);
    if (job.trial?.index === 7) expect(await mesh.log(job.id)).toBe(`loss=${LR} of ${OPT}\n`);
  }

  expect(existsSync(mended)).toBe(false);
  writeFileSync(mended, "");
  await mesh.client.resubmitSweep(id);
  await ended({ succeeded: 60 });
});
