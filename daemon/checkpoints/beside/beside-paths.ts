import { isKnownLog, mayBeSave } from "../../../transfer/save-names.ts";

/*
 * The root of a checkpoint's tree is the checkpoint directory. The changes that node index N has made to the rest of its working
 * directory are below `.gpumesh-workdir-N`. So a tree does not depend on the directory's name, and no two nodes' copies are merged.
 */

export const BESIDE_PREFIX = ".gpumesh-workdir-";
const PREFIX = /^\.gpumesh-workdir-(\d+)(?:\/|$)/;

/** Many programs write theirs into a new folder at each start. */
const SETTINGS =
  /(?:^|\/)(?!best)[^/]*(?:args|config[a-z_]*|params|hyp|cfg|conf|opts?|options|settings|cmd|command)\.(?:json|ya?ml|toml|ini|cfg|txt|py|gin)$/;

export function nameBesideFolder(node: number): string {
  return `${BESIDE_PREFIX}${node}`;
}

/** Takes a path as in a checkpoint's manifest, as the functions below do. */
export function isBeside(path: string): boolean {
  return PREFIX.test(path);
}

/** The node index, and the path in its working directory; null for an entry of the checkpoint directory. */
export function parseBeside(path: string): { readonly node: number; readonly path: string } | null {
  const found = PREFIX.exec(path);
  return found && { node: Number(found[1]), path: path.slice(found[0].length) };
}

/** Whether the job has written the file, in its directory or beside it, and it is not named as a log or as settings. */
export function mayBeResult({ path, shipped }: { readonly path: string; readonly shipped?: true }): boolean {
  return shipped !== true && mayBeSave(path) && !SETTINGS.test(path);
}

/** Such an entry says nothing about the job's saves. */
export function isOutsideSaves(path: string): boolean {
  return isBeside(path) || isKnownLog(path);
}
