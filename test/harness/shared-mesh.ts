import { afterAll, inject } from "vitest";
import { TestMesh } from "./test-mesh.ts";

/**
 * The `sharedMesh` of the file's suite. The file has it to itself, and may only run jobs there. Those that it leaves are
 * cancelled.
 */
export async function borrowMesh(): Promise<TestMesh> {
  const mesh = await TestMesh.connect(inject("mesh"));
  afterAll(async () => {
    const { jobs } = await mesh.client.jobs({ states: ["queued", "starting", "running"] });
    for (const { id } of jobs) await mesh.client.cancel(id);
    await mesh.untilWhole();
    mesh.client.close();
  });
  return mesh;
}
