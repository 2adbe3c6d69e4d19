import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestMesh } from "./test-mesh.ts";

/** Several versions of gpumesh on one machine. Each node of a test mesh runs one of them. */
export class Versions {
  /** Contains a folder named after each version, and for each node a link to the version that it runs. */
  readonly dir: string = mkdtempSync(join(tmpdir(), "gm-versions-"));

  folder(version: string): string {
    return join(this.dir, version);
  }

  /** The program of the node's daemon. */
  program(node: string): string {
    return join(this.dir, node, "daemon/main.js");
  }

  /** Lets the node run this version from its next start on. */
  choose(node: string, version: string): void {
    const link = join(this.dir, node);
    rmSync(link, { force: true });
    symlinkSync(version, link);
  }

  /** Restarts the node's daemon with this version. Resolves once the daemon is back in the mesh. */
  async restart(mesh: TestMesh, node: string, version: string): Promise<void> {
    this.choose(node, version);
    await mesh.daemon(node).stop();
    await mesh.daemon(node).start();
    await mesh.until(async () => {
      const found = (await mesh.client.nodes()).find(({ name }) => name === node);
      return found?.version === version && found.state !== "unhealthy";
    }, `${node} with version ${version}`);
  }

  remove(): void {
    rmSync(this.dir, { recursive: true });
  }
}
