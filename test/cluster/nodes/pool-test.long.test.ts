// Needs: python
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { poolTest } from "../../harness/pool-test.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 3, slots: 1 });
});
afterAll(() => mesh?.stop());

/** Options under which the nodes have no Python, except that n2 runs this script in place of the test's own. */
function withPython(script?: string): readonly string[] {
  const bin = mkdtempSync(join(mesh.dir, "bin-"));
  const body =
    script === undefined ? "exit 127" : `[ $GPUMESH_NODE = n2 ] || exit 127\n[ $1 = -c ] && exit\n${script}`;
  for (const name of ["python3", "python"])
    writeFileSync(join(bin, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  return ["--env", `PATH=${bin}:$PATH`];
}

it("nodes without Python measure all-reduce over TCP, in a job that succeeds", async () => {
  const ran = await poolTest(mesh, "default", "--json", ...withPython());
  expect(ran.exitCode, ran.stdout + ran.stderr).toBe(0);
  expect(ran.stderr).toContain("round 3 of 3");
  const report = JSON.parse(ran.stdout) as { jobId: number; allReduce: object[] };
  expect(report).toMatchObject({ passed: true, backend: "tcp", skipped: [] });
  expect(report.allReduce.at(-1)).toMatchObject({ kind: "measured", nodes: ["n1", "n2", "n3"] });
  await mesh.succeeded(report.jobId);
});

it("a broken node is named with its step, and the report file has its output", async () => {
  await mesh.untilWhole();
  const broken = withPython("echo details; echo 'ImportError: libcudnn.so.9' >&2; exit 1");
  const { exitCode, stdout } = await poolTest(mesh, "default", "--report", "report.json", ...broken);
  expect(stdout).toContain("FAILED n2 at step software: ImportError: libcudnn.so.9");
  expect(stdout).toMatch(/n1 \+ n3 +tcp +\d/);
  expect(exitCode).toBe(1);
  expect(readFileSync(join(mesh.dir, "report.json"), "utf8")).toContain('"details"');
});

it("Ctrl-C during a step cancels the job", async () => {
  await mesh.untilWhole();
  const begun = join(mesh.dir, "begun");
  const running = poolTest(mesh, "default", ...withPython(`touch ${begun}; sleep 600`));
  await mesh.until(() => existsSync(begun), "the step to begin");
  running.interrupt();
  const { exitCode, stderr } = await running;
  expect(exitCode).toBe(130);
  await mesh.inState(Number(/as job (\d+)/.exec(stderr)?.[1]), "cancelled");
});

it.each([
  ["defualt", 1, "there is no pool defualt; pools: default"],
  ["default --report missing/report.json", 2, "--report: cannot write"],
])("pool test %s is refused", async (words, exitCode, message) => {
  const ran = await poolTest(mesh, ...words.split(" "));
  expect(ran.stderr).toContain(message);
  expect(ran.exitCode).toBe(exitCode);
});

it("busy and drained nodes are skipped, and a test of no node fails", async () => {
  await mesh.untilWhole();
  await mesh.client.drain(["n1", "n3"], { reason: "new fans" });
  const id = await mesh.submit({ command: "sleep 600" });
  await mesh.inState(id, "running");
  const none = await poolTest(mesh, "default");
  expect(none.stdout).toContain("no node is free");
  expect(none.exitCode).toBe(1);

  await mesh.client.resume(["n1"]);
  const { exitCode, stdout } = await poolTest(mesh, "default", ...withPython());
  expect(stdout).toContain(`Skipped n2: busy with job ${id}`);
  expect(stdout).toMatch(/Skipped n3: drained .*new fans/);
  expect(stdout).toContain("the network was not tested");
  expect(stdout).toContain("passed: 1 of 3 nodes tested");
  expect(exitCode).toBe(0);
});
