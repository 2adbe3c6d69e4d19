import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** The arguments of a benchmark's `run`. */
export type BenchArguments = {
  /** The file for the events. The metrics are computed only from it. */
  readonly rawFile: string;
  /** The command line without the name and --raw. */
  readonly flags: readonly string[];
};

/** The result of a benchmark's `run`: a table for users, and the same metrics with keys for scripts. */
export type BenchResult = {
  readonly table: string;
  readonly result: object;
  /** Whether the benchmark has found a broken promise. The command then prints everything and exits with 1. */
  readonly failed?: boolean;
};

type Run = (args: BenchArguments) => Promise<BenchResult>;

/** The `run` that test/bench/NAME.ts exports; undefined when there is no such benchmark. */
export async function loadBench(
  name: string,
  folder: string = import.meta.dirname,
): Promise<Run | undefined> {
  const file = join(folder, `${name}.ts`);
  if (!/^[a-z0-9-]+$/.test(name) || ENTRY_POINTS.has(name) || !existsSync(file)) return undefined;
  const module: unknown = await import(file);
  return isBench(module) ? module.run : undefined;
}

/** The names of all benchmarks. */
export async function benchNames(folder: string = import.meta.dirname): Promise<readonly string[]> {
  const names = readdirSync(folder)
    .filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts"))
    .map((file) => file.replace(/\.ts$/, ""))
    .toSorted();
  const loaded = await Promise.all(names.map(async (name) => ({ name, run: await loadBench(name, folder) })));
  return loaded.flatMap(({ name, run }) => (run ? [name] : []));
}

/** This module runs when it is loaded, so it must not be loaded to find out what it exports. */
const ENTRY_POINTS = new Set(["run"]);

function isBench(module: unknown): module is { readonly run: Run } {
  return typeof module === "object" && module !== null && "run" in module && typeof module.run === "function";
}
