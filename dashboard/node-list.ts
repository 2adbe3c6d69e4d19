import type { ListNodesReply__Output as NodePage } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { call } from "./calls.ts";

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
