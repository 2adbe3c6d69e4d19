import { h, type ComponentChild } from "preact";
import type { JobSummary__Output as JobSummary } from "../proto/gen/gpumesh/v1/JobSummary.ts";
import { empty, filterBox, loading } from "./controls.ts";
import { JobSearch } from "./job-search.ts";
import { JobSelection } from "./job-selection.ts";
import { jobColumns } from "./job-table.ts";
import { linkTo } from "./links.ts";
import { param, setParams } from "./route.ts";
import { table, type Column } from "./table.ts";
import { metricText } from "./trials.ts";

const PAGE_ROWS = 50;

const bestColumn: Column<JobSummary> = {
  title: "Best",
  of: ({ sweep }) =>
    sweep?.ranking.map((first) => linkTo("job", first.jobId, `${sweep.metric?.name} ${metricText(first)}`)),
};

const LISTS = {
  Jobs: { kind: "", columns: jobColumns, example: "gpumesh run --gpus 1 -- python train.py" },
  Sweeps: {
    kind: "sweep",
    columns: jobColumns.map((column) => (column.title === "Size" ? bestColumn : column)),
    example: "gpumesh run --param lr=0.1,0.01 -- python train.py --lr {lr}",
  },
};

/** All jobs, or only the sweeps. */
export class JobsPage {
  readonly title: keyof typeof LISTS;
  readonly #search = new JobSearch(PAGE_ROWS);
  readonly #selection: JobSelection;

  constructor(title: keyof typeof LISTS, changed: () => void) {
    this.title = title;
    this.#selection = new JobSelection(changed);
  }

  readOn(): Promise<void> {
    const { kind } = LISTS[this.title];
    const days = Number.parseInt(param("since"), 10);
    const filter = days > 0 ? { sinceMs: Date.now() - days * 86_400_000 } : {};
    return this.#search.read({ kind, filter, text: param("q"), user: param("user"), sort: param("sort") });
  }

  view(): ComponentChild {
    const { jobs } = this.#search;
    const user = param("user");
    return [
      h("h1", { tabIndex: -1 }, this.title),
      h(
        "div",
        { class: "list-tools" },
        filterBox("q", "Filter by name, command, ID, user or pool"),
        sinceMenu(),
        user !== "" &&
          h("button", { title: "Show all users", onClick: () => setParams({ user: "" }) }, `User: ${user} ×`),
        jobs && this.#search.stateFilter(),
      ),
      jobs === undefined && loading(),
      jobs && [
        jobs.length === 0 ? this.#empty() : this.#table(jobs),
        this.#search.pager(),
        this.#selection.view(jobs),
      ],
    ];
  }

  #table(jobs: readonly JobSummary[]): ComponentChild {
    const options = { sort: param("sort") || "-id", keyOf: ({ id }: JobSummary) => id };
    return h(
      "div",
      { class: "list" },
      table(
        [this.#selection.column(jobs, param("user") !== ""), ...LISTS[this.title].columns],
        jobs,
        options,
      ),
    );
  }

  #empty(): ComponentChild {
    const none = `No ${this.title.toLowerCase()}`;
    return ["q", "user", "state", "since"].some((name) => param(name) !== "")
      ? empty(`${none} match`, "Try fewer filters.")
      : empty(`${none} yet`, `Submit one: ${LISTS[this.title].example}`);
  }
}

function sinceMenu(): ComponentChild {
  const periods = { "": "Any time", "1d": "Last day", "7d": "Last 7 days", "30d": "Last 30 days" };
  const onChange = ({ target }: Event): void => setParams({ since: (target as HTMLSelectElement).value });
  const options = Object.entries(periods).map(([value, title]) => h("option", { value }, title));
  return h("select", { "aria-label": "Since", value: param("since"), onChange }, options);
}
