import { contains, type IndexSet } from "../../../model/index-set.ts";
import type { Identity } from "../../security/identity.ts";

/** The nodes that users have removed from the mesh. */
export interface Removed {
  readonly numbers: IndexSet;
  /** The names of those whose certificates do not carry a number. */
  readonly names: readonly string[];
}

export const NOBODY: Removed = { numbers: [], names: [] };

const WAS_REMOVED = "was removed from this mesh, which accepts nothing from its machine any more";

/** Whether this is a text of `whyRemoved`. */
export function saysRemoved(text: string): boolean {
  return text.startsWith(WAS_REMOVED, text.indexOf(" ") + 1);
}

/** Why the mesh refuses a certificate with this identity, as text for its owner; null if nobody has removed the node. */
export function whyRemoved(removed: Removed, { name, member }: Identity): string | null {
  const isGone = member === undefined ? removed.names.includes(name) : contains(removed.numbers, member);
  if (!isGone) return null;
  return (
    `${name} ${WAS_REMOVED}. To clean up the machine, or ` +
    "before it joins again: sudo sh /opt/gpumesh/current/install.sh uninstall --purge"
  );
}
