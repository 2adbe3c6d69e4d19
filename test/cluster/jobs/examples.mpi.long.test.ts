// Needs: mpi
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";
import { repositoryRoot } from "../../machine.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 2, slots: 4 });
});
afterAll(() => mesh?.stop());

// test/compatibility runs those with a framework.
it.each([
  ["custom-toolkit", 3],
  ["every-node", 2],
  ["hello-mpi", 4],
])("the example %s runs", async (name, lines) => {
  const submitted = await mesh.client.submit(
    readFileSync(join(repositoryRoot, "examples", name, "job.yaml"), "utf8"),
  );
  if (submitted.kind === "faults") throw new Error(JSON.stringify(submitted.faults));
  await mesh.succeeded(submitted.jobId);
  expect((await mesh.log(submitted.jobId)).trimEnd().split("\n").length).toBeGreaterThanOrEqual(lines);
});
