import { h, type ComponentChild } from "preact";
import type { Gpu__Output as Gpu } from "../proto/gen/gpumesh/v1/Gpu.ts";
import type { ListNodesReply__Output as NodePage } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { call } from "./calls.ts";
import { linkTo, withLinks } from "./links.ts";

/** All nodes of a pool, or of the mesh, by name. */
export async function readNodes(pool = ""): Promise<readonly Node[]> {
  const nodes: Node[] = [];
  let cursor = 0;
  do {
    const page: NodePage = await call("ListNodes", { cursor, pool });
    nodes.push(...page.nodes);
    ({ cursor } = page);
  } while (cursor !== 0);
  return byName(nodes);
}

export function byName(nodes: readonly Node[]): readonly Node[] {
  return nodes.toSorted((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}

/** A row for each node with a cell for each GPU; gpuLegend explains the cells. */
export function nodeList(nodes: readonly Node[]): ComponentChild {
  return h("ul", { class: "nodes" }, nodes.map(nodeRow));
}

function nodeRow({
  name,
  state,
  reason,
  gpus,
  slots,
  slotsUsed,
  exactSlotsUsed,
  leader,
}: Node): ComponentChild {
  const cells = gpus.map((gpu) => h("li", { key: gpu.uuid }, gpuCell(gpu)));
  return h(
    "li",
    { key: name },
    h("b", null, linkTo("node", name)),
    gpus.length > 0
      ? h("ul", { class: "gpus", "aria-label": `GPUs of ${name}` }, cells)
      : h("span", null, `${exactSlotsUsed ?? slotsUsed} of ${slots} slots`),
    h("span", { class: `state ${state}` }, state),
    h("span", { class: "reason" }, withLinks(reason || (leader ? "leads the mesh" : ""))),
  );
}

/** A GPU has the colour of its job, so the parts of a gang are seen at once. */
function gpuCell({ index, name, healthy, withheld, reasons, jobIds }: Gpu): ComponentChild {
  const [job] = jobIds;
  const trouble = healthy ? withheld : "unhealthy";
  const use = job === undefined ? "free" : jobIds.map((id) => `job ${id}`).join(", ");
  const title = [`GPU ${index}, ${name}: ${trouble || use}`, ...reasons].join("\n");
  const look = { class: `gpu ${trouble}`, title };
  if (job === undefined)
    return h("span", { ...look, role: "img", "aria-label": title }, trouble === "" ? "" : "!");
  const text = `${job}${jobIds.length > 1 ? "+" : ""}${trouble === "" ? "" : "!"}`;
  return h("a", { ...look, href: `#/job/${job}`, style: { "--hue": String((job * 137) % 360) } }, text);
}

export const gpuLegend = h(
  "p",
  { class: "quiet" },
  "Each cell is a GPU with the number of its job. Empty: free. !: jobs cannot get it; point at it for the reason.",
);
