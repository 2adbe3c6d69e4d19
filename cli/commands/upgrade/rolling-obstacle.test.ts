import { expect, it } from "vitest";
import type { CommandOptions, Mesh } from "../../client/client.ts";
import { findRollingObstacle } from "./rolling-obstacle.ts";

/** Job 4 has ended, and job 3 began when attempts had no format. Job 7 is in no ledger. */
const LEDGER = '1.1.json "format":8\n2.3.json "format":9\n3.1.json \n4.1.json "format":8\n';

/** Each node is given as `VERSION` or `VERSION STATE`, and runs the jobs. */
function meshWith(nodes: readonly string[], jobs: readonly number[], ledger = LEDGER): Mesh {
  const listed = nodes.map((node, nth) => {
    const [version, state = "busy"] = node.split(" ");
    return { name: `n${nth + 1}`, version, state, jobs };
  });
  const execOnNode = (name: string, { onOutput }: CommandOptions) => {
    const code = Number(listed.find((node) => node.name === name)?.state === "unreadable");
    return { exit: onOutput("stdout", Buffer.from(ledger)).then(() => ({ code, reason: "" })), end() {} };
  };
  const status = async () => ({ leader: "n1" });
  return { nodes: async () => listed, status, dryRun: async () => [[]], execOnNode } as unknown as Mesh;
}

it.each([
  [["0.8.0", "0.7.0", "0.10.0"], [], { kind: "old nodes", nodes: ["n2"] }],
  [["0.8.0", "0.7.0 lost"], [], null],
  [["0.8.0", "0.9.0-dev"], [2], null],
  [["0.8.0", "0.9.0-dev"], [3, 2, 1], { kind: "old attempts", jobs: [1, 3] }],
  [["1.0.0", "0.9.0"], [1], null],
  [["0.8.0", "0.8.0 lost"], [2], null],
  [["0.8.0", "0.8.0 lost"], [2, 7], { kind: "unknown attempts", nodes: ["n2"], jobs: [7] }],
  [["0.8.0", "0.8.0 unreadable"], [2, 7], { kind: "unknown attempts", nodes: ["n2"], jobs: [7] }],
  [["0.8.0", "0.8.0"], [2, 7], null],
  [["0.9.0", "0.8.0", "0.9.0 lost"], [2, 7], null],
])("a mesh of %j with the jobs %j has the obstacle %j", async (nodes, jobs, obstacle) => {
  expect(await findRollingObstacle(meshWith(nodes, jobs))).toEqual(obstacle);
});

it("finds an attempt without a format in the last line of a ledger", async () => {
  const mesh = meshWith(["0.8.0"], [3], "3.1.json \n");
  expect(await findRollingObstacle(mesh)).toEqual({ kind: "old attempts", jobs: [3] });
});
