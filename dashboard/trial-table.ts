import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { RankedTrial__Output as RankedTrial } from "../proto/gen/gpumesh/v1/RankedTrial.ts";
import type { Sweep__Output as Sweep } from "../proto/gen/gpumesh/v1/Sweep.ts";
import { empty } from "./controls.ts";
import { reasonLine, stateMark } from "./job-table.ts";
import { linkTo } from "./links.ts";
import { param } from "./route.ts";
import { table, type Column } from "./table.ts";
import { trialCheckbox } from "./trial-selection.ts";
import { compareValues, metricText, parameterDimensions, type Dimension } from "./trials.ts";
import { hasWords, parametersOf, span } from "./words.ts";

type TrialColumn = Column<RankedTrial> & { readonly value?: Dimension["of"] };

/** The ranked trials and then the other jobs, unless the URL names a column to sort by. Its `q` filters them. */
export function trialTable(sweep: Sweep, jobs: readonly Job[]): ComponentChild {
  const ranked = new Set(sweep.ranking.map(({ jobId }) => jobId));
  const others = jobs
    .filter(({ id }) => !ranked.has(id))
    .map(({ id, name, state, trial }) => ({ jobId: id, name, state, trial }));
  const trials = [...sweep.ranking, ...others.toReversed()];
  const columns = columnsFor(sweep, trials, new Map(jobs.map((job) => [job.id, job])));
  const sort = param("sort");
  const value = columns.find(({ sortKey }) => sortKey === sort.replace(/^-/, ""))?.value;
  if (value) trials.sort((a, b) => compareValues(value(a), value(b), sort.startsWith("-") ? -1 : 1));
  const shown = trials.filter((trial) => hasWords(searchedText(trial), param("q")));
  if (shown.length === 0 && param("q") !== "")
    return empty("No trials match", "Try a part of a name, or lr=0.01.");
  return h("div", { class: "list" }, table(columns, shown, { sort, keyOf: ({ jobId }) => jobId }));
}

function searchedText(trial: RankedTrial): string {
  return [trial.jobId, trial.name, stateOf(trial), trial.trial && parametersOf(trial.trial)].join(" ");
}

function columnsFor(
  { metric, bestJobId }: Sweep,
  trials: readonly RankedTrial[],
  jobs: ReadonlyMap<number, Job>,
): readonly TrialColumn[] {
  const step = ({ trial }: RankedTrial): string => String(trial?.step ?? "");
  const results: readonly TrialColumn[] = metric
    ? [
        {
          title: metric.name,
          of: metricText,
          look: "numeric",
          sortKey: "metric",
          value: ({ trial }) => trial?.value ?? "",
        },
        { title: "Step", of: step, look: "numeric", sortKey: "step", value: step },
      ]
    : [];
  return [
    {
      title: "Select",
      head: h("span", { class: "unseen" }, "Select"),
      of: ({ jobId }) => trialCheckbox(jobId),
    },
    {
      title: "Job",
      of: ({ jobId }) => [linkTo("job", jobId), jobId === bestJobId && h("small", { class: "tag" }, "best")],
      sortKey: "id",
      value: ({ jobId }) => String(jobId),
    },
    { title: "Name", of: ({ name }) => name, look: "name" },
    { title: "State", of: (trial) => stateMark({ state: stateOf(trial) }), sortKey: "state", value: stateOf },
    ...results,
    ...parameterDimensions(trials).map(({ title, of }): TrialColumn => ({
      title,
      of,
      look: "numeric",
      sortKey: `param.${title}`,
      value: of,
    })),
    { title: "Run time", of: ({ jobId }) => runTime(jobs.get(jobId)), look: "numeric" },
    { title: "Details", of: ({ jobId }) => reasonLine(jobs.get(jobId)?.reason ?? ""), look: "reason" },
  ];
}

function stateOf({ state, trial }: RankedTrial): string {
  return state === "cancelled" && trial?.stoppedEarly ? "stopped early" : state;
}

function runTime(job: Job | undefined): string {
  const attempt = job?.attempts.at(-1);
  return attempt?.startedAtMs ? span((attempt.endedAtMs || Date.now()) - attempt.startedAtMs) : "";
}
