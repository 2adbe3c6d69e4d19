import { h, type ComponentChild } from "preact";
import type { JobSummary__Output as JobSummary } from "../proto/gen/gpumesh/v1/JobSummary.ts";
import { changeButton, isCaller, may, send } from "./actions.ts";
import { COMPARE_PLACE } from "./compare-page.ts";
import { confirmCancel } from "./job-actions.ts";
import { redraw } from "./redraw.ts";
import type { Column } from "./table.ts";
import { count, hasEnded, jobNumber } from "./words.ts";

const ACTIONS = ["Hold", "Release", "Cancel"] as const;
type Action = (typeof ACTIONS)[number];

/** The ticked rows of a list. An action applies only to those that are shown and have not ended. A comparison takes jobs of earlier searches too. */
export class JobSelection {
  readonly #ticked = new Map<number, JobSummary>();
  readonly #changed: () => void;
  #refusals: readonly string[] = [];

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  /** @param isOfOneUser the list's filter names a user. Otherwise other users' jobs are ticked only one by one. */
  column(shown: readonly JobSummary[], isOfOneUser: boolean): Column<JobSummary> {
    const all = isOfOneUser ? shown : shown.filter(({ user }) => isCaller(user));
    const label = all.length === shown.length ? "Select all" : "Select all my jobs";
    return {
      title: "Select",
      head: all.length > 0 ? this.#checkbox(label, all) : undefined,
      of: (job) => this.#checkbox(`Select ${jobNumber(job)}`, [job]),
    };
  }

  view(shown: readonly JobSummary[]): ComponentChild {
    const jobs = shown.filter((job) => this.#ticked.has(job.id) && !hasEnded(job));
    const compared = [...this.#ticked.values()].filter(({ kind }) => kind === "job").map(({ id }) => id);
    const clear = (): void => {
      this.#ticked.clear();
      redraw();
    };
    const { size } = this.#ticked;
    const hidden = size - shown.filter(({ id }) => this.#ticked.has(id)).length;
    const part = jobs.length === size ? "" : ` ${jobs.length} of ${size}`;
    return (
      size > 0 &&
      h(
        "div",
        { class: "list-tools selection" },
        h("b", null, `${size} selected`),
        hidden > 0 && h("span", { class: "quiet" }, `${hidden} not shown`),
        compared.length > 1 &&
          h(
            "button",
            { onClick: () => location.assign(`${COMPARE_PLACE}?jobs=${compared.join()}`) },
            "Compare",
          ),
        jobs.length > 0 &&
          may("contributor") &&
          ACTIONS.map((action) => changeButton(action + part, () => this.#act(action, jobs), this.#changed)),
        h("button", { onClick: clear }, "Clear"),
        this.#refusals.map((text) => h("p", { role: "alert" }, text)),
      )
    );
  }

  #checkbox(label: string, jobs: readonly JobSummary[]): ComponentChild {
    const onChange = ({ target }: Event): void => {
      for (const job of jobs)
        if ((target as HTMLInputElement).checked) this.#ticked.set(job.id, job);
        else this.#ticked.delete(job.id);
      this.#refusals = [];
      redraw();
    };
    const checked = jobs.every(({ id }) => this.#ticked.has(id));
    return h(
      "label",
      null,
      h("input", { type: "checkbox", checked, onChange }),
      h("span", { class: "unseen" }, label),
    );
  }

  /** A job that the mesh refuses stays selected, and does not stop the others. */
  async #act(action: Action, jobs: readonly JobSummary[]): Promise<void> {
    const names = jobs.map(
      (job) =>
        `${job.kind} ${jobNumber(job)} (${job.name}) of ${job.user}${job.unsavedWork ? `: ${job.unsavedWork}` : ""}`,
    );
    const question = [`Cancel ${count(jobs.length, "job")}?`, ...names].join("\n");
    const ids = jobs.map(({ id }) => id);
    if (action === "Cancel" && !(await confirmCancel(question, ids))) return;
    const refusals: string[] = [];
    for (const job of jobs) {
      try {
        const { tooLate } = await apply(action, job);
        if (tooLate) refusals.push(`${job.name} was not cancelled: it ${tooLate}`);
        else this.#ticked.delete(job.id);
        redraw();
      } catch (error) {
        refusals.push(`${job.name}: ${error instanceof Error ? error.message : String(error)}`);
      }
    }
    this.#refusals = refusals;
  }
}

function apply(action: Action, { id, kind }: JobSummary): Promise<{ readonly tooLate?: string }> {
  if (action !== "Cancel") return send("ChangeJob", { jobId: id, action: action.toLowerCase() });
  return kind === "sweep" ? send("StopSweep", { sweepId: id }) : send("CancelJob", { jobId: id });
}
