import { Option, type Command } from "commander";
import { isPattern } from "../../../model/metrics/output-reader.ts";
import type { Job, Mesh, Sweep } from "../../client/client.ts";
import { note, present, withMesh, type Bind, type Cli, type GlobalOptions } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { table } from "../../output/table.ts";
import { parametersOf } from "../job/describe-job.ts";
import { describeRanking } from "./describe-sweep.ts";
import { rankedJobs, SWEEP_ARGUMENT, sweepNamed } from "./find-sweep.ts";
import { measureAll, parseMetric, PICKS, type Metric, type MetricPick } from "./metric.ts";

interface BestFlags extends GlobalOptions {
  readonly metric?: string;
  readonly pick: MetricPick;
  readonly minimize?: true;
  readonly maximize?: true;
}

/** `gpumesh sweep best` */
export function addBestCommand(group: Command, bind: Bind): void {
  const command = group
    .command("best")
    .description("the trials by their metric, the best first")
    .argument(...SWEEP_ARGUMENT)
    .option(
      "--metric <name or pattern>",
      "read another metric from the output of the trials that succeeded; a regular expression gives it as its first group",
    )
    .addOption(
      new Option("--pick <which>", "which value to take if the output has several")
        .choices(PICKS)
        .default("last"),
    )
    .addOption(new Option("--minimize", "the lowest value is the best").conflicts("maximize"))
    .option("--maximize", "the highest value is the best (the default for another metric)");
  bind<BestFlags>(command, async (cli, options, [word]) => {
    const typed = options.metric === undefined ? undefined : parseMetric(options.metric);
    const goal = options.minimize ? "minimize" : options.maximize && "maximize";
    return withMesh(cli, options, async (mesh) => {
      const id = await sweepNamed(mesh, word);
      const sweep = await mesh.sweep(id, { ranked: Infinity });
      const { metric: own } = sweep;
      if (own && (options.metric ?? own.name) === own.name)
        return options.pick === "last" && (goal ?? own.goal) === own.goal
          ? printRanking(cli, options, mesh, sweep)
          : rankByOutput(cli, options, mesh, {
              id,
              metric: isPattern(own.name) ? new RegExp(own.name) : own.name,
              goal: goal ?? own.goal,
            });
      if (typed !== undefined) return rankByOutput(cli, options, mesh, { id, metric: typed, goal });
      throw new CliError(
        `sweep ${id} has no metric: give one, such as --metric val_loss --minimize`,
        EXIT.usage,
      );
    });
  });
}

/** A trial in JSON, which has no NaN or Infinity. So `value` repeats the number as text. */
function entry(job: Job, value: number) {
  return { job, figure: value, value: String(value) };
}

async function printRanking(cli: Cli, options: BestFlags, mesh: Mesh, sweep: Sweep): Promise<number> {
  if (sweep.ranking.length === 0) {
    const why = sweep.warning || `no trial has reported ${sweep.metric?.name} yet`;
    throw new CliError(`${why}; see gpumesh sweep show ${sweep.id}`, EXIT.failed);
  }
  const { jobs } = await mesh.jobs({ sweep: sweep.id });
  const ranked = await rankedJobs(mesh, sweep, jobs);
  const trials = ranked.map((job) => entry(job, Number(job.trial?.value)));
  const leftOut = jobs
    .filter(({ state, trial }) => state === "succeeded" && trial?.value === undefined)
    .map(({ id }) => ({ jobId: id, reason: `it did not report ${sweep.metric?.name}` }));
  await present(cli, options, { trials, leftOut }, () => describeRanking(ranked));
  if (sweep.warning) note(cli, `warning: ${sweep.warning}`);
  noteLeftOut(cli, leftOut, jobs.length);
  return EXIT.ok;
}

async function rankByOutput(
  cli: Cli,
  options: BestFlags,
  mesh: Mesh,
  { id, metric, goal }: { readonly id: number; readonly metric: Metric; readonly goal: string | undefined },
): Promise<number> {
  const { jobs } = await mesh.jobs({ sweep: id, states: ["succeeded"] });
  if (jobs.length === 0)
    throw new CliError(`no trial has succeeded yet: see gpumesh sweep show ${id}`, EXIT.failed);
  const results = await measureAll(mesh, jobs, metric, options.pick);
  const sign = goal === "minimize" ? 1 : -1;
  const trials = results
    .flatMap(([job, result]) => (result.kind === "value" ? entry(job, result.value) : []))
    .toSorted(
      ({ figure: a }, { figure: b }) =>
        Number(Number.isFinite(b)) - Number(Number.isFinite(a)) || sign * (a - b),
    );
  const leftOut = results.flatMap(([job, result]) =>
    result.kind === "value" ? [] : { jobId: job.id, reason: result.reason },
  );
  await present(cli, options, { trials, leftOut }, () =>
    table(
      ["METRIC", "JOB", "PARAMETERS"],
      trials.map(({ job, value }) => [value, String(job.id), parametersOf(job)]),
    ),
  );
  noteLeftOut(cli, leftOut, jobs.length);
  return trials.length > 0 && results.every(([, { kind }]) => kind !== "unread") ? EXIT.ok : EXIT.failed;
}

function noteLeftOut(
  cli: Cli,
  leftOut: readonly { readonly jobId: number; readonly reason: string }[],
  total: number,
): void {
  for (const [reason, some] of Map.groupBy(leftOut, (one) => one.reason)) {
    const ids = some.map(({ jobId }) => jobId).join(", ");
    note(cli, `${some.length} of ${total} trials left out: job ${ids}: ${reason}`);
  }
}
