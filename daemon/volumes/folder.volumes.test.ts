// Needs: root
import { spawnSync } from "node:child_process";
import { chmodSync, symlinkSync } from "node:fs";
import { expect, it } from "vitest";
import { makeFileTree } from "../../runtime/file-tree.fixture.ts";
import { folderOfNode } from "./folder.ts";
import type { VolumePaths } from "./tool.ts";

it.each([
  ["open", "open\n"],
  ["closed/inner", ""],
])("a link to %s that appears after the check is followed with the user's rights", async (to, seen) => {
  const { root } = makeFileTree({ "open/file": "open", "closed/inner/file": "secret", "target/empty": "" });
  chmodSync(root, 0o755);
  chmodSync(`${root}/closed`, 0o700);
  const place = { target: `${root}/target`, userName: "nobody" } as VolumePaths;
  const { argv } = await folderOfNode.mounting(
    { kind: "folder", path: "a", source: `${root}/link` },
    "",
    place,
  );
  symlinkSync(to, `${root}/link`);
  const { stdout } = spawnSync(
    "unshare",
    ["--mount", "sh", "-c", '"$@"; cat "$0/file"', place.target, ...argv],
    { encoding: "utf8" },
  );
  expect(stdout).toBe(seen);
});
