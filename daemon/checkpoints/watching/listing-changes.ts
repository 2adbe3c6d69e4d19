import { signature, type Listing, type Scanned } from "../../artifacts/trees/scan-folder.ts";

/** The difference between two successive listings of a directory. */
export interface ListingChanges {
  readonly before: Listing;
  readonly listing: Listing;
  /** The entries that are new, or have another signature. */
  readonly changed: readonly Scanned[];
  /** As they were last listed. */
  readonly deleted: readonly Scanned[];
}

export function compareListings(before: Listing, listing: Listing): ListingChanges {
  const changed: Scanned[] = [];
  let remaining = 0;
  for (const entry of listing === before ? [] : listing.values()) {
    const old = before.get(entry.path);
    if (old !== undefined) remaining += 1;
    if (old !== entry && (old === undefined || signature(old) !== signature(entry))) changed.push(entry);
  }
  const hasAll = listing === before || remaining === before.size;
  const deleted = hasAll ? [] : [...before.values()].filter(({ path }) => !listing.has(path));
  return { before, listing, changed, deleted };
}
