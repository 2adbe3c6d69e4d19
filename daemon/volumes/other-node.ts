import { FIRST_PART_FOLDER } from "../../model/job/volume.ts";
import { SEQUENTIAL_KIB } from "./sftp/read-ahead.ts";
import type { Tool } from "./tool.ts";

/** `NODE:/PATH`, or `NODE:12.1/shared`: a folder of another node, over the mesh's own connections. */
export const folderOfOtherNode: Tool = {
  programs: ["sshfs"],
  fileSystem: "fuse",
  packages: ["sshfs"],
  mounting: async ({ path, source, readOnly }, _password, { target, otherNodes, userName = "" }) => {
    const words = ["--source", source, "--target", target, "--user", userName];
    if (path === FIRST_PART_FOLDER) words.push("--page-cache");
    return {
      argv: [...otherNodes, ...words, ...(readOnly === true ? ["--read-only"] : [])],
      readAheadKiB: SEQUENTIAL_KIB,
      keepsRunning: true,
    };
  },
};
