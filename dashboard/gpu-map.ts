import { h, type ComponentChild } from "preact";
import type { Gpu__Output as Gpu } from "../proto/gen/gpumesh/v1/Gpu.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { describeGpuState } from "../model/text/device-state.ts";
import { meter } from "./amounts.ts";
import { Choice, titleBar } from "./choice.ts";
import { stateMark } from "./job-table.ts";
import { linkTo, withLinks } from "./links.ts";
import { span } from "./words.ts";

const JOBS_NAMED_MAX = 16;
const COLOURINGS = ["job", "user", "utilization"] as const;
type Colouring = (typeof COLOURINGS)[number];

/** A card for each node, with a cell for each GPU. */
export class GpuMap {
  readonly #by: Choice<Colouring>;

  constructor(changed: () => void) {
    this.#by = new Choice("by", COLOURINGS, changed);
  }

  view(nodes: readonly Node[]): ComponentChild {
    const by = this.#by.value;
    const hasGpus = nodes.some(({ gpus }) => gpus.length > 0);
    const users = [
      ...new Set(nodes.flatMap(({ shares }) => shares.flatMap(({ user }) => user ?? []))),
    ].toSorted();
    const gpusFirst = nodes.toSorted((a, b) => Math.sign(b.gpus.length) - Math.sign(a.gpus.length));
    const cards = gpusFirst.map((node) =>
      nodeCard(
        node,
        node.gpus.map((gpu) => gpuCell(gpu, node, by, users)),
      ),
    );
    const key = (look: string, text: string, style = {}): ComponentChild =>
      h("li", null, h("i", { class: `gpu ${look}`, style }), text);
    return (
      nodes.length > 0 && [
        titleBar(h("h2", null, hasGpus ? "GPU map" : "Nodes"), hasGpus && this.#by.view("Colour by")),
        h("ul", { class: "nodes" }, cards),
        hasGpus &&
          h(
            "ul",
            { class: "map-key" },
            colourKey(by, nodes, users).map(([text, number]) => key("held", text, colourOf(number))),
            key("held unused", "allocated but idle", colourOf(0)),
            key("", "free"),
            key("unhealthy", "unavailable"),
          ),
      ]
    );
  }
}

/** Neighbouring numbers get colours that are far apart. None is red, which means a fault. */
export function colourOf(number: number): Record<string, string> {
  return { "--hue": String(70 + ((180 + number * 161) % 260)) };
}

/** The meaning of each colour, with its number for `colourOf`. */
function colourKey(
  by: Colouring,
  nodes: readonly Node[],
  users: readonly string[],
): readonly (readonly [string, number])[] {
  if (by === "user") return users.map((user, index) => [user, index]);
  if (by === "utilization") return [["utilization in %", 0]];
  const holders = nodes.flatMap(({ gpus, shares }) =>
    shares.filter(({ jobId }) => gpus.some(({ jobIds }) => jobIds.includes(jobId))),
  );
  const jobs = new Map(holders.map(({ jobId, label, name }) => [`${label ?? jobId} ${name}`, jobId]));
  return jobs.size > JOBS_NAMED_MAX ? [["job number", 0]] : [...jobs].toSorted(([, a], [, b]) => a - b);
}

function nodeCard(node: Node, cells: readonly ComponentChild[]): ComponentChild {
  const { name, pool, slots, displayReason: reason = node.reason } = node;
  const used = node.exactSlotsUsed ?? node.slotsUsed;
  return h(
    "li",
    { key: name },
    h(
      "div",
      null,
      h("b", null, linkTo("node", name)),
      pool !== "" && h("small", null, linkTo("pool", pool)),
      stateMark(node),
    ),
    cells.length > 0
      ? h(
          "ul",
          { class: "gpus", "aria-label": `GPUs of ${name}` },
          cells.map((cell) => h("li", null, cell)),
        )
      : meter(used, slots, `${used} of ${slots} slots`),
    reason !== "" && h("small", { class: "reason" }, withLinks(reason)),
  );
}

function gpuCell(gpu: Gpu, { shares }: Node, by: Colouring, users: readonly string[]): ComponentChild {
  const holders = shares.filter(({ jobId }) => gpu.jobIds.includes(jobId));
  const state = describeGpuState(gpu);
  const trouble = state === "healthy" ? "" : state;
  const mark = trouble && (trouble === "unknown" ? "?" : "!");
  const { utilizationPercent, idleMs = 0 } = gpu.reading ?? {};
  const use = holders
    .map(({ jobId, label, name, user }) => `job ${label ?? jobId} ${name}${user ? ` of ${user}` : ""}`)
    .join(", ");
  const lines = [
    `GPU ${gpu.index}, ${gpu.name}: ${[trouble, use].filter(Boolean).join(", ") || "free"}`,
    ...gpu.reasons,
  ];
  const [holder] = holders;
  if (holder === undefined)
    return h("span", { class: `gpu ${trouble}`, role: "img", title: lines.join("\n") }, mark);

  const number = `${holder.label?.split("+")[0] ?? holder.jobId}${holders.length > 1 ? "+" : ""}`;
  const [text, style] = (
    {
      job: [number, colourOf(holder.jobId)],
      user: [number, colourOf(users.indexOf(holder.user ?? ""))],
      utilization: [
        utilizationPercent ?? "?",
        { ...colourOf(0), "--strength": `${15 + 0.85 * (utilizationPercent ?? 0)}%` },
      ],
    } as const
  )[by];
  const title = [...lines, ...(idleMs > 0 ? [`idle for ${span(idleMs)}`] : [])].join("\n");
  const look = `gpu held ${trouble} ${idleMs > 0 ? "unused" : ""}`;
  return h("a", { class: look, title, href: `#/job/${holder.jobId}`, style }, text, mark);
}
