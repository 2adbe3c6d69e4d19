import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { makeFileTree } from "../../../runtime/file-tree.fixture.ts";
import { allowFuseMounts } from "./apparmor.ts";

it("adds its rules once, and removes only those", () => {
  const { root } = makeFileTree({ fusermount3: "", "local/fusermount3": "umount /srv/," });
  const rules = () => readFileSync(`${root}/local/fusermount3`, "utf8");
  expect(allowFuseMounts("/data [1]/volumes", root)).toBe(`${root}/fusermount3`);
  expect(allowFuseMounts("/data [1]/volumes", root)).toBeNull();
  expect(rules()).toContain(String.raw`mount fstype=fuse.* -> "/data \[1\]/volumes/**",`);
  allowFuseMounts(null, root);
  expect(rules()).toBe("umount /srv/,\n");
});
