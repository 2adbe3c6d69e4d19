import { expect, it } from "vitest";
import type { Mesh } from "../../client/client.ts";
import { findRollingObstacle } from "./rolling-obstacle.ts";

/** Each node is given as `VERSION` or `VERSION STATE`. The first one leads. */
function meshWith(nodes: readonly string[], format: number): Mesh {
  const listed = nodes.map((node, nth) => {
    const [version, state = "busy"] = node.split(" ");
    return { name: `n${nth + 1}`, version, state };
  });
  return {
    nodes: async () => listed,
    status: async () => (nodes[0] === "0.9.0" ? {} : { format }),
    pools: async () => [{ expandsSecrets: format >= 10 }],
  } as unknown as Mesh;
}

it.each([
  [["0.9.0", "0.8.0", "0.10.0"], 9, { kind: "old nodes", nodes: ["n2"] }],
  [["0.9.0", "0.8.0 lost"], 9, { kind: "old format" }],
  [["0.9.0", "0.8.0 lost"], 10, null],
  [["0.9.0", "0.10.0-dev"], 10, null],
  [["0.10.0-dev", "0.9.0"], 10, null],
  [["1.0.0", "0.10.0"], 11, null],
])("a mesh of %j with format %i has the obstacle %j", async (nodes, format, obstacle) => {
  expect(await findRollingObstacle(meshWith(nodes, format))).toEqual(obstacle);
});
