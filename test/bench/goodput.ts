import { writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { table } from "../../cli/output/table.ts";
import { whyNot } from "../machine.ts";
import type { BenchArguments, BenchResult } from "./bench.ts";
import { between, haveEqualWeights, reached, type Records } from "./goodput/records.ts";
import {
  countSteps,
  FAULT_KINDS,
  LONG_SCHEDULE,
  SAVE_EVERY_STEPS,
  scheduleFaults,
  type ScheduledFault,
} from "./goodput/schedule.ts";
import { compareOnSlowLinks } from "./goodput/slow-links.ts";
import { train } from "./goodput/training-run.ts";

/** So the runs do not start and save at the same time. */
const STAGGER_MS = 36_000;
const COMPARED = ["gpumesh", "tuned slurm", "slurm"] as const;
const STEPS = countSteps(LONG_SCHEDULE);
const SAVE_MEGABYTES = 200;

/**
 * One two-node torch training under a seeded schedule of faults: in gpumesh, and in Debian's Slurm with short and default timeouts. Two
 * undisturbed runs give the cost of snapshots, since Slurm takes none. The five runs go side by side, and mostly sleep.
 *
 *   --seed N       of the schedule (1)
 *   --slow-links   runs the comparison of goodput/slow-links.ts instead, which has further options
 */
export async function run({ flags, rawFile }: BenchArguments): Promise<BenchResult> {
  const lack = (["root", "network namespaces", "frameworks", "slurm"] as const).map(whyNot).find(Boolean);
  if (lack !== undefined) throw new Error(lack);
  if (flags.includes("--slow-links")) return compareOnSlowLinks({ flags, rawFile });
  const { values } = parseArgs({ args: [...flags], options: { seed: { type: "string", default: "1" } } });
  const faults = scheduleFaults(Number(values.seed), LONG_SCHEDULE);
  const runs = [
    ["gpumesh", faults],
    ["tuned slurm", faults],
    ["slurm", faults],
    ["gpumesh", []],
    ["slurm", []],
  ] as const;
  const all = await Promise.all(
    runs.map(async ([system, some], nth) => {
      await sleep(nth * STAGGER_MS);
      const { records } = await train({ system, faults: some, steps: STEPS, saveMegabytes: SAVE_MEGABYTES });
      return records;
    }),
  );
  writeFileSync(rawFile, JSON.stringify(all));
  const [gpumesh = [], tuned = [], slurm = [], undisturbed = [], plain = []] = all;

  const useful = between(plain, 1, STEPS);
  const losses = [gpumesh, tuned, slurm].map((records) => measureLosses(records, plain, faults));
  const cells = (kind?: string): string[] =>
    losses.map((each) => {
      const some = each.filter((loss) => loss.kind === (kind ?? loss.kind));
      const total = (key: "lost" | "least"): string =>
        (some.reduce((sum, loss) => sum + loss[key], 0) / (kind ? some.length : 1)).toFixed(1);
      return `${total("lost")} (${total("least")})`;
    });
  const goodput = [gpumesh, tuned, slurm].map((records) => useful / between(records, 1, STEPS));
  const heldUpPercent = 100 * (between(undisturbed, 1, STEPS) / useful - 1);
  const areEqual = haveEqualWeights(all);
  const rows = [
    ...FAULT_KINDS.map((kind) => [`each ${kind}`, ...cells(kind)]),
    ["all faults", ...cells()],
    ["goodput", ...goodput.map((share) => `${(100 * share).toFixed(0)} %`)],
  ];
  return {
    table: [
      table(["seconds lost (least possible)", ...COMPARED], rows, 120),
      `an undisturbed run takes ${useful.toFixed(0)} s, and ${heldUpPercent.toFixed(2)} % longer with snapshots`,
      `the final weights are ${areEqual ? "equal" : "NOT equal"}`,
    ].join("\n"),
    result: { faults, systems: COMPARED, losses, goodput, heldUpPercent, areEqual },
    failed: !areEqual,
  };
}

/** The least possible is the outage itself, or else the work since the last save and the program's own start. */
function measureLosses(records: Records, plain: Records, faults: readonly ScheduledFault[]) {
  return faults.map(({ kind, step, seconds }, nth) => {
    const end = faults[nth + 1]?.step ?? STEPS;
    const lost = between(records, step, end) - between(plain, step, end);
    if (kind === "outage") return { kind, lost, least: seconds };
    const window = records.slice(reached(records, step), reached(records, end) + 1);
    const restart = window.findIndex((record) => record.kind !== "step");
    const last = window[restart - 1]?.value ?? NaN;
    const start =
      (window.slice(restart).find((record) => record.kind === "step")?.seconds ?? NaN) -
      (window[restart]?.seconds ?? NaN);
    return { kind, lost, least: between(plain, last - (last % SAVE_EVERY_STEPS), last) + start };
  });
}
