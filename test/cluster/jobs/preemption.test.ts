import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 2 });
});
afterAll(() => mesh?.stop());

/**
 * Continues to count where the last attempt stopped. When it is told to stop, saving takes longer than a failed gang
 * gets.
 */
const COUNTER = `
step=$(cat "$AZ_BATCHAI_PREV_OUTPUT_model/step" 2>/dev/null || echo 0)
trap 'sleep 6; echo "$step" >"$AZ_BATCHAI_OUTPUT_model/step"; exit 1' TERM
echo "from $step"
while [ ! -e "$FINISH" ]; do step=$((step + 1)); sleep 0.05; done
`;

it("an urgent gang preempts two running jobs, which save their work and continue it later", async () => {
  const [script, finish] = [join(mesh.dir, "counter.sh"), join(mesh.dir, "finish")];
  writeFileSync(script, COUNTER);
  const counter = {
    schedulingPriority: "low",
    slotsPerNode: 2,
    environmentVariables: { FINISH: finish },
    outputDirectories: [{ id: "model", pathPrefix: join(mesh.dir, "out") }],
    customToolkitSettings: { commandLine: `exec sh ${script}` },
  };
  const counters = [
    await mesh.submit({ ...counter, name: "one" }),
    await mesh.submit({ ...counter, name: "two" }),
  ];
  for (const id of counters) {
    await mesh.inState(id, "running");
    await mesh.until(async () => (await mesh.log(id)) === "from 0\n", "it to count");
  }

  const urgent = await mesh.submit({
    name: "urgent",
    schedulingPriority: "high",
    nodeCount: 2,
    slotsPerNode: 2,
    customToolkitSettings: { commandLine: "true" },
  });
  await mesh.until(
    async () => (await mesh.client.job(urgent)).reason.includes("are being stopped"),
    "a place",
  );
  expect((await mesh.succeeded(urgent)).attempts).toHaveLength(1);

  for (const id of counters) await mesh.inState(id, "running");
  writeFileSync(finish, "");
  for (const id of counters) {
    const { attempts } = await mesh.succeeded(id);
    expect(attempts.map(({ outcome }) => outcome)).toEqual(["preempted", "succeeded"]);
    expect(attempts[0]?.reason).toContain(`job ${urgent} of admin (high) takes its place`);
    expect(await mesh.log(id)).toMatch(/^from [1-9]\d*\n$/);
  }
});

it("only what a job writes after SIGTERM counts as its save on notice, in a replicated directory and on shared storage", async () => {
  const programs = [
    { handler: "echo 2 >out/step", loss: /no work was lost/ },
    {
      handler: "echo bye >out/log.txt",
      loss: /resumes from the last \w+ \w+ out, at .* it declared no save in its last \w+/,
    },
  ];
  const jobs = [];
  for (const { handler, loss } of programs)
    for (const place of [
      {},
      { workingDirectory: mkdtempSync(join(mesh.dir, "shared-")), checkpoint: { path: "out", shared: true } },
    ]) {
      const command = `trap '${handler}; exit 0' TERM; mkdir -p out; echo 1 >out/step; echo saved; sleep 600 & wait`;
      const saving = { checkpoint: "out", savesOnNotice: true, ...place };
      const id = await mesh.submit({
        name: "saver",
        schedulingPriority: "low",
        slotsPerNode: 1,
        command,
        ...saving,
      });
      await mesh.inState(id, "running");
      await mesh.until(async () => (await mesh.log(id)) === "saved\n", "its first save");
      jobs.push({ id, loss });
    }

  const urgent = {
    name: "urgent",
    schedulingPriority: "high",
    nodeCount: 2,
    slotsPerNode: 2,
    command: "true",
  };
  await mesh.succeeded(await mesh.submit(urgent));
  for (const { id, loss } of jobs) {
    // A victim gives up its slots before its last snapshot is replicated, so it may end after the urgent job.
    await mesh.until(async () => (await mesh.client.job(id)).attempts.length > 1, "its next attempt");
    expect((await mesh.client.job(id)).attempts[0]?.reason).toMatch(loss);
  }
});
