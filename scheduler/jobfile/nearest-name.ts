/**
 * The known name that a mistyped one most likely means, or null if none is near. One edit is allowed for every three
 * characters, and upper and lower case are the same.
 */
export function nearestName(found: string, known: readonly string[]): string | null {
  if (found.length > NAME_LENGTH_MAX) return null;
  const editsMax = Math.max(1, Math.floor(found.length / 3));
  let best: { readonly name: string; readonly edits: number } | null = null;
  for (const name of known) {
    if (Math.abs(name.length - found.length) > editsMax) continue;
    const edits = editDistance(found.toLowerCase(), name.toLowerCase());
    if (edits <= editsMax && (best === null || edits < best.edits)) best = { name, edits };
  }
  return best?.name ?? null;
}

/** Longer names are no typing mistake of any property. */
const NAME_LENGTH_MAX = 64;

/** Optimal string alignment: insertions, deletions, replacements and swaps of neighbours. */
function editDistance(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const replaced = a[row - 1] === b[column - 1] ? 0 : 1;
      let edits = Math.min(
        (last[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + replaced,
      );
      const swapped = row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      if (swapped) edits = Math.min(edits, (beforeLast[column - 2] ?? 0) + 1);
      current.push(edits);
    }
    beforeLast = last;
    last = current;
  }
  return last[b.length] ?? 0;
}

/** Names to list for an unknown one; the others are only counted. */
const NAMES_LISTED_MAX = 20;

/** The answer to an unknown name: `there is no node gpu-l2; did you mean gpu-12? There are gpu-11, gpu-12`. */
export function unknownName(what: string, found: string, known: readonly string[]): string {
  // Every letter is one edit away from every other.
  const nearest = found.length < 2 ? null : nearestName(found, known);
  const listed = known.slice(0, NAMES_LISTED_MAX).join(", ");
  const more = known.length > NAMES_LISTED_MAX ? ` and ${known.length - NAMES_LISTED_MAX} more` : "";
  const all = known.length === 0 ? "there is none yet" : `there are ${listed}${more}`;
  const hint = nearest === null ? all : `did you mean ${nearest}? ${all[0]?.toUpperCase()}${all.slice(1)}`;
  return `there is no ${what} ${found}; ${hint}`;
}
