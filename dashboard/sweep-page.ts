import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { Sweep__Output as Sweep } from "../proto/gen/gpumesh/v1/Sweep.ts";
import { actionButton, type Action } from "./actions.ts";
import { call } from "./calls.ts";
import { stateMark, type JobList } from "./job-table.ts";
import { linkTo, withLinks } from "./links.ts";
import { facts, table, type Column } from "./table.ts";
import { count, span, time } from "./words.ts";

const TRIALS_MAX = 500;

/** A sweep: how far it is, and its trials with their parameters. */
export class SweepPage {
  readonly title: string;
  readonly #id: number;
  readonly #changed: () => void;
  #sweep: Sweep | null = null;
  #trials: JobList = { jobs: [], more: 0 };

  constructor(id: number, changed: () => void) {
    this.title = `Sweep ${id}`;
    this.#id = id;
    this.#changed = changed;
  }

  async readOn(): Promise<void> {
    const sweepId = this.#id;
    const trials = call<JobList>("ListJobs", { sweepId, limit: TRIALS_MAX });
    [this.#sweep, this.#trials] = await Promise.all([call<Sweep>("GetSweep", { sweepId }), trials]);
  }

  view(): ComponentChild {
    const sweep = this.#sweep;
    if (sweep === null) return h("p", { class: "quiet" }, "Asking the mesh …");
    const { jobs, more } = this.#trials;
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, `${this.title} ${sweep.name}`),
      h("p", { class: "lead" }, progressOf(sweep)),
      isOver(sweep) ? null : actionButton(stop(sweep), this.#changed),
      hasFailures(sweep) && actionButton(resubmit(sweep), this.#changed),
      facts([
        ["Submitted", `${time(sweep.submittedAtMs)} by ${sweep.submittedBy}`],
        ["At one time", `at most ${count(sweep.atOnce, "trial")}`],
      ]),
      h("section", null, h("h2", null, "Trials"), table(columnsFor(jobs), jobs)),
      more > 0 && h("p", { class: "quiet" }, `${count(more, "older trial")} not shown.`),
    );
  }
}

/** How many trials there are in which state. */
export function progressOf({ trials, trialsByState, stopped }: Sweep): string {
  const states = Object.entries(trialsByState).map(([state, number]) => `${number} ${state}`);
  return [`${count(trials, "trial")}: ${states.join(", ")}`, stopped].filter(Boolean).join("; ");
}

function isOver({ trials, trialsByState, stopped }: Sweep): boolean {
  const { succeeded = 0, failed = 0, cancelled = 0 } = trialsByState;
  return stopped !== "" || succeeded + failed + cancelled === trials;
}

function hasFailures({ trialsByState: { failed = 0, cancelled = 0 } }: Sweep): boolean {
  return failed + cancelled > 0;
}

function stop({ id, name }: Sweep): Action {
  const request = (): object | null =>
    confirm(`End all trials of sweep ${id} (${name}), and submit no more?`) ? { sweepId: id } : null;
  return { title: "Stop sweep", needs: "contributor", call: "StopSweep", request };
}

function resubmit({ id }: Sweep): Action {
  const request = (): object => ({ sweepId: id });
  return { title: "Submit failed trials again", needs: "contributor", call: "ResubmitSweep", request };
}

/** Each parameter has its own column. */
function columnsFor(trials: readonly Job[]): readonly Column<Job>[] {
  const names = new Set(trials.flatMap(({ trial }) => Object.keys(trial?.parameters ?? {})));
  const isNumeric = (name: string): boolean =>
    trials.every(({ trial }) => Number.isFinite(Number(trial?.parameters[name])));
  return [
    { title: "Job", of: ({ id }) => linkTo("job", id) },
    ...[...names].map((name) => ({
      title: name,
      of: ({ trial }: Job) => trial?.parameters[name] ?? "",
      ...(isNumeric(name) && { look: "numeric" as const }),
    })),
    { title: "Time", of: timeOf, look: "numeric" },
    { title: "State", of: (job) => [stateMark(job), withLinks(job.reason)], look: "reason" },
  ];
}

function timeOf({ startedAtMs, endedAtMs }: Job): string {
  return startedAtMs === 0 ? "" : span((endedAtMs || Date.now()) - startedAtMs);
}
