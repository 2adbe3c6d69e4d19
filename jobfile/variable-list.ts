import { isObject, type Entries } from "./merge-patch.ts";

/** An unchecked job's `env` or `secrets`, which may be a list or a map, as a list of objects with a `name`. */
export function listVariables(given: unknown): readonly Entries[] {
  if (!isObject(given))
    return [given ?? []].flat().map((one: unknown) => (isObject(one) ? one : { name: one }));
  return Object.entries(given).map(([name, value]) => ({
    name,
    ...(isObject(value) ? value : value !== null && { value }),
  }));
}
