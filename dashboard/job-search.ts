import { h, type ComponentChild } from "preact";
import type { JobSummary__Output as JobSummary } from "../proto/gen/gpumesh/v1/JobSummary.ts";
import type { SearchJobsReply__Output as Reply } from "../proto/gen/gpumesh/v1/SearchJobsReply.ts";
import type { SearchJobsRequest } from "../proto/gen/gpumesh/v1/SearchJobsRequest.ts";
import { call } from "./calls.ts";
import { param, setParams } from "./route.ts";

/** The states that each value of the URL's `state` stands for. */
const FILTERS = new Map([
  ["running", ["starting", "running", "terminating"]],
  ["queued", ["queued"]],
  ["failed", ["failed"]],
  ["succeeded", ["succeeded"]],
  ["cancelled", ["cancelled"]],
]);

/** One page of a search on the leader. The state and the page are in the URL. */
export class JobSearch {
  readonly #limit: number;
  #reply: Reply | null = null;
  #page = 1;

  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Undefined before the first reply. */
  get jobs(): readonly JobSummary[] | undefined {
    return this.#reply?.jobs;
  }

  async read(request: SearchJobsRequest): Promise<void> {
    const page = Math.max(1, Number.parseInt(param("page"), 10) || 1);
    const [limit, states] = [this.#limit, FILTERS.get(param("state"))];
    const offset = (page - 1) * limit;
    this.#reply = await call<Reply>("SearchJobs", {
      ...request,
      states,
      withFailedTasks: true,
      limit,
      offset,
    });
    this.#page = page;
    if (page > 1 && this.#reply.jobs.length === 0) setParams({ page: "" });
  }

  stateFilter(): ComponentChild {
    const { jobsByState: counts = {}, partlyFailed = 0 } = this.#reply ?? {};
    const buttons = [["", Object.keys(counts)] as const, ...FILTERS].map(([state, states]) =>
      h(
        "button",
        { "aria-pressed": state === param("state"), onClick: () => setParams({ state }) },
        `${state || "all"} `,
        h(
          "b",
          null,
          states.reduce((sum, each) => sum + (counts[each] ?? 0), state === "failed" ? partlyFailed : 0),
        ),
      ),
    );
    return h("div", { class: "choice", role: "group", "aria-label": "State" }, buttons);
  }

  pager(): ComponentChild {
    const total = this.#reply?.total ?? 0;
    const end = this.#page * this.#limit;
    const turn = (title: string, step: number, disabled: boolean): ComponentChild =>
      h("button", { disabled, onClick: () => setParams({ page: String(this.#page + step) }) }, title);
    return (
      total > this.#limit &&
      h(
        "p",
        { class: "list-tools" },
        turn("Previous", -1, this.#page === 1),
        turn("Next", 1, end >= total),
        `${end - this.#limit + 1}–${Math.min(end, total)} of ${total}`,
      )
    );
  }
}
