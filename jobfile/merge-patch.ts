export type Entries = Readonly<Record<string, unknown>>;

/** The value as the patch changes it, by RFC 7396 (JSON Merge Patch): objects are merged, and null removes a property. */
export function patched(value: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const properties = new Map(isObject(value) ? Object.entries(value) : []);
  for (const [name, change] of Object.entries(patch)) {
    if (change === null) properties.delete(name);
    else properties.set(name, patched(properties.get(name), change));
  }
  return Object.fromEntries(properties);
}

/** The smallest patch that turns `from` into `to`; neither contains null. */
export function patchBetween(from: Entries, to: Entries): Entries {
  const patch: Record<string, unknown> = {};
  for (const name of new Set([...Object.keys(from), ...Object.keys(to)])) {
    const [before, after] = [from[name], to[name]];
    if (JSON.stringify(before) === JSON.stringify(after)) continue;
    const areObjects = isObject(before) && isObject(after);
    patch[name] = areObjects ? patchBetween(before, after) : (after ?? null);
  }
  return patch;
}

export function isObject(value: unknown): value is Entries {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
