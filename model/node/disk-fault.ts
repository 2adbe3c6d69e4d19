import type { NodeFault } from "./node.ts";

export const DISK_FAULT = "disk";

/** The words by which a disk's fault names its cause, in all releases. */
const CAUSES = { readOnly: / is read-only: /, space: / is full \(/, inodes: / free inodes: / };

export type DiskCause = keyof typeof CAUSES;

/** Returns the cause of a disk fault, or undefined for a fault of another kind. */
export function findDiskCause({ kind, reason }: Pick<NodeFault, "kind" | "reason">): DiskCause | undefined {
  if (kind !== DISK_FAULT) return undefined;
  return (Object.keys(CAUSES) as DiskCause[]).find((cause) => CAUSES[cause].test(reason));
}
