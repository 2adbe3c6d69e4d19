// Needs: python
import { expect, it, onTestFinished } from "vitest";
import { poolTest } from "../../harness/pool-test.ts";
import { TestMesh } from "../../harness/test-mesh.ts";

it("pool test measures all-reduce between the nodes, and passes", async () => {
  // Of three nodes on a busy machine, one could count as slow.
  const mesh = await TestMesh.start({ daemons: 2, slots: 1 });
  onTestFinished(() => mesh.stop());

  const { exitCode, stdout, stderr } = await poolTest(mesh, "default", "--json");

  expect(exitCode, stdout + stderr).toBe(0);
  const report = JSON.parse(stdout) as { allReduce: object[] };
  expect(report).toMatchObject({ passed: true, skipped: [] });
  expect(report.allReduce.at(-1)).toMatchObject({ kind: "measured", nodes: ["n1", "n2"] });
});
