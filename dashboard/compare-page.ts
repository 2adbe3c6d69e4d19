import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { OPTIONAL_DIRECTORY } from "../model/job/describe-command.ts";
import type { JobSpec } from "../model/job/job.ts";
import { call } from "./calls.ts";
import { loading } from "./controls.ts";
import { NO_CURVE } from "./curve.ts";
import { JobCurves } from "./job-curves.ts";
import { metricsView } from "./job-metrics.ts";
import { linkTo } from "./links.ts";
import { metricChart } from "./metric-chart.ts";
import { param } from "./route.ts";
import { table } from "./table.ts";
import { span } from "./words.ts";
import { STARS } from "../model/command-line/assignments.ts";

export const COMPARE_PLACE = "#/compare";

/** As many as a chart has colours. */
const JOBS_MAX = 8;

interface Run {
  readonly job: Job;
  readonly metrics: JobCurves;
}

/** The jobs that the URL names: their metrics in common charts, and the properties in which they differ. */
export class ComparePage {
  readonly title = "Compare";
  #runs: readonly Run[] | null = null;

  async readOn(): Promise<void> {
    this.#runs = await Promise.all(
      chosenIds()
        .slice(0, JOBS_MAX)
        .map(async (jobId) => ({
          job: await call<Job>("GetJob", { jobId }),
          metrics: this.#runs?.find(({ job }) => job.id === jobId)?.metrics ?? new JobCurves(),
        })),
    );
    await Promise.all(this.#runs.map(({ job, metrics }) => metrics.readOn(job)));
  }

  view(): ComponentChild {
    const runs = this.#runs;
    if (runs === null) return loading();
    return [
      h("h1", { tabIndex: -1 }, this.title),
      chosenIds().length > JOBS_MAX &&
        h("p", { class: "quiet" }, `These are the first ${JOBS_MAX} of ${chosenIds().length} jobs.`),
      h("h2", null, "Differences"),
      h("div", { class: "comparison" }, differencesView(runs.map(({ job }) => job))),
      h("h2", null, "Metrics"),
      metricsView(
        runs.map(({ metrics }) => metrics),
        chartsView(runs),
      ),
    ];
  }
}

function labelOf({ id, name }: Job): string {
  return `${name} (${id})`;
}

function chosenIds(): readonly number[] {
  return [...new Set(param("jobs").match(/\d+/g))].map(Number);
}

/** Each chart has a line for each job, so that a job keeps its colour. */
function chartsView(runs: readonly Run[]): readonly ComponentChild[] {
  const all = runs.map(
    ({ metrics }) => new Map(metrics.curves.map((one) => [`${one.name} ${one.unit}`, one])),
  );
  const none = { curve: NO_CURVE, repeated: [], marks: [] };
  return [...new Map(all.flatMap((curves) => [...curves]))].map(([key, { name, unit }]) =>
    metricChart(
      name,
      unit,
      runs.map(({ job }, nth) => ({ ...(all[nth]?.get(key) ?? none), name: labelOf(job) })),
    ),
  );
}

function differencesView(jobs: readonly Job[]): ComponentChild {
  const all = jobs.map(listProperties);
  const valuesFor = (name: string): readonly string[] => all.map((properties) => properties.get(name) ?? "");
  const names = [...new Set(all.flatMap((properties) => [...properties.keys()]))].filter(
    // Masked values may differ.
    (name) => name === "Command" || valuesFor(name).includes(STARS) || new Set(valuesFor(name)).size > 1,
  );
  const columns = jobs.map((job, nth) => ({
    title: labelOf(job),
    head: linkTo("job", job.id, labelOf(job)),
    of: (name: string) =>
      name === "Command"
        ? markWords(valuesFor(name), nth)
        : valuesFor(name)[nth] || h("span", { class: "quiet" }, "not set"),
  }));
  return table([{ title: "Property", of: (name: string) => name, look: "name" }, ...columns], names);
}

function listProperties(job: Job): ReadonlyMap<string, string> {
  const { environment, git, code, data = [] } = JSON.parse(job.specJson) as JobSpec;
  const { command = "", image, setup, pythonEnvironment } = job.invocation ?? {};
  const properties = {
    User: job.submittedBy,
    State: job.state,
    Command: command.replace(OPTIONAL_DIRECTORY, ""),
    ...Object.fromEntries(environment.map(({ name, value }) => [`$${name}`, value])),
    Commit: git && `${git.commit.slice(0, 10)}${git.dirty ? " with uncommitted changes" : ""}`,
    Upload: code?.id.slice(0, 10),
    ...Object.fromEntries(data.map(({ name, content }) => [`Data set ${name}`, content?.id.slice(0, 10)])),
    Environment: pythonEnvironment?.prefix ?? image,
    Setup: setup,
    Pool: job.pool,
    Nodes: job.nodeCount,
    GPUs: job.gpus,
    "Run time": span(job.ranMs),
  };
  return new Map(Object.entries(properties).map(([name, value]) => [name, String(value ?? "")]));
}

/** Marks the words that some other command lacks, or has after another option. */
function markWords(commands: readonly string[], nth: number): ComponentChild {
  const all = commands.map((command) => command.split(" "));
  const inContext = (word: string, at: number, words: readonly string[]): string =>
    words[at - 1]?.startsWith("-") && !word.startsWith("-") ? `${words[at - 1]} ${word}` : word;
  const known = all.map((words) => new Set(words.map(inContext)));
  const marked = all[nth]?.map((word, at, words) => [
    known.every((set) => set.has(inContext(word, at, words))) ? word : h("mark", null, word),
    " ",
  ]);
  return h("code", null, marked);
}
