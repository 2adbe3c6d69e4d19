import { h, type ComponentChild } from "preact";
import type { Event__Output as MeshEvent } from "../proto/gen/gpumesh/v1/Event.ts";
import type { ListEventsReply__Output as ListEventsReply } from "../proto/gen/gpumesh/v1/ListEventsReply.ts";
import { ago } from "./amounts.ts";
import { call } from "./calls.ts";
import { Choice, titleBar } from "./choice.ts";
import { empty, filterBox, loading } from "./controls.ts";
import { nodeLinks } from "./job-facts.ts";
import { stateMark } from "./job-table.ts";
import { linkTo, userLink, withLinks } from "./links.ts";
import { param } from "./route.ts";
import { table, type Column } from "./table.ts";
import { count, hasWords } from "./words.ts";

const ROWS_MAX = 100;

const KINDS = {
  all: /./,
  problems: /\.(?:failed|hung|requeued|unhealthy|lost|trouble)$/,
  jobs: /^job\./,
  nodes: /^(?:node|mesh)\./,
  pools: /^pool\./,
};

export const EVENT_COLUMNS: readonly Column<MeshEvent>[] = [
  { title: "Time", of: ({ atMs }) => ago(atMs) },
  { title: "User", of: ({ user }) => userLink(user) },
  { title: "Nodes", of: ({ nodes }) => nodeLinks(nodes), look: "name" },
  { title: "Kind", of: ({ kind }) => stateMark({ state: kind.replace(/^\w+\./, "") }) },
  { title: "Event", of: eventText, look: "reason" },
];

/** The list of `gpumesh events`, newest first. */
export class EventsPage {
  readonly title = "Events";
  readonly #kind: Choice<keyof typeof KINDS>;
  #events: readonly MeshEvent[] | null = null;

  constructor(changed: () => void) {
    this.#kind = new Choice("kind", ["all", "problems", "jobs", "nodes", "pools"], changed);
  }

  async readOn(): Promise<void> {
    this.#events = (await call<ListEventsReply>("ListEvents")).events.toReversed();
  }

  view(): ComponentChild {
    if (this.#events === null) return loading();
    const [kinds, query] = [KINDS[this.#kind.value], param("filter")];
    const shown = this.#events
      .filter(
        ({ kind, text, user, pool, nodes }) =>
          kinds.test(kind) && hasWords([kind, text, user, pool, ...nodes].join(" "), query),
      )
      .slice(0, ROWS_MAX);
    return [
      titleBar(
        h("h1", { tabIndex: -1 }, this.title),
        filterBox("filter", "Filter events"),
        this.#kind.view("Kind"),
      ),
      shown.length === 0
        ? empty("No such events", "Try other words, or another kind.")
        : table(EVENT_COLUMNS, shown),
      h(
        "p",
        { class: "quiet" },
        `${shown.length} of the newest ${count(this.#events.length, "event")}. For more: `,
        h("code", null, "gpumesh events"),
      ),
    ];
  }
}

/** A task's page goes by its job's ID, which a text such as `job 12_7` does not have. */
function eventText({ text, jobId }: MeshEvent): ComponentChild {
  const [task = ""] = /^job \d+_\d+/.exec(text) ?? [];
  return [task && linkTo("job", jobId, task), withLinks(text.slice(task.length))];
}
