import { h, type ComponentChild } from "preact";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { empty, loading } from "./controls.ts";
import { JobSearch } from "./job-search.ts";
import { jobColumns } from "./job-table.ts";
import { NodeSearch } from "./node-list.ts";
import { nodeColumns } from "./nodes-page.ts";
import { param } from "./route.ts";
import { table, tableSection } from "./table.ts";
import { readUsers, userTable, type User } from "./user-table.ts";
import { hasWords } from "./words.ts";

const ROWS_MAX = 20;

/** The users, nodes and jobs that have all words of the search box. */
export class SearchPage {
  readonly title = "Search";
  readonly #search = new JobSearch(ROWS_MAX);
  readonly #nodeSearch = new NodeSearch();
  #nodes: readonly Node[] = [];
  #users: readonly User[] | null = null;

  async readOn(): Promise<void> {
    await this.#search.read({ text: param("q") });
    this.#nodes = await this.#nodeSearch.find(param("q"));
    this.#users ??= await readUsers();
  }

  view(): ComponentChild {
    if (this.#users === null) return loading();
    const { jobs = [] } = this.#search;
    const nodes = this.#nodes;
    const users = this.#users.filter(({ name }) => hasWords(name, param("q")));
    return [
      h("h1", { tabIndex: -1 }, this.title),
      jobs.length + nodes.length + users.length === 0 &&
        empty("Nothing found", "Try a name, a job's number, a pool or a GPU model."),
      userTable(users),
      tableSection("Nodes", nodeColumns, nodes.slice(0, ROWS_MAX)),
      nodes.length > ROWS_MAX &&
        h("p", { class: "quiet" }, `These are the first of ${nodes.length} matching nodes.`),
      jobs.length > 0 && [
        h("h2", null, "Jobs"),
        h("div", { class: "list" }, table(jobColumns, jobs)),
        this.#search.pager(),
      ],
    ];
  }
}
