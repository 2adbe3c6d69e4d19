import { mkdirSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { DataFolder, type DaemonConfig } from "../setup/data-folder.ts";
import { Scratch } from "./scratch.ts";

it("refuses the scratch folder of another node", () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "gm-scratch-"));
  const open = (name: string): string | null => {
    const folder = new DataFolder(join(root.path, name));
    mkdirSync(folder.path, { recursive: true });
    return new Scratch(folder, { name, meshId: "m1", scratch: join(root.path, "nfs") } as DaemonConfig)
      .problem;
  };
  expect(["n1", "n2", "n1"].map(open)).toEqual([null, expect.stringContaining("belongs to node n1"), null]);
});
