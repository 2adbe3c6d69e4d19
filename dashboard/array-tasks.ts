import { h, type ComponentChild } from "preact";
import type { ItemProgress__Output as ItemProgress } from "../proto/gen/gpumesh/v1/ItemProgress.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { JobSummary__Output as Task } from "../proto/gen/gpumesh/v1/JobSummary.ts";
import { meter, tiles } from "./amounts.ts";
import { JobSearch } from "./job-search.ts";
import { reasonLine } from "./job-table.ts";
import { linkTo } from "./links.ts";
import { table, type Column } from "./table.ts";
import { count, jobNumber, short, span } from "./words.ts";

const PAGE_TASKS = 500;
const FAILURES_MAX = 20;

const failureColumns: readonly Column<Task>[] = [
  { title: "Task", of: (task) => linkTo("job", task.id, jobNumber(task)) },
  { title: "Run time", of: ({ elapsedMs }) => span(elapsedMs), look: "numeric" },
  { title: "Reason", of: (task) => reasonLine(reasonOf(task)), look: "reason" },
];

/** The tasks of an array or map as a grid, failures first. */
export class ArrayTasks {
  readonly #search = new JobSearch(PAGE_TASKS);

  readOn({ id }: Job): Promise<void> {
    return this.#search.read({ arrayId: id, sort: "state" });
  }

  view({ array }: Job): ComponentChild {
    const tasks = this.#search.jobs ?? [];
    const failures = tasks.filter(hasFailed);
    const groups = [
      ...Map.groupBy(tasks, (task) =>
        task.state === "succeeded" && hasFailed(task) ? "failed items" : (task.displayState ?? task.state),
      ),
    ];
    return [
      array?.items && itemTiles(array.items),
      h("div", { class: "list-tools" }, this.#search.stateFilter()),
      groups.map(([state, some]) =>
        h(
          "div",
          { class: "tasks", "data-fill": state, key: state },
          h("span", { class: "quiet" }, state),
          h("div", null, some.map(cell)),
        ),
      ),
      this.#search.pager(),
      failures.length > 0 && [
        h("h2", null, failures.length > FAILURES_MAX ? `First ${FAILURES_MAX} failures` : "Failures"),
        table(failureColumns, failures.slice(0, FAILURES_MAX)),
      ],
    ];
  }
}

function cell(task: Task): ComponentChild {
  const title = [`${jobNumber(task)} ${task.displayState ?? task.state}`, reasonOf(task)]
    .filter(Boolean)
    .join(": ");
  return h("a", { href: `#/job/${task.id}`, title, key: task.id }, task.member?.index);
}

function hasFailed({ state, member }: Task): boolean {
  return state === "failed" || (member?.failedItems ?? 0) > 0;
}

function reasonOf({ reason, member }: Task): string {
  return reason || (member?.failedItems ? `${count(member.failedItems, "item")} failed` : "");
}

function itemTiles({ total, done, failed, maxFailures, perSecond, leftMs }: ItemProgress): ComponentChild {
  return tiles([
    ["Items done", done, meter(done, total, `of ${total}`)],
    ["Items failed", failed, `${maxFailures} allowed`],
    perSecond > 0 && ["Items per second", short(perSecond), leftMs > 0 && `about ${span(leftMs)} left`],
  ]);
}
