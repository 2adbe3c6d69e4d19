import type { ListNodesReply__Output as NodePage } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import { call } from "./calls.ts";
import { hasWords } from "./words.ts";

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

/** A search reads 5,000 nodes again after 30 seconds, and fewer nodes sooner. */
const KEEP_MS_PER_NODE = 6;

/** All nodes, for a page that filters them itself while the user types. */
export class NodeSearch {
  #nodes: readonly Node[] = [];
  #staleAtMs = 0;

  async find(query: string): Promise<readonly Node[]> {
    if (performance.now() >= this.#staleAtMs) {
      this.#nodes = await readNodes();
      this.#staleAtMs = performance.now() + KEEP_MS_PER_NODE * this.#nodes.length;
    }
    return this.#nodes.filter(({ name, pool, state, displayState, gpus }) =>
      hasWords([name, pool, state, displayState, ...gpus.map((gpu) => gpu.name)].join(" "), query),
    );
  }
}
