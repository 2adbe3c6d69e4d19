import type { TrialParameters } from "../../model/job/sweep.ts";

/** The possible values of one parameter. */
export type SweepParameter =
  | { readonly kind: "values"; readonly values: readonly (string | number)[] }
  /** Several values that belong together, each with its own name. */
  | { readonly kind: "sets"; readonly sets: readonly Readonly<Record<string, string | number>>[] }
  | NumericRange;

export interface NumericRange {
  readonly kind: "range";
  readonly start: number;
  readonly end: number;
  readonly scale: "linear" | "log";
  readonly isWhole: boolean;
  /** How the grid divides the range; absent if trials are drawn from it. */
  readonly grid?: { readonly count: number } | { readonly step: number };
}

/** All combinations, or this many trials drawn at random. */
export type SweepSearch =
  | { readonly kind: "grid" }
  | { readonly kind: "random"; readonly trials: number; readonly seed: number };

export interface SweepSpace {
  readonly parameters: ReadonlyMap<string, SweepParameter>;
  readonly search: SweepSearch;
}

/** The most values of all parameters of a grid together. */
export const VALUES_MAX = 100_000;

/** The most values that the grid needs; 0 for a random search. */
export function valueCount({ parameters, search }: SweepSpace): number {
  if (search.kind === "random") return 0;
  const countOf = (parameter: SweepParameter): number => {
    if (parameter.kind === "values") return parameter.values.length;
    return parameter.kind === "sets" ? parameter.sets.length : divisionsOf(parameter);
  };
  return parameters.values().reduce((sum, parameter) => sum + countOf(parameter), 0);
}

/** The number of values into which a range is divided. Rounding may make some of them equal. */
function divisionsOf({ start, end, grid }: NumericRange): number {
  if (grid === undefined) return Infinity;
  return "count" in grid ? grid.count : Math.floor((end - start) / grid.step + 1e-9) + 1;
}

/** The values of each parameter in the grid. There may be many, so compute them only once. Empty for a random search. */
export function gridsOf({ parameters, search }: SweepSpace): readonly (readonly Value[])[] {
  return search.kind === "random" ? [] : [...parameters.values()].map(gridOf);
}

export function trialCount({ search }: SweepSpace, grids: readonly (readonly Value[])[]): number {
  return search.kind === "random" ? search.trials : grids.reduce((count, grid) => count * grid.length, 1);
}

/** The parameters of one trial. The same index always gives the same ones. The last parameter changes first. */
export function parametersAt(
  { parameters, search }: SweepSpace,
  grids: readonly (readonly Value[])[],
  index: number,
): TrialParameters {
  const found: Record<string, string | number> = {};
  let rest = index;
  [...parameters].toReversed().forEach(([name, parameter], nth) => {
    if (search.kind === "random") {
      put(found, name, draw(parameter, uniform(search.seed, index, nth)));
      return;
    }
    const grid = grids[parameters.size - 1 - nth] ?? [];
    put(found, name, grid[rest % grid.length]);
    rest = Math.floor(rest / grid.length);
  });
  return Object.fromEntries(Object.entries(found).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

export type Value = string | number | Readonly<Record<string, string | number>>;

function put(found: Record<string, string | number>, name: string, value: Value | undefined): void {
  if (value === undefined) throw new Error(`parameter ${name} has no value`);
  if (typeof value !== "object") found[name] = value;
  else for (const [key, one] of Object.entries(value)) found[`${name}__${key}`] = one;
}

function gridOf(parameter: SweepParameter): readonly Value[] {
  if (parameter.kind === "values") return parameter.values;
  if (parameter.kind === "sets") return parameter.sets;
  const { start, end, scale, isWhole, grid } = parameter;
  const count = divisionsOf(parameter);
  if (grid === undefined) throw new Error("a range of a grid is divided");
  const at = (nth: number): number => {
    if ("step" in grid) return start + nth * grid.step;
    const part = count === 1 ? 0 : nth / (count - 1);
    return scale === "log" ? start * (end / start) ** part : start + (end - start) * part;
  };
  const values = Array.from({ length: count }, (_, nth) => tidy(at(nth), isWhole));
  return [...new Set(values)];
}

function draw(parameter: SweepParameter, part: number): Value | undefined {
  if (parameter.kind === "values") return parameter.values[Math.floor(part * parameter.values.length)];
  if (parameter.kind === "sets") return parameter.sets[Math.floor(part * parameter.sets.length)];
  const { start, end, scale, isWhole } = parameter;
  return tidy(scale === "log" ? start * (end / start) ** part : start + (end - start) * part, isWhole);
}

/** Rounds away the inexact last digits of binary fractions. */
function tidy(value: number, isWhole: boolean): number {
  return isWhole ? Math.round(value) : Number(value.toPrecision(12));
}

/** A number in [0, 1), by SplitMix32 on all three arguments. */
function uniform(seed: number, index: number, nth: number): number {
  let mixed =
    (Math.imul(seed, 0x9e3779b1) ^ Math.imul(index + 1, 0x85ebca6b) ^ Math.imul(nth + 1, 0xc2b2ae35)) >>> 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return ((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32;
}
