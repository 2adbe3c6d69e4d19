import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TestMesh } from "../harness/test-mesh.ts";
import { repositoryRoot } from "../machine.ts";
import { installRelease, LAST_RELEASE, type Release } from "./release.ts";

/** The release that benchmarks compare this checkout with. */
export const BASELINE: Release = LAST_RELEASE;

/** Runs `work` with two equal meshes, both from source: one of the baseline, and one of this checkout. */
export async function sideBySide(
  options: Parameters<typeof TestMesh.start>[0],
  work: (released: TestMesh, present: TestMesh) => Promise<void>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "gm-release-"));
  const meshes: TestMesh[] = [];
  const start = async (root: string): Promise<TestMesh> => {
    const mesh = await TestMesh.start({ ...options, program: () => join(root, "daemon/main.js") });
    meshes.push(mesh);
    return mesh;
  };
  try {
    installRelease(join(folder, BASELINE), BASELINE);
    await work(await start(join(folder, BASELINE)), await start(repositoryRoot));
  } finally {
    await Promise.all(meshes.map((mesh) => mesh.stop()));
    rmSync(folder, { recursive: true });
  }
}
