import { h, type ComponentChild } from "preact";
import type { ListNodesReply__Output as ListNodesReply } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { meter } from "./amounts.ts";
import { call } from "./calls.ts";
import { empty, loading } from "./controls.ts";
import { Choice, titleBar } from "./choice.ts";
import { stateMark } from "./job-table.ts";
import { linkTo, withLinks } from "./links.ts";
import { byName } from "./node-list.ts";
import { table, type Column } from "./table.ts";

const STATES = ["all", "busy", "idle", "draining", "unhealthy", "lost"] as const;

/** The nodes, one reply at a time. */
export class NodesPage {
  readonly title = "Nodes";
  readonly #changed: () => void;
  readonly #state: Choice<(typeof STATES)[number]>;
  /** Of the pages after the first, up to the shown one. */
  #cursors: readonly number[] = [];
  #reply: ListNodesReply | null = null;

  constructor(changed: () => void) {
    this.#changed = changed;
    this.#state = new Choice("state", STATES, () => this.#turnTo([]));
  }

  async readOn(): Promise<void> {
    const state = this.#state.value;
    this.#reply = await call("ListNodes", {
      cursor: this.#cursors.at(-1) ?? 0,
      ...(state !== "all" && { state }),
    });
  }

  view(): ComponentChild {
    if (this.#reply === null) return loading();
    const { nodes, cursor } = this.#reply;
    const button = (text: string, cursors: readonly number[]): ComponentChild =>
      h("button", { onClick: () => this.#turnTo(cursors) }, text);
    return [
      titleBar(h("h1", { tabIndex: -1 }, this.title), this.#state.view("State")),
      nodes.length === 0 ? empty("No nodes", "No node is in this state.") : table(nodeColumns, byName(nodes)),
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
  { title: "Node", of: ({ name }) => linkTo("node", name) },
  { title: "Pool", of: ({ pool, spot }) => pool !== "" && [linkTo("pool", pool), spot && " (spot)"] },
  {
    title: "Model",
    of: ({ gpus }) => [...new Set(gpus.map(({ name }) => name))].map((name) => h("div", null, name)),
  },
  {
    title: "GPUs allocated",
    of: ({ gpus }) =>
      gpus.length > 0 && meter(gpus.filter(({ jobIds }) => jobIds.length > 0).length, gpus.length),
    look: "numeric",
  },
  { title: "Utilization", of: meanUtilization, look: "numeric" },
  { title: "Slots", of: (node) => meter(node.exactSlotsUsed ?? node.slotsUsed, node.slots), look: "numeric" },
  {
    title: "Users",
    of: ({ shares }) => [...new Set(shares.flatMap(({ user }) => user || []))].toSorted().join(", "),
    look: "name",
  },
  { title: "State", of: (node) => [stateMark(node), withLinks(node.reason)], look: "name" },
];

function meanUtilization({ gpus }: Node): ComponentChild {
  const known = gpus.flatMap(({ reading }) => reading?.utilizationPercent ?? []);
  const mean = known.reduce((sum, each) => sum + each, 0) / known.length;
  return known.length > 0 && meter(mean, 100, `${Math.round(mean)}%`);
}
