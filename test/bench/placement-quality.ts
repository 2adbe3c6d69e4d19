import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { PlacementPolicy } from "../../scheduler/simulate/placement/choices.ts";
import { allocatedPercent } from "../../scheduler/simulate/placement/compare.ts";
import { readNodes, readPods } from "../../scheduler/simulate/placement/read-lists.ts";
import { sharedData } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { RawLog, readRawLog, type RawEvent } from "./raw-log.ts";

const POINTS = [95, 100, 130];
const TUNE = 1.3;
const seeds = Array.from({ length: 10 }, (_, nth) => 42 + nth);
const POLICIES: readonly PlacementPolicy[] = ["gpumesh", "fgd"];
const NODE_LIST = "openb_node_list_gpu_node.csv";

/**
 * How much of the GPUs of Alibaba's cluster is allocated, with pods in the order in which they come, beside a replica of
 * FGD, which knows the list of pods before. Other lists of pods may be named instead.
 *
 * `--quick` gives the pods of each list one order instead of ten.
 */
export function run({ rawFile, flags }: BenchArguments): Promise<BenchResult> {
  const named = flags.filter((flag) => !flag.startsWith("--"));
  const folder = join(sharedData, "openb");
  const nodes = readNodes(readFileSync(join(folder, NODE_LIST), "utf8"));
  const raw = new RawLog(rawFile);
  for (const file of named.length > 0 ? named : podListsIn(folder)) {
    const pods = readPods(readFileSync(file, "utf8"));
    for (const seed of flags.includes("--quick") ? seeds.slice(0, 1) : seeds)
      for (const policy of POLICIES) {
        const percents = allocatedPercent({ nodes, pods, policy, seed, tune: TUNE }, POINTS);
        const at = Object.fromEntries(POINTS.map((point, nth) => [`at${point}`, percents[nth] ?? 0]));
        raw.add("stop", { list: basename(file, ".csv"), policy, seed, ...at });
      }
  }
  raw.close();
  return Promise.resolve(compare(readRawLog(rawFile)));
}

function podListsIn(folder: string): readonly string[] {
  return readdirSync(folder)
    .filter((name) => name.startsWith("openb_pod_list"))
    .map((name) => join(folder, name));
}

function compare(events: readonly RawEvent[]): BenchResult {
  const lines = [`allocated GPUs in %, and how much more than FGD, at ${POINTS.join(", ")} % asked for`];
  const result: Record<string, object> = {};
  for (const [list, own] of Map.groupBy(events, (event) => String(event["list"]))) {
    const [gpumesh = [], fgd = []] = POLICIES.map((policy) =>
      meansOf(own.filter((event) => event["policy"] === policy)),
    );
    const more = gpumesh.map((percent, at) => percent - (fgd[at] ?? 0));
    const cells = gpumesh.map((percent, at) => `${percent.toFixed(2)} (${signed(more[at] ?? 0)})`);
    lines.push(`${list.padEnd(32)}${cells.map((cell) => cell.padEnd(16)).join("")}`);
    const byPoint = (values: readonly number[]): object =>
      Object.fromEntries(POINTS.map((point, at) => [point, Number((values[at] ?? 0).toFixed(3))]));
    result[list] = {
      gpumesh: byPoint(gpumesh),
      fgd: byPoint(fgd),
      least: Number(Math.min(...more).toFixed(3)),
    };
  }
  return { table: lines.join("\n"), result };
}

/** For each point, the mean over all seeds. */
function meansOf(events: readonly RawEvent[]): readonly number[] {
  return POINTS.map(
    (point) => events.reduce((sum, event) => sum + Number(event[`at${point}`]), 0) / events.length,
  );
}

function signed(points: number): string {
  return `${points < 0 ? "" : "+"}${points.toFixed(2)}`;
}
