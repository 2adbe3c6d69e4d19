import { createHash } from "node:crypto";
import { resultsKey, type ResultPart } from "../../../model/job/results.ts";
import type { Directory } from "./directory.ts";

/**
 * The names in an order that follows from the key, and that is another one for each key. When members come and go, the others
 * keep their order. So everybody finds what is kept for a key on the first ones, without a list of who keeps it.
 */
export function preferred(names: readonly string[], key: string): readonly string[] {
  const placeOf = (name: string): string => createHash("sha256").update(`${key} ${name}`).digest("hex");
  const placed = names.map((name) => ({ name, place: placeOf(name) }));
  return placed.toSorted((a, b) => (a.place < b.place ? -1 : 1)).map(({ name }) => name);
}

/** More nodes are not asked. The copies are on the first ones, unless many nodes were full or away. */
const KEEPERS_ASKED_MAX = 16;

/** The members to ask for results, in order: the known holders, then those to which `outputs.keep` sends copies. */
export function resultSources(
  directory: Directory,
  { job, attempt, node, holders }: ResultPart,
): readonly string[] {
  const others = directory.members().flatMap(({ name }) => (name === node ? [] : name));
  const keepers = preferred(others, resultsKey(job, attempt, node)).slice(0, KEEPERS_ASKED_MAX);
  return [...new Set([...holders.filter((name) => directory.byName(name) !== undefined), ...keepers])];
}
