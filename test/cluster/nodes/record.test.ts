import { afterAll, beforeAll, expect, it } from "vitest";
import { readRun } from "../../../scheduler/simulate/run/recorded-run.ts";
import { replayRun } from "../../../scheduler/simulate/run/replay-run.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 2 });
});
afterAll(() => mesh?.stop());

it("the log of a stopped voter replays to the decisions that the mesh took", async () => {
  const job = { name: "short", slotsPerNode: 1, customToolkitSettings: { commandLine: "true" } };
  const jobs = await Promise.all(Array.from({ length: 6 }, () => mesh.submit(job)));
  for (const id of jobs) await mesh.succeeded(id);
  const daemon = await mesh.leader();
  await daemon.stop();
  const run = readRun(await daemon.run("record", "--data", daemon.folder));
  expect(run.filter(({ isIntact }) => !isIntact)).toEqual([]);
  const { decisions, ...same } = replayRun(run);
  expect(same).toEqual({ jobs: 6, others: [] });
  // Each job was placed at least once. A gang of one starts with its report, without a decision.
  expect(decisions).toBeGreaterThanOrEqual(6);
  expect(run.filter(({ command }) => command.kind === "startGang")).toEqual([]);
});
