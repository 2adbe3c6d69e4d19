import { h, type ComponentChild } from "preact";
import type { ListNodesReply__Output as ListNodesReply } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { meter } from "./amounts.ts";
import { call } from "./calls.ts";
import { empty, filterBox, loading } from "./controls.ts";
import { Choice } from "./choice.ts";
import { stateMark } from "./job-table.ts";
import { linkTo, withLinks } from "./links.ts";
import { byName, NodeSearch } from "./node-list.ts";
import { param } from "./route.ts";
import { table, type Column } from "./table.ts";

type NodePage = Pick<ListNodesReply, "nodes" | "cursor">;

const STATES = ["all", "busy", "idle", "reserved", "draining", "drained", "unhealthy", "lost"] as const;

const PAGE_ROWS = 200;

/** By the URL's `sort`. Nodes without a value come last in both directions. */
const MEASURES = new Map([
  ["allocated", allocatedGpus],
  ["utilization", meanUtilization],
]);

/** The nodes, one page at a time. Only a filter by text or a sort reads them all. */
export class NodesPage {
  readonly title = "Nodes";
  readonly #changed: () => void;
  readonly #state: Choice<(typeof STATES)[number]>;
  readonly #search = new NodeSearch();
  /** Of the pages after the first, up to the shown one. */
  #cursors: readonly number[] = [];
  #cursorsUrl = "";
  #reply: NodePage | null = null;

  constructor(changed: () => void) {
    this.#changed = changed;
    this.#state = new Choice("state", STATES, changed);
  }

  async readOn(): Promise<void> {
    if (this.#cursorsUrl !== location.hash) [this.#cursors, this.#cursorsUrl] = [[], location.hash];
    this.#reply = await this.#readPage(this.#cursors.at(-1) ?? 0);
  }

  async #readPage(cursor: number): Promise<NodePage> {
    const [state, query, sort] = [this.#state.value, param("q"), param("sort")];
    if (query === "" && sort === "") {
      const reply = await call<NodePage>("ListNodes", { cursor, ...(state !== "all" && { state }) });
      return { ...reply, nodes: [...byName(reply.nodes)] };
    }
    const found = (await this.#search.find(query)).filter((node) =>
      ["all", node.state, node.displayState].includes(state),
    );
    const end = cursor + PAGE_ROWS;
    return { nodes: sorted(found, sort).slice(cursor, end), cursor: end < found.length ? end : 0 };
  }

  view(): ComponentChild {
    if (this.#reply === null) return loading();
    const { nodes, cursor } = this.#reply;
    const button = (text: string, cursors: readonly number[]): ComponentChild =>
      h("button", { onClick: () => this.#turnTo(cursors) }, text);
    return [
      h("h1", { tabIndex: -1 }, this.title),
      h(
        "div",
        { class: "list-tools" },
        filterBox("q", "Filter by name, pool or GPU model"),
        this.#state.view("State"),
      ),
      nodes.length === 0
        ? empty("No nodes match", "Try fewer filters.")
        : table(nodeColumns, nodes, { sort: param("sort") }),
      h(
        "p",
        null,
        this.#cursors.length > 0 && button("Previous", this.#cursors.slice(0, -1)),
        " ",
        cursor !== 0 && button("Next", [...this.#cursors, cursor]),
      ),
    ];
  }

  #turnTo(cursors: readonly number[]): void {
    this.#cursors = cursors;
    this.#changed();
  }
}

export const nodeColumns: readonly Column<Node>[] = [
  { title: "Node", of: ({ name }) => linkTo("node", name), sortKey: "name" },
  { title: "Pool", of: ({ pool, spot }) => pool !== "" && [linkTo("pool", pool), spot && " (spot)"] },
  {
    title: "Model",
    of: ({ gpus }) => [...new Set(gpus.map(({ name }) => name))].map((name) => h("div", null, name)),
  },
  {
    title: "GPUs allocated",
    of: (node) => node.gpus.length > 0 && meter(allocatedGpus(node) ?? 0, node.gpus.length),
    look: "numeric",
    sortKey: "allocated",
  },
  { title: "Utilization", of: utilizationView, look: "numeric", sortKey: "utilization" },
  { title: "Slots", of: (node) => meter(node.exactSlotsUsed ?? node.slotsUsed, node.slots), look: "numeric" },
  {
    title: "Users",
    of: ({ shares }) => [...new Set(shares.flatMap(({ user }) => user || []))].toSorted().join(", "),
    look: "name",
  },
  {
    title: "State",
    of: (node) => [stateMark(node), withLinks(node.displayReason ?? node.reason)],
    look: "name",
  },
];

function sorted(nodesByName: readonly Node[], sort: string): readonly Node[] {
  const sign = sort.startsWith("-") ? -1 : 1;
  const measure = MEASURES.get(sort.replace(/^-/, ""));
  if (measure === undefined) return sign > 0 ? nodesByName : nodesByName.toReversed();
  const rank = (node: Node): number => sign * (measure(node) ?? sign * Number.MAX_VALUE);
  return nodesByName.toSorted((a, b) => rank(a) - rank(b));
}

function allocatedGpus({ gpus }: Node): number | null {
  return gpus.length === 0 ? null : gpus.filter(({ jobIds }) => jobIds.length > 0).length;
}

function meanUtilization({ gpus }: Node): number | null {
  const known = gpus.flatMap(({ reading }) => reading?.utilizationPercent ?? []);
  return known.length === 0 ? null : known.reduce((sum, each) => sum + each, 0) / known.length;
}

function utilizationView(node: Node): ComponentChild {
  const mean = meanUtilization(node);
  return mean !== null && meter(mean, 100, `${Math.round(mean)}%`);
}
