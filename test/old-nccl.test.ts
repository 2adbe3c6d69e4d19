import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { expect, it } from "vitest";
import { makeFileTree } from "../runtime/file-tree.fixture.ts";
import { oldNcclWords } from "../launch/nccl.ts";

it.each([
  ["2.20.5-1", "", "3"],
  ["2.21.5-1", "", ""],
  ["", "2.18.1", "3"],
  ["2.18.1-1", "2.27.3", ""],
  ["", "", ""],
])("an image with NCCL %j and a wheel with %j get the GID index %j", (image, wheel, index) => {
  const { root } = makeFileTree({
    "bin/python3": "",
    ...(wheel && { [`lib/python3.11/site-packages/nvidia_nccl_cu12-${wheel}.dist-info`]: "" }),
  });
  chmodSync(`${root}/bin/python3`, 0o755);
  const [shell = "", ...words] = oldNcclWords({
    attempt: { interfaces: [{ gidIndex: 3 }] },
    partIndex: 0,
  } as never);
  const env = { PATH: `${root}/bin:/usr/bin:/bin`, NCCL_VERSION: image, GPUMESH_ROCE_GID_INDEX: "3" };
  expect(
    execFileSync(shell, [...words, "sh", "-c", 'printf %s "$NCCL_IB_GID_INDEX"'], { env, encoding: "utf8" }),
  ).toBe(index);
});
