import { h, type ComponentChild } from "preact";
import type { JobSummary__Output as JobSummary } from "../proto/gen/gpumesh/v1/JobSummary.ts";
import { call } from "./calls.ts";
import type { Column } from "./table.ts";
import { count, hasEnded, jobNumber } from "./words.ts";

const ACTIONS = ["Hold", "Release", "Cancel"] as const;
type Action = (typeof ACTIONS)[number];

/** The ticked rows of a list. An action applies only to those that are shown and have not ended. */
export class JobSelection {
  readonly #ids = new Set<number>();
  readonly #changed: () => void;
  #refusals: readonly string[] = [];

  constructor(changed: () => void) {
    this.#changed = changed;
  }

  column(shown: readonly JobSummary[]): Column<JobSummary> {
    return {
      title: "Select",
      head: this.#checkbox("Select all", shown),
      of: (job) => this.#checkbox(`Select ${jobNumber(job)}`, [job]),
    };
  }

  view(shown: readonly JobSummary[]): ComponentChild {
    const jobs = shown.filter((job) => this.#ids.has(job.id) && !hasEnded(job));
    const buttons = ACTIONS.map((action) =>
      h("button", { onClick: () => void this.#act(action, jobs) }, action),
    );
    const refusals = this.#refusals.map((text) => h("p", { role: "alert" }, text));
    return (
      jobs.length > 0 &&
      h("div", { class: "list-tools selection" }, h("b", null, `${jobs.length} selected`), buttons, refusals)
    );
  }

  #checkbox(label: string, jobs: readonly JobSummary[]): ComponentChild {
    const ids = jobs.filter((job) => !hasEnded(job)).map(({ id }) => id);
    const onChange = ({ target }: Event): void => {
      for (const id of ids) this.#ids[(target as HTMLInputElement).checked ? "add" : "delete"](id);
      this.#refusals = [];
      this.#changed();
    };
    const disabled = ids.length === 0;
    const checked = !disabled && ids.every((id) => this.#ids.has(id));
    return h(
      "label",
      null,
      h("input", { type: "checkbox", checked, disabled, onChange }),
      h("span", { class: "unseen" }, label),
    );
  }

  /** A job that the mesh refuses stays selected, and does not stop the others. */
  async #act(action: Action, jobs: readonly JobSummary[]): Promise<void> {
    const names = jobs.map((job) => `${job.kind} ${jobNumber(job)} (${job.name}) of ${job.user}`);
    if (action === "Cancel" && !confirm([`Cancel ${count(jobs.length, "job")}?`, ...names].join("\n")))
      return;
    const refusals: string[] = [];
    for (const job of jobs) {
      try {
        await send(action, job);
        this.#ids.delete(job.id);
      } catch (error) {
        refusals.push(`${job.name}: ${error instanceof Error ? error.message : String(error)}`);
      }
    }
    this.#refusals = refusals;
    this.#changed();
  }
}

function send(action: Action, { id, kind }: JobSummary): Promise<unknown> {
  const requestId = crypto.randomUUID();
  if (action !== "Cancel") return call("ChangeJob", { requestId, jobId: id, action: action.toLowerCase() });
  return kind === "sweep"
    ? call("StopSweep", { requestId, sweepId: id })
    : call("CancelJob", { requestId, jobId: id });
}
