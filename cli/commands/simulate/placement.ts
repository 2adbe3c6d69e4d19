import { setImmediate as breathe } from "node:timers/promises";
import { Option, type Command } from "commander";
import { PLACEMENT_POLICIES, type PlacementPolicy } from "../../../scheduler/simulate/placement/choices.ts";
import { note, present, type Bind } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { readInput } from "./input.ts";

interface PlacementFlags {
  readonly nodes: string;
  readonly pods: string;
  readonly policy: PlacementPolicy;
  readonly seeds: string;
  readonly tune: string;
  readonly at: string;
}

const POINTS_DEFAULT = "95,100,130";
const SEEDS_MAX = 1_000;

/** `gpumesh simulate placement` */
export function addPlacementVerb(group: Command, bind: Bind): void {
  const command = group
    .command("placement")
    .description("how much of its GPUs a cluster can fill with jobs under a policy")
    .requiredOption("--nodes <csv>", "the nodes: sn, cpu_milli, memory_mib, gpu, model")
    .requiredOption("--pods <csv>", "the pods: name, cpu_milli, memory_mib, num_gpu, gpu_milli, gpu_spec")
    .addOption(
      new Option("--policy <policy>", "who places the pods; gpumesh is the scheduler of the mesh")
        .choices(PLACEMENT_POLICIES)
        .default("gpumesh"),
    )
    .option("--seeds <numbers>", "each seed gives the pods another order: 42, 42,43 or 42..51", "42..51")
    .option(
      "--tune <ratio>",
      "the pods ask for so many times the GPUs of the nodes; 0 takes the list as it is",
      "1.3",
    )
    .option("--at <percents>", "report at these demands, in per cent of the GPUs", POINTS_DEFAULT);
  bind<PlacementFlags>(command, async (cli, options) => {
    const { policy } = options;
    const seeds = seedsOf(options.seeds);
    const tune = tuneOf(options.tune);
    const points = pointsOf(options.at, tune);
    const { readNodes, readPods } = await import("../../../scheduler/simulate/placement/read-lists.ts");
    const { allocatedPercent } = await import("../../../scheduler/simulate/placement/compare.ts");
    const nodes = await readInput(options.nodes, readNodes);
    const pods = await readInput(options.pods, readPods);
    const byPoint = (values: readonly number[]): Record<string, number> =>
      Object.fromEntries(points.map((point, at) => [point, Number((values[at] ?? 0).toFixed(3))]));
    const found: (readonly number[])[] = [];
    for (const [at, seed] of seeds.entries()) {
      found.push(allocatedPercent({ nodes, pods, policy, seed, tune }, points));
      if (options.output === "table") note(cli, `seed ${seed} is done: ${at + 1} of ${seeds.length}`);
      await breathe();
    }
    const means = points.map((_, at) =>
      found.reduce((sum, values) => sum + (values[at] ?? 0) / seeds.length, 0),
    );
    const result = {
      policy,
      seeds,
      allocatedPercent: byPoint(means),
      perSeed: seeds.map((seed, at) => ({ seed, allocatedPercent: byPoint(found[at] ?? []) })),
    };
    const row = (name: string, values: readonly number[]): readonly string[] => [
      name,
      ...values.map((value) => `${value.toFixed(2)} %`),
    ];
    await present(cli, options, result, (width) =>
      table(
        ["SEED", ...points.map((point) => `AT ${point} %`)],
        [...seeds.map((seed, at) => row(String(seed), found[at] ?? [])), row("mean", means)],
        width,
      ),
    );
    return EXIT.ok;
  });
}

function seedsOf(text: string): readonly number[] {
  const seeds = text.split(",").flatMap((part) => {
    const [, first, last = first] = /^\s*(\d{1,9})(?:\.\.(\d{1,9}))?\s*$/.exec(part) ?? [];
    const count = Number(last) - Number(first) + 1;
    return count >= 1 && count <= SEEDS_MAX
      ? Array.from({ length: count }, (_, at) => Number(first) + at)
      : [NaN];
  });
  if (!seeds.some(Number.isNaN) && seeds.length <= SEEDS_MAX) return seeds;
  return refuse("--seeds", text, `numbers such as 42,43 or 42..51, at most ${SEEDS_MAX} seeds`);
}

function tuneOf(text: string): number {
  const tune = /^\d{1,3}(?:\.\d{1,6})?$/.test(text) ? Number(text) : Infinity;
  return tune <= 10 ? tune : refuse("--tune", text, "a number from 0 to 10, such as 1.3");
}

function pointsOf(text: string, tune: number): readonly number[] {
  const points = text.split(",").map((part) => (/^\s*\d{1,4}\s*$/.test(part) ? Number(part) : NaN));
  if (points.some(Number.isNaN))
    refuse("--at", text, "whole numbers with commas between them, such as 95,100,130");
  const most = Math.round(tune * 100);
  if (tune === 0 || points.every((point) => point <= most)) return points;
  if (text === POINTS_DEFAULT)
    refuse("--tune", String(tune), `--at ${most} with it: the pods do not reach the default, --at ${text}`);
  return refuse(
    "--at",
    text,
    `numbers up to ${most}, or a larger --tune: the pods request only ${tune} times the cluster's GPUs`,
  );
}

function refuse(flag: string, text: string, next: string): never {
  throw new CliError(`${flag} ${JSON.stringify(text)}: give ${next}`, EXIT.usage);
}
