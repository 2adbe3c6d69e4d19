import { expect, it } from "vitest";
import { makeFileTree } from "../../../runtime/file-tree.fixture.ts";
import { findProgram, withVendorFolders } from "./system-programs.ts";

it("looks last, and once, in the vendors' folders that exist", () => {
  const { root } = makeFileTree({ "wsl/nvidia-smi": "" });
  const folders = [`${root}/wsl`, `${root}/absent`];
  const path = withVendorFolders(root, folders);
  expect(path).toBe(`${root}:${root}/wsl`);
  expect(withVendorFolders(path, folders)).toBe(path);
  expect(findProgram("nvidia-smi", path)).toBe(`${root}/wsl/nvidia-smi`);
});
