import type { Tool } from "./tool.ts";

/** A folder of the node. */
export const folderOfNode: Tool = {
  programs: ["mount"],
  fileSystem: "",
  packages: "mount",
  mounting: async ({ source, readOnly }, _password, { target }) => {
    const script = 'mount --bind -- "$0" "$1" && { [ -z "$2" ] || mount -o remount,bind,ro -- "$1"; }';
    return {
      argv: ["/bin/sh", "-c", script, source, target, readOnly === true ? "ro" : ""],
      keepsRunning: false,
    };
  },
};
