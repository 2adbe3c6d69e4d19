/** The one warning that a reply can have; undefined for none. */
export function joinWarnings(...warnings: readonly (string | undefined)[]): string | undefined {
  return warnings.filter(Boolean).join("; ") || undefined;
}
