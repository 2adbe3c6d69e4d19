import { mkdir, readlink, rm, symlink } from "node:fs/promises";
import { hasErrorCode } from "../../runtime/errors.ts";
import type { FolderMount } from "./containers/folder-mount.ts";

/** Folders of a part that its commands find at other paths, as mounts that no other part has. */
export interface JobView {
  /** A folder directly in /run. It holds the targets, and commands find nothing else in it. */
  readonly root: string;
  readonly mounts: readonly ViewMount[];
}

export interface ViewMount extends FolderMount {
  /** A later mount on the source must reach a container that runs already. */
  readonly receivesMounts?: boolean;
  /** For a target that several jobs have: where it leads outside them. That link stays. */
  readonly outside?: string;
  /** The target belongs to another part, so programs outside get no link from this one. */
  readonly isUnlinked?: boolean;
}

/** The daemon's own path for one that the commands see. */
export function pathOnNode(path: string, view: JobView | undefined): string {
  const mount = view?.mounts.find(({ target }) => `${path}/`.startsWith(`${target}/`));
  return mount === undefined ? path : mount.source + path.slice(mount.target.length);
}

/**
 * Makes the root, and links in it for programs outside the job to which the job tells its paths, as in
 * `docker run -v $PWD:/code`. If parts on one machine have the same paths, the links lead to the newest.
 */
export async function linkView({ root, mounts }: JobView): Promise<void> {
  await mkdir(root, { recursive: true, mode: 0o755 });
  for (const { source, target, outside = source } of mounts.filter(({ isUnlinked }) => !isUnlinked)) {
    await rm(target, { force: true });
    await symlink(outside, target).catch((error: unknown) => {
      if (!hasErrorCode(error, "EEXIST")) throw error;
    });
  }
}

/** The root stays: removing it would detach the mounts of all other parts (mount_namespaces(7)). */
export async function unlinkView({ mounts }: JobView): Promise<void> {
  for (const { source, target } of mounts)
    if ((await readlink(target).catch(() => null)) === source) await rm(target, { force: true });
}
