import { afterEach, beforeEach, expect, it } from "vitest";
import { TestBench } from "../cli.fixture.ts";

const bench = new TestBench();
beforeEach(() => bench.begin());
afterEach(() => bench.end());

it("events warns of a limit that the mesh replaces", async () => {
  await bench.serve({ ListEvents: (_, reply) => reply(null, { events: [] }) });
  expect(await bench.run(["events", "--limit", "1000"])).toMatchObject({ exitCode: 0, stderr: "" });
  const ran = await bench.run(["events", "--limit", "1001"]);
  expect(ran.exitCode).toBe(0);
  expect(ran.stderr).toContain("warning: --limit 1001 counts as 1000");
});

const sweep = { name: "s", parameters: { A: { values: [1] } }, job: { command: "a" } };
const range = { A: { start: 1, end: 9, step: 2 } };

it.each([
  ["the command goes on", { command: "a\nb", failFast: false }],
  ["the command goes on", { ...sweep, job: { command: "a\nb", failFast: false } }],
  ["seed has no effect", { ...sweep, seed: 2 }],
  ["parameters.A.step has no effect", { ...sweep, search: "random", trials: 2, parameters: range }],
  ["parameters.A.scale has no effect", { ...sweep, parameters: { A: { values: [1], scale: "log" } } }],
  ["minRunTime has no effect", { preemption: "priority", minRunTime: "1h" }],
  ["defaults.onHang has no effect", { defaults: { onHang: "fail", hangAfter: "never" } }],
  ["setupTask goes on", { setupTask: { commandLine: "a\nb" } }],
  ["health check disk goes on", { healthChecks: [{ name: "disk", commandLine: "a\nb" }] }],
  ["prolog goes on", { prolog: "a\nb" }],
  ["epilog goes on", { epilog: { commandLine: "a\nb" } }],
])("job validate accepts a file, and warns that %s", async (warning, file) => {
  const ran = await bench.run(["job", "validate", "-"], JSON.stringify(file));
  expect(ran.stderr).toContain(`warning: ${warning}`);
  expect(ran.exitCode).toBe(0);
  expect(ran.stdout).not.toContain("warning");
});
