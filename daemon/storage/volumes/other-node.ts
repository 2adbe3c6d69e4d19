import type { Tool } from "./tool.ts";

/** `NODE:/PATH`, or `NODE:12.1/shared`: a folder of another node, over the mesh's own connections. */
export const folderOfOtherNode: Tool = {
  programs: ["sshfs"],
  fileSystem: "fuse",
  packages: "sshfs",
  mounting: async ({ source, readOnly }, _password, { target, otherNodes, userName = "" }) => {
    const words = ["--source", source, "--target", target, "--user", userName];
    return {
      argv: [...otherNodes, ...words, ...(readOnly === true ? ["--read-only"] : [])],
      keepsRunning: true,
    };
  },
};
