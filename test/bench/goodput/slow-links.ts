import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { table } from "../../../cli/output/table.ts";
import { whyNot } from "../../machine.ts";
import { BASELINE } from "../../release/side-by-side.ts";
import type { BenchArguments, BenchResult } from "../bench.ts";
import { whyNoFileServer } from "./file-server.ts";
import { leastPossible, measureStarts, splitLosses, sum, type Losses } from "./losses.ts";
import { between, haveEqualWeights } from "./records.ts";
import { countSteps, scheduleFaults, SHORT_SCHEDULE, type ScheduledFault } from "./schedule.ts";
import { train, type Training } from "./training-run.ts";

/** So the runs do not start and save at the same time. */
const STAGGER_MS = 15_000;
const STEPS = countSteps(SHORT_SCHEDULE);
const COMPARED = [
  { name: "gpumesh", title: "gpumesh", system: "gpumesh" },
  { name: "release", title: BASELINE, system: "release" },
  { name: "slurm", title: "tuned slurm", system: "tuned slurm with a file server" },
] as const;

interface Column {
  readonly name: string;
  readonly title: string;
  readonly losses: Losses;
}

/**
 * The training under one outage, one eviction and one death, with each machine's link limited in both directions: in this checkout, in the
 * baseline release, and in tuned Slurm. Each has four workers, of which two are spare. In a mesh they are spot nodes, and three dedicated
 * nodes hold the copies. Slurm's shared folder is on a server behind such a link, and is mounted with sshfs.
 *
 * All time above that of an undisturbed run with local saves counts as lost. The least possible is the same for all systems, and has no
 * time for detection or transfers. For an outage it is its length. For an eviction or a death it is the work between the last save and
 * the fault's beginning, plus the fastest start of the program in any of the runs.
 *
 *   --seed N        of the schedule (1)
 *   --mbit N        the rate of each link, in Mbit/s (200)
 *   --save-mb N     the size of a save (400)
 *   --systems A,B   some of gpumesh, release and slurm (all)
 *
 * The raw file has each run's records, the times of its faults, and each change of the job in a mesh.
 */
export async function compareOnSlowLinks({ flags, rawFile }: BenchArguments): Promise<BenchResult> {
  const { seed, megabitsPerSecond, saveMegabytes, compared } = readOptions(flags);
  const faults = scheduleFaults(seed, SHORT_SCHEDULE);
  const common = { steps: STEPS, saveMegabytes };
  const trainings: readonly Training[] = [
    ...compared.map(({ system }) => ({ ...common, system, faults, megabitsPerSecond })),
    { ...common, system: "slurm", faults: [] },
  ];
  const runs = await Promise.all(
    trainings.map(async (training, nth) => {
      await sleep(nth * STAGGER_MS);
      return { ...training, ...(await train(training)) };
    }),
  );
  writeFileSync(rawFile, JSON.stringify(runs));

  const all = runs.map(({ records }) => records);
  const plain = all.at(-1) ?? [];
  const startSeconds = Math.min(...all.flatMap(measureStarts));
  const reference = { plain, steps: STEPS, faults, startSeconds };
  const columns = compared.map(({ name, title }, nth) => ({
    name,
    title,
    losses: splitLosses(all[nth] ?? [], reference),
  }));
  const least = faults.map((fault) => leastPossible(fault, reference));
  const ratios = compareTotals(columns);
  const areEqual = haveEqualWeights(all);
  const plainSeconds = between(plain, 1, STEPS);
  return {
    table: [
      tabulate(columns, faults, least),
      ...ratios.map(({ title, ratio }) => `gpumesh loses ${ratio.toFixed(2)} times as much as ${title}`),
      `links of ${megabitsPerSecond} Mbit/s, saves of ${saveMegabytes} MB; an undisturbed run takes ${plainSeconds.toFixed(0)} s`,
      `the final weights are ${areEqual ? "equal" : "NOT equal"}`,
    ].join("\n"),
    result: { megabitsPerSecond, saveMegabytes, faults, least, systems: columns, ratios, areEqual },
    failed: !areEqual,
  };
}

function readOptions(flags: readonly string[]) {
  const known: readonly string[] = COMPARED.map(({ name }) => name);
  const { values } = parseArgs({
    args: [...flags],
    options: {
      "slow-links": { type: "boolean" },
      seed: { type: "string", default: "1" },
      mbit: { type: "string", default: "200" },
      "save-mb": { type: "string", default: "400" },
      systems: { type: "string", default: known.join(",") },
    },
  });
  const names = values.systems.split(",");
  if (!names.every((name) => known.includes(name)))
    throw new Error(`--systems takes some of ${known.join(",")}`);
  const megabitsPerSecond = Number(values.mbit);
  if (!(megabitsPerSecond > 0)) throw new Error("--mbit takes a positive number");
  const saveMegabytes = Number(values["save-mb"]);
  if (!(saveMegabytes > 0) || saveMegabytes % 4 !== 0) throw new Error("--save-mb takes a multiple of 4");
  const lack =
    (names.includes("release") && whyNot("release")) || (names.includes("slurm") && whyNoFileServer());
  if (lack) throw new Error(lack);
  const compared = COMPARED.filter(({ name }) => names.includes(name));
  return { seed: Number(values.seed), megabitsPerSecond, saveMegabytes, compared };
}

/** The loss of this checkout, divided by that of each other system. */
function compareTotals(
  columns: readonly Column[],
): readonly { readonly title: string; readonly ratio: number }[] {
  const ours = columns.find(({ name }) => name === "gpumesh");
  if (ours === undefined) return [];
  const others = columns.filter((column) => column !== ours);
  return others.map(({ title, losses }) => ({ title, ratio: ours.losses.all / losses.all }));
}

function tabulate(
  columns: readonly Column[],
  faults: readonly ScheduledFault[],
  least: readonly number[],
): string {
  const row = (title: string, leastSeconds: number, pick: (losses: Losses) => number): readonly string[] => {
    const seconds = [...columns.map(({ losses }) => pick(losses)), leastSeconds];
    return [title, ...seconds.map((each) => each.toFixed(1))];
  };
  const rows = [
    ...faults.map(({ kind }, nth) => row(kind, least[nth] ?? NaN, (losses) => losses.faults[nth] ?? NaN)),
    row("waiting for saves", 0, (losses) => losses.saves),
    row("slower steps", 0, (losses) => losses.slowerSteps),
    row("in all", sum(least), (losses) => losses.all),
  ];
  const titles = [
    "seconds lost above the least possible",
    ...columns.map(({ title }) => title),
    "least possible",
  ];
  return table(titles, rows, 120);
}
