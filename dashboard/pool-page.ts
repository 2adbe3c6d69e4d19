import { h, type ComponentChild } from "preact";
import type { ListPoolsReply__Output as PoolList } from "../proto/gen/gpumesh/v1/ListPoolsReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { PlannedMachine__Output as PlannedMachine } from "../proto/gen/gpumesh/v1/PlannedMachine.ts";
import type { PlanPoolReply__Output as ScalingPlan } from "../proto/gen/gpumesh/v1/PlanPoolReply.ts";
import type { Pool__Output as Pool } from "../proto/gen/gpumesh/v1/Pool.ts";
import type { PoolMachine__Output as PoolMachine } from "../proto/gen/gpumesh/v1/PoolMachine.ts";
import { call, Refusal } from "./calls.ts";
import { loading } from "./controls.ts";
import { poolDrainButtons } from "./drain-buttons.ts";
import { stateMark } from "./job-table.ts";
import { linksTo, linkTo, withLinks } from "./links.ts";
import { readNodes } from "./node-list.ts";
import { facts, tableSection, type Column } from "./table.ts";
import { span, time } from "./words.ts";
import type { PoolHistory__Output as PoolHistory } from "../proto/gen/gpumesh/v1/PoolHistory.ts";
import { ago, meter, tiles } from "./amounts.ts";
import { Chart } from "./chart.ts";
import { titleBar, type Period } from "./choice.ts";
import { GpuMap } from "./gpu-map.ts";
import { GpuTimeline } from "./gpu-timeline.ts";
import { describeMachineState } from "../model/text/machine-state.ts";
import { describePrice, describePrices } from "../model/text/prices.ts";
import { describeExemptJobs, describeResumableShare } from "../model/text/busy-gpus.ts";

/** A pool: its nodes, and the machines that the mesh makes for it. */
export class PoolPage {
  readonly title: string;
  readonly #name: string;
  readonly #changed: () => void;
  readonly #map: GpuMap;
  readonly #timeline: GpuTimeline;
  #history: PoolHistory | null = null;
  #pool: Pool | null = null;
  #nodes: readonly Node[] = [];
  /** Null for a pool for which the mesh makes no machines. */
  #scalingPlan: ScalingPlan | null = null;

  constructor(name: string, changed: () => void) {
    this.title = `Pool ${name}`;
    this.#name = name;
    this.#changed = changed;
    this.#map = new GpuMap(changed);
    this.#timeline = new GpuTimeline(changed);
  }

  async readOn(): Promise<void> {
    const name = this.#name;
    const [{ pools }, nodes] = await Promise.all([call<PoolList>("ListPools"), readNodes(name)]);
    const pool = pools.find((each) => each.name === name);
    if (pool === undefined) {
      this.#pool = null;
      throw new Refusal({ code: "not_found", message: `there is no pool ${name}` });
    }
    const { sinceMs } = this.#timeline.period;
    [this.#scalingPlan, this.#history] = await Promise.all([
      pool.plan && call<ScalingPlan>("PlanPool", { pool: name }),
      pool.plan && call<PoolHistory>("GetPoolHistory", { pool: name, sinceMs }),
      this.#timeline.readOn(nodes),
    ]);
    this.#pool = pool;
    this.#nodes = nodes;
  }

  view(): ComponentChild {
    const pool = this.#pool;
    if (pool === null) return loading();
    return h(
      "div",
      null,
      titleBar(h("h1", { tabIndex: -1 }, this.title), poolDrainButtons(pool, this.#nodes, this.#changed)),
      h("p", { class: "lead" }, withLinks(leadOf(pool))),
      factsView(pool, this.#scalingPlan),
      this.#history !== null && historyView(this.#history, this.#timeline.period),
      this.#map.view(this.#nodes),
      this.#timeline.view(),
      tableSection("Machines", machineColumns, pool.machines),
      this.#scalingPlan !== null && tableSection("Scaling plan", nextColumns, this.#scalingPlan.machines),
    );
  }
}

export function gpusAllocated({ gpus, gpusUsed }: Pool): ComponentChild {
  return gpus === 0 || gpusUsed === undefined ? "" : meter(gpusUsed, gpus);
}

function historyView(
  { fromMs, untilMs, counts, evictions, machineHours, cost }: PoolHistory,
  period: Period,
): ComponentChild {
  const lines = (["dedicated", "spot"] as const).map((name) => ({
    name,
    points: [
      ...counts.map((count) => [count.atMs, count[name]] as const),
      [untilMs, counts.at(-1)?.[name] ?? 0] as const,
    ],
  }));
  const last = evictions.at(-1);
  return [
    titleBar(h("h2", null, "History"), period.view("Period of the history")),
    tiles([
      ["Machine-hours", machineHours.toFixed(1), `in the last ${span(untilMs - fromMs)}`],
      cost !== undefined && ["Cost", cost.toFixed(2), "at the pool's present price"],
      ["Evictions", evictions.length, last !== undefined && [`last: ${last.machine}, `, ago(last.atMs)]],
    ]),
    h(Chart, {
      key: period.value,
      title: "Machines",
      lines,
      xText: time,
      yText: String,
      yMost: 1,
      isTime: true,
      shape: "steps",
    }),
  ];
}

function leadOf({ trouble, leaving, nodes, ready }: Pool): string {
  if (trouble !== "") return trouble;
  if (leaving) return "It goes with its last machine.";
  if (nodes === 0) return "It has no nodes now.";
  return ready === nodes ? "All its nodes take jobs." : `${ready} of ${nodes} nodes take jobs.`;
}

function factsView(pool: Pool, scalingPlan: ScalingPlan | null): ComponentChild {
  const { plan } = pool;
  const exempt = pool.preemption ? (pool.busyGpus?.exempt ?? []) : [];
  const minRunTime = span((pool.minRunSeconds ?? 0) * 1_000);
  const limits = (least = 0, most = 0): string => (most === 0 ? "" : `${least} to ${most}`);
  return facts([
    ["GPUs allocated", gpusAllocated(pool)],
    ["Queue order", pool.order === "need" ? "smaller jobs first" : "earlier jobs first"],
    ["Preemption", pool.preemption ? `${pool.preemption}, after a run time of ${minRunTime}` : "priority"],
    ["Resumable", pool.busyGpus ? describeResumableShare(pool.busyGpus) : ""],
    [
      "Exempt",
      exempt.length === 0 ? "" : exempt.map((jobs) => h("div", null, withLinks(describeExemptJobs(jobs)))),
    ],
    ["Limits", pool.limits ?? ""],
    ["Set-up task", pool.setupTask],
    ["Health checks", pool.healthChecks.join(", ")],
    ["Volumes", pool.volumes.join(", ")],
    ["Provider", plan?.provider ?? ""],
    ["Size", plan?.size ?? ""],
    ["Dedicated", limits(plan?.dedicatedLeast, plan?.dedicatedMost)],
    ["Spot", limits(plan?.spotLeast, plan?.spotMost)],
    ["Idle time", plan ? span((plan.idleSeconds ?? 0) * 1_000) : ""],
    ["Price of a machine", describePrices(plan ?? {})],
    ["Cost now", describePrice(pool.costPerHour)],
    ["Jobs that get no machine", scalingPlan?.unserved.length ? linksTo("job", scalingPlan.unserved) : ""],
  ]);
}

const machineColumns: readonly Column<PoolMachine>[] = [
  { title: "Machine", of: ({ name, state }) => (state === "joined" ? linkTo("node", name) : name) },
  { title: "Kind", of: ({ spot }) => (spot ? "spot" : "dedicated") },
  { title: "Since", of: ({ sinceMs }) => ago(sinceMs), look: "fact" },
  { title: "Idle since", of: ({ idleSinceMs }) => ago(idleSinceMs), look: "fact" },
  {
    title: "State",
    of: ({ state, reason, stays }) => [
      stateMark({ state: describeMachineState(state) }),
      withLinks(stays ?? reason),
    ],
    look: "reason",
  },
];

const nextColumns: readonly Column<PlannedMachine>[] = [
  { title: "Machine", of: ({ name }) => name || "a new one" },
  { title: "Kind", of: ({ spot }) => (spot ? "spot" : "dedicated") },
  { title: "Step", of: ({ action }) => action },
  { title: "When", of: ({ atMs }) => ago(atMs), look: "fact" },
  { title: "Reason", of: ({ reason }) => withLinks(reason), look: "reason" },
];
