import { h, type ComponentChild } from "preact";
import type { GpuAllocation__Output as GpuAllocation } from "../proto/gen/gpumesh/v1/GpuAllocation.ts";
import type { GpuHistory__Output as GpuHistory } from "../proto/gen/gpumesh/v1/GpuHistory.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { ago } from "./amounts.ts";
import { call } from "./calls.ts";
import { Period, titleBar } from "./choice.ts";
import { colourOf } from "./gpu-map.ts";
import { linkTo } from "./links.ts";
import { span, time } from "./words.ts";

const NODES_MAX = 6;

/** A lane for each GPU of a few nodes, with a bar for each job that held it. */
export class GpuTimeline {
  readonly period: Period;
  #nodes: readonly Node[] = [];
  #history: GpuHistory | null = null;

  constructor(changed: () => void) {
    this.period = new Period(changed);
  }

  async readOn(all: readonly Node[]): Promise<void> {
    this.#nodes = all.filter(({ gpus }) => gpus.length > 0);
    const nodes = this.#nodes.slice(0, NODES_MAX).map(({ name }) => name);
    const request = { nodes, sinceMs: this.period.sinceMs };
    this.#history = nodes.length === 0 ? null : await call<GpuHistory>("GetGpuHistory", request);
  }

  view(): ComponentChild {
    const history = this.#history;
    if (history === null) return null;
    const { fromMs, untilMs, allocations } = history;
    const axis = h(
      "div",
      { class: "scale" },
      h("span", null, fromMs > this.period.sinceMs && "history begins ", ago(fromMs)),
      ago((fromMs + untilMs) / 2),
      h("span", null, "now"),
    );
    return [
      titleBar(h("h2", null, "GPU timeline"), this.period.view("Period of the timeline")),
      allocations.length === 0
        ? !history.hasHiddenJobs && h("p", { class: "quiet" }, "No job held these GPUs in this period.")
        : h(
            "div",
            { class: "timeline" },
            this.#nodes.slice(0, NODES_MAX).map((node) => lanes(node, history)),
            axis,
          ),
      marksKey(history),
      history.hasHiddenJobs && h("p", { class: "quiet" }, "Jobs of other workspaces are not shown."),
      this.#nodes.length > NODES_MAX &&
        h(
          "p",
          { class: "quiet" },
          `These are the first ${NODES_MAX} nodes. Each node's page has its own timeline.`,
        ),
    ];
  }
}

/** Explains the marks at the end of bars, if there are any. */
function marksKey({ allocations }: GpuHistory): ComponentChild {
  const outcomes = new Set(allocations.flatMap(({ outcome }) => outcome ?? []));
  const entries = [...outcomes].map((outcome) => h("li", null, h("i", { class: `gpu ${outcome}` }), outcome));
  return entries.length > 0 && h("ul", { class: "map-key" }, entries);
}

function lanes({ name, gpus }: Node, history: GpuHistory): ComponentChild {
  const indexes = [...new Set(gpus.map(({ index }) => index))];
  const bars = history.allocations
    .filter(({ node }) => node === name)
    .flatMap((held) => barsOf(held, indexes, history));
  return [
    h("b", null, linkTo("node", name)),
    h(
      "div",
      { class: "lane-names", "aria-hidden": true },
      indexes.map((index) => h("div", null, index)),
    ),
    h("div", { class: "lanes" }, bars),
  ];
}

/** Neighbouring GPUs share one bar. */
function barsOf(
  held: GpuAllocation,
  indexes: readonly number[],
  shown: GpuHistory,
): readonly ComponentChild[] {
  const { jobId, name, user, gpuIndexes, fromMs, outcome, reason } = held;
  const untilMs = held.untilMs || shown.untilMs;
  const across = (ms: number): string => `${(100 * Math.max(0, ms)) / (shown.untilMs - shown.fromMs)}%`;
  const holding = `job ${jobId} ${name} of ${user}\nGPU ${gpuIndexes.join(", ")} for ${span(untilMs - fromMs)} from ${time(fromMs)}`;
  const title = outcome ? `${holding}\n${outcome}; ${reason}` : holding;
  const isHeld = [...indexes.map((index) => gpuIndexes.includes(index)), false];
  return indexes.flatMap((_, lane) => {
    if (!isHeld[lane] || isHeld[lane - 1]) return [];
    const style = {
      ...colourOf(jobId),
      "--lane": String(lane),
      "--lanes": String(isHeld.indexOf(false, lane) - lane),
      left: across(fromMs - shown.fromMs),
      right: across(shown.untilMs - untilMs),
    };
    return h(
      "a",
      { class: outcome ? `held ${outcome}` : "held", href: `#/job/${jobId}`, title, style },
      h("span", null, `${jobId} ${name}`),
    );
  });
}
