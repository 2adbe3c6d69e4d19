import { h, type ComponentChild } from "preact";
import type { ListPoolsReply__Output as ListPoolsReply } from "../proto/gen/gpumesh/v1/ListPoolsReply.ts";
import type { Pool__Output as Pool } from "../proto/gen/gpumesh/v1/Pool.ts";
import { describePrice } from "../model/text/prices.ts";
import { call } from "./calls.ts";
import { loading } from "./controls.ts";
import { linkTo, withLinks } from "./links.ts";
import { gpusAllocated } from "./pool-page.ts";
import { table, type Column } from "./table.ts";

export class PoolsPage {
  readonly title = "Pools";
  #pools: readonly Pool[] | null = null;

  async readOn(): Promise<void> {
    this.#pools = (await call<ListPoolsReply>("ListPools")).pools;
  }

  view(): ComponentChild {
    if (this.#pools === null) return loading();
    return [h("h1", { tabIndex: -1 }, this.title), table(columns, this.#pools)];
  }
}

const columns: readonly Column<Pool>[] = [
  { title: "Pool", of: ({ name }) => linkTo("pool", name) },
  { title: "Nodes ready", of: ({ ready, nodes }) => `${ready} of ${nodes}`, look: "numeric" },
  { title: "GPUs allocated", of: gpusAllocated, look: "numeric" },
  { title: "Cost", of: ({ costPerHour }) => describePrice(costPerHour), look: "numeric" },
  { title: "Machines", of: (pool) => withLinks(pool.trouble || scalingOf(pool)), look: "reason" },
];

function scalingOf({ plan }: Pool): string {
  if (plan === null) return "joined by hand";
  return `up to ${plan.dedicatedMost ?? 0} dedicated and ${plan.spotMost ?? 0} spot, from ${plan.provider ?? "its provider"}`;
}
