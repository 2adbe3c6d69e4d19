import { isWithin } from "../../../launch/layout.ts";

/**
 * The folder that one node of a gang looks after. There are three cases:
 *
 * - `replicated`: the ranks of this node save on its own disk. It restores that folder, and takes snapshots of it.
 * - `external`: they save on a volume or a shared file system, which outlives the node. Nothing is restored or copied.
 * - `stand-in`: they save into the first node's shared folder, so that node restores and snapshots the files. This node
 *   watches an empty folder instead. Through it, it still reports its marks and the end of its ranks, for which snapshots wait.
 */
export interface CheckpointFolder {
  readonly kind: "replicated" | "external" | "stand-in";
  readonly folder: string;
}

interface Layout {
  /** The checkpoint directory as the job sees it. */
  readonly jobPath: string;
  /** The same by the daemon's own path; null if it is outside the attempt's folder. */
  readonly ownPath: string | null;
  readonly codeFolder: string;
  /** The first node serves that folder to this one. */
  readonly isCodeRemote: boolean;
}

export function chooseCheckpointFolder({
  jobPath,
  ownPath,
  codeFolder,
  isCodeRemote,
}: Layout): CheckpointFolder {
  if (ownPath === null) return { kind: "external", folder: jobPath };
  if (isCodeRemote && isWithin(ownPath, codeFolder))
    return { kind: "stand-in", folder: `${codeFolder}.empty` };
  return { kind: "replicated", folder: ownPath };
}
