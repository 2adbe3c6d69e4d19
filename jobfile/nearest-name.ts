import { findMisspelt } from "../model/text/spelling.ts";

/** Names to list for an unknown one; the others are only counted. */
const NAMES_LISTED_MAX = 20;

/** The answer to an unknown name: `there is no node gpu-l2; did you mean gpu-12? There are gpu-11, gpu-12`. */
export function unknownName(what: string, found: string, known: readonly string[]): string {
  const nearest = findMisspelt(found, known);
  const listed = known.slice(0, NAMES_LISTED_MAX).join(", ");
  const more = known.length > NAMES_LISTED_MAX ? ` and ${known.length - NAMES_LISTED_MAX} more` : "";
  const all = known.length === 0 ? "there is none yet" : `there are ${listed}${more}`;
  const hint =
    nearest === undefined ? all : `did you mean ${nearest}? ${all[0]?.toUpperCase()}${all.slice(1)}`;
  return `there is no ${what} ${found}; ${hint}`;
}
