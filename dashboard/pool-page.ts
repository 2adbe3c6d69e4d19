import { h, type ComponentChild } from "preact";
import type { ListPoolsReply__Output as PoolList } from "../proto/gen/gpumesh/v1/ListPoolsReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { PlannedMachine__Output as PlannedMachine } from "../proto/gen/gpumesh/v1/PlannedMachine.ts";
import type { PlanPoolReply__Output as ScalingPlan } from "../proto/gen/gpumesh/v1/PlanPoolReply.ts";
import type { Pool__Output as Pool } from "../proto/gen/gpumesh/v1/Pool.ts";
import type { PoolMachine__Output as PoolMachine } from "../proto/gen/gpumesh/v1/PoolMachine.ts";
import { actionButton, type Action } from "./actions.ts";
import { call, Refusal } from "./calls.ts";
import { stateMark } from "./job-table.ts";
import { linksTo, linkTo, withLinks } from "./links.ts";
import { gpuLegend, nodeList, readNodes } from "./node-list.ts";
import { facts, tableSection, type Column } from "./table.ts";
import { time } from "./words.ts";

/** A pool: its nodes, and the machines that the mesh makes for it. */
export class PoolPage {
  readonly title: string;
  readonly #name: string;
  readonly #changed: () => void;
  #pool: Pool | null = null;
  #nodes: readonly Node[] = [];
  /** Null for a pool for which the mesh makes no machines. */
  #scalingPlan: ScalingPlan | null = null;

  constructor(name: string, changed: () => void) {
    this.title = `Pool ${name}`;
    this.#name = name;
    this.#changed = changed;
  }

  async readOn(): Promise<void> {
    const name = this.#name;
    const [{ pools }, nodes] = await Promise.all([call<PoolList>("ListPools"), readNodes(name)]);
    const pool = pools.find((each) => each.name === name);
    if (pool === undefined) throw new Refusal({ code: "not_found", message: `there is no pool ${name}` });
    this.#scalingPlan = pool.plan === null ? null : await call<ScalingPlan>("PlanPool", { pool: name });
    this.#pool = pool;
    this.#nodes = nodes;
  }

  view(): ComponentChild {
    const pool = this.#pool;
    if (pool === null) return h("p", { class: "quiet" }, "Asking the mesh …");
    const isDrained = this.#nodes.length > 0 && this.#nodes.every(({ drain }) => drain !== null);
    return h(
      "div",
      null,
      h("h1", { tabIndex: -1 }, this.title),
      h("p", { class: "lead" }, withLinks(leadOf(pool))),
      actionButton(isDrained ? resume(pool) : drain(pool), this.#changed),
      factsView(pool, this.#scalingPlan),
      h("h2", null, "Nodes ", h("small", null, pool.nodes)),
      nodeList(this.#nodes),
      pool.gpus > 0 && gpuLegend,
      tableSection("Machines", machineColumns, pool.machines),
      this.#scalingPlan !== null &&
        tableSection("What the mesh does next", nextColumns, this.#scalingPlan.machines),
    );
  }
}

function leadOf({ trouble, leaving, nodes, ready }: Pool): string {
  if (trouble !== "") return trouble;
  if (leaving) return "It goes with its last machine.";
  return ready === nodes ? "All its nodes take jobs." : `${ready} of ${nodes} nodes take jobs.`;
}

function drain({ name }: Pool): Action {
  const question = `Drain all nodes of pool ${name}? Their jobs finish, and they take no new ones. You can give a reason:`;
  const request = (): object | null => {
    const reason = prompt(question);
    return reason === null ? null : { pool: name, reason };
  };
  return { title: "Drain", needs: "operator", call: "DrainNodes", request };
}

function resume({ name }: Pool): Action {
  const request = (): object => ({ pool: name });
  return { title: "Let it take jobs again", needs: "operator", call: "ResumeNodes", request };
}

function factsView(pool: Pool, scalingPlan: ScalingPlan | null): ComponentChild {
  const { plan, machines } = pool;
  const price = scalingPlan?.pricePerHour ?? plan?.pricePerHour ?? 0;
  const paid = machines.filter(({ state }) => state !== "asked").length;
  const limits = (least = 0, most = 0): string => (most === 0 ? "" : `${least} to ${most}`);
  return facts([
    ["GPUs", pool.gpus],
    ["Goes first", pool.order === "need" ? "the smaller job" : "the earlier job"],
    ["Set-up task", pool.setupTask],
    ["Health checks", pool.healthChecks.join(", ")],
    ["Volumes", pool.volumes.join(", ")],
    ["Machines come from", plan?.provider ?? ""],
    ["Size", plan?.size ?? ""],
    ["Dedicated", limits(plan?.dedicatedLeast, plan?.dedicatedMost)],
    ["Spot", limits(plan?.spotLeast, plan?.spotMost)],
    ["Price of a machine", price === 0 ? "" : `${price.toFixed(2)} an hour`],
    ["Cost now", price === 0 ? "" : `${(price * paid).toFixed(2)} an hour`],
    ["Jobs that get no machine", scalingPlan === null ? "" : linksTo("job", scalingPlan.unserved)],
  ]);
}

const machineColumns: readonly Column<PoolMachine>[] = [
  { title: "Machine", of: ({ name, state }) => (state === "joined" ? linkTo("node", name) : name) },
  { title: "Kind", of: ({ spot }) => (spot ? "spot" : "dedicated") },
  { title: "Since", of: ({ sinceMs }) => time(sinceMs) },
  { title: "Idle since", of: ({ idleSinceMs }) => time(idleSinceMs) },
  { title: "State", of: ({ state, reason }) => [stateMark({ state }), withLinks(reason)], look: "reason" },
];

const nextColumns: readonly Column<PlannedMachine>[] = [
  { title: "Machine", of: ({ name }) => name || "a new one" },
  { title: "Kind", of: ({ spot }) => (spot ? "spot" : "dedicated") },
  { title: "Step", of: ({ action }) => action },
  { title: "When", of: ({ atMs }) => time(atMs) },
  { title: "Reason", of: ({ reason }) => withLinks(reason), look: "reason" },
];
