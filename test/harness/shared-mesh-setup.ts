import type { TestProject } from "vitest/node";
import { testSuites } from "../suites.ts";
import { TestMesh, type MeshLocation } from "./test-mesh.ts";

declare module "vitest" {
  interface ProvidedContext {
    readonly mesh: MeshLocation;
  }
}

/** Starts the mesh of `borrowMesh`, before the first file of its suite. Returns what stops it. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const options = testSuites.find(({ name }) => name === project.name)?.sharedMesh;
  if (options === undefined) throw new Error(`the suite ${project.name} has no sharedMesh in test/suites.ts`);
  const mesh = await TestMesh.start(options);
  project.provide("mesh", mesh.location);
  return () => mesh.stop();
}
