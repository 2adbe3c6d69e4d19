import { afterAll, beforeAll, expect, it } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

let mesh: TestMesh;
beforeAll(async () => {
  mesh = await TestMesh.start({ daemons: 1, slots: 24 });
});
afterAll(() => mesh?.stop());

it("an array of 200 jobs runs to its end, and each job has its own exit code", async () => {
  const exitCode = "$((GPUMESH_ARRAY_INDEX % 20 == 7 ? 1 + GPUMESH_ARRAY_INDEX / 20 : 0))";
  const array = await mesh.submit({
    name: "many",
    array: "0-199%20",
    slotsPerNode: 1,
    customToolkitSettings: { commandLine: `exit ${exitCode}` },
  });
  const ended = await mesh.client.wait(array);
  expect(ended).toMatchObject({ state: "failed", reason: "10 failed, 190 succeeded" });

  const { jobs } = await mesh.client.jobs({ array });
  expect(jobs.map(({ member }) => member?.index).toReversed()).toEqual([...Array(200).keys()]);
  const failed = jobs.flatMap(({ state, exitCode: code, member }) =>
    state === "failed" ? [[member?.index, code]] : [],
  );
  expect(failed.toReversed()).toEqual(Array.from({ length: 10 }, (_, nth) => [7 + 20 * nth, 1 + nth]));
});
