// Needs: python
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { describeJob } from "../../cli/commands/job/describe-job.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";

/** Saves once, which takes two seconds. */
const script = `import gpumesh, os, time
with gpumesh.saving():
    os.makedirs(os.path.join(os.environ["GPUMESH_CHECKPOINT_DIR"], "step-1"), exist_ok=True)
    with open(os.path.join(os.environ["GPUMESH_CHECKPOINT_DIR"], "step-1", "weights"), "w") as file:
        time.sleep(2)
        file.write("saved")
time.sleep(600)
`;

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 2, spot: (number) => number === 2 });
});
afterAll(() => mesh?.stop());

it("a job is told how often to save, from its own save and from what another job of its pool has met", async () => {
  const onSpot = { spot: "only", slotsPerNode: 1 };
  const other = await mesh.submit({ ...onSpot, launch: { everyNode: { commandLine: "sleep 600" } } });
  await mesh.inState(other, "running");
  await mesh.client.drain(["n2"], { deadlineAfterMs: 1 });
  await mesh.inState(other, "queued");
  await mesh.client.resume(["n2"]);

  writeFileSync(join(mesh.dir, "train.py"), script);
  const commandLine = `PYTHONPATH=${join(repositoryRoot, "clients/python")} python3 -B ${join(mesh.dir, "train.py")}`;
  const id = await mesh.submit({
    ...onSpot,
    checkpoint: { path: "steps" },
    launch: { everyNode: { commandLine } },
  });
  await mesh.until(async () => (await mesh.client.job(id)).saveMs > 0, "the time of the save", 90_000);
  const job = await mesh.client.job(id);
  // The clock of a file system ticks every few ms.
  expect(job.saveMs).toBeGreaterThan(1_900);
  expect(describeJob(job)).toMatch(
    /^interruptions +none yet; pool average without preemptions: one every \d+\w+\nbest to save +every 1m, since a save takes \d+s$/m,
  );
});
