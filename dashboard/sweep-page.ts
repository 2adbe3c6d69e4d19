import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { ListJobsReply__Output as JobList } from "../proto/gen/gpumesh/v1/ListJobsReply.ts";
import type { Sweep__Output as Sweep } from "../proto/gen/gpumesh/v1/Sweep.ts";
import { actionButton, type Action } from "./actions.ts";
import { ago } from "./amounts.ts";
import { confirmCancel } from "./job-actions.ts";
import { call } from "./calls.ts";
import { filterBox, loading } from "./controls.ts";
import { titleBar } from "./choice.ts";
import { JobFiles } from "./job-files.ts";
import { LearningCurves } from "./learning-curves.ts";
import { linkTo, withLinks } from "./links.ts";
import { chartMenus } from "./metric-chart.ts";
import { parallelCoordinates } from "./parallel-coordinates.ts";
import { sweepProgress } from "./progress.ts";
import { facts } from "./table.ts";
import { pickedTrials, selectionBar } from "./trial-selection.ts";
import { trialTable } from "./trial-table.ts";
import { metricText } from "./trials.ts";
import { count, parametersOf } from "./words.ts";

const TRIALS_MAX = 500;

/** A sweep: its progress, its best trial, and the comparison of all trials. */
export class SweepPage {
  readonly title: string;
  readonly #id: number;
  readonly #changed: () => void;
  readonly #curves = new LearningCurves();
  #sweep: Sweep | null = null;
  #trials: JobList = { jobs: [], more: 0, cursor: 0 };
  #best: { readonly job: Job; readonly files: JobFiles } | null = null;

  constructor(id: number, changed: () => void) {
    this.title = `Sweep ${id}`;
    this.#id = id;
    this.#changed = changed;
  }

  async readOn(): Promise<void> {
    const sweepId = this.#id;
    [this.#sweep, this.#trials] = await Promise.all([
      call<Sweep>("GetSweep", { sweepId, ranked: TRIALS_MAX }),
      call<JobList>("ListJobs", { sweepId, limit: TRIALS_MAX }),
    ]);
    await Promise.all([this.#curves.readOn(plottedTrials(this.#sweep)), this.#readBest(this.#sweep)]);
  }

  view(): ComponentChild {
    const sweep = this.#sweep;
    if (sweep === null) return loading();
    const { metric, ranking, warning } = sweep;
    const plotted = plottedTrials(sweep);
    const { jobs, more } = this.#trials;
    return [
      titleBar(
        h("h1", { tabIndex: -1 }, h("span", { class: "quiet" }, this.title), ` ${sweep.name}`),
        !sweep.ended && sweep.stopped === "" && actionButton(stop(sweep), this.#changed),
        hasFailures(sweep) && actionButton(resubmit(sweep), this.#changed),
      ),
      warning && h("p", { class: "finding" }, withLinks(warning)),
      h(
        "div",
        { class: "sweep-cards" },
        metric && this.#bestCard(metric.name),
        progressCard(sweep),
        metric && [this.#curves.view(metric.name, plotted), parallelCoordinates(metric.name, ranking)],
      ),
      metric && plotted.length > 0 && h("div", { class: "list-tools" }, chartMenus()),
      h("h2", null, "Trials"),
      h("div", { class: "list-tools" }, filterBox("q", "Filter by name, ID, state or parameter")),
      trialTable(sweep, jobs),
      more > 0 &&
        h("p", { class: "quiet" }, `Only the ${metric ? "best and the " : ""}newest trials are shown.`),
      selectionBar(),
    ];
  }

  async #readBest({ bestJobId: jobId }: Sweep): Promise<void> {
    if (jobId === undefined) this.#best = null;
    else if (jobId !== this.#best?.job.id)
      this.#best = { job: await call<Job>("GetJob", { jobId }), files: new JobFiles(jobId, this.#changed) };
    if (this.#best?.job.removedAtMs === 0) await this.#best.files.readOn(this.#best.job);
  }

  #bestCard(metric: string): ComponentChild {
    if (this.#best === null)
      return card("Best trial", h("p", { class: "quiet" }, `No trial has succeeded with a ${metric} yet.`));
    const { job, files } = this.#best;
    return card(
      ["Best trial: ", linkTo("job", job.id, `job ${job.id}`)],
      h(
        "p",
        null,
        h("strong", null, metricText(job)),
        ` ${metric} with `,
        h("code", null, job.trial && parametersOf(job.trial)),
      ),
      files.resultsView(),
    );
  }
}

/** The ticked trials, or else all that have a value. */
function plottedTrials({ ranking }: Sweep): Sweep["ranking"] {
  const picked = pickedTrials();
  return picked.size === 0 ? ranking : ranking.filter(({ jobId }) => picked.has(jobId));
}

function card(title: ComponentChild, ...content: readonly ComponentChild[]): ComponentChild {
  return h("section", { class: "chart" }, h("h2", null, title), ...content);
}

function progressCard(sweep: Sweep): ComponentChild {
  const { metric, earlyStopping } = sweep;
  return card(
    count(sweep.trials, "trial"),
    sweepProgress(sweep),
    facts([
      ["Submitted", [ago(sweep.submittedAtMs), ` by ${sweep.submittedBy}`]],
      ["Goal", metric ? `${metric.goal} ${metric.name}` : ""],
      ["Early stopping", earlyStopping ? `from step ${earlyStopping.firstRung}` : ""],
      ["At one time", sweep.atOnce < sweep.trials ? `at most ${sweep.atOnce}` : ""],
      ["Held by", sweep.heldBy ?? ""],
      ["Stopped", sweep.stopped],
    ]),
  );
}

function hasFailures({ trialsByState: { failed = 0, cancelled = 0 }, stoppedEarly = 0 }: Sweep): boolean {
  return failed + cancelled > stoppedEarly;
}

function stop({ id, name }: Sweep): Action {
  const request = async (): Promise<object | null> =>
    (await confirmCancel(`End all trials of sweep ${id} (${name}), and submit no more?`, [id]))
      ? { sweepId: id }
      : null;
  return { title: "Stop sweep", needs: "contributor", call: "StopSweep", request };
}

function resubmit({ id }: Sweep): Action {
  const request = (): object => ({ sweepId: id });
  return { title: "Submit failed trials again", needs: "contributor", call: "ResubmitSweep", request };
}
