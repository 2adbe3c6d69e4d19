import type { TestProject } from "vitest/node";
import { TestMesh, type MeshLocation } from "./test-mesh.ts";

declare module "vitest" {
  interface ProvidedContext {
    readonly mesh: MeshLocation;
  }
}

/** Starts the mesh of `borrowMesh`, before the first file of its suite. Returns what stops it. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const mesh = await TestMesh.start({ daemons: 3, slots: 2 });
  project.provide("mesh", mesh.location);
  return () => mesh.stop();
}
