import { expect, it } from "vitest";
import type { Mesh } from "../../client/client.ts";
import { watchInterruptions } from "./interruptions.ts";

it("names the jobs that a slow restart has interrupted, and no earlier loss or failure of their own", async () => {
  const lost = "node a was lost: no heartbeat for 8.6 s";
  let reasons = [[""], [lost, ""], [""]];
  const mesh = {
    nodes: async () => [{ name: "a", jobs: [1, 2, 3] }],
    job: async (id: number) => ({
      id,
      attempts: reasons[id - 1]?.map((reason, nth) => ({ number: nth + 1, reason })),
    }),
  };
  const interruptions = await watchInterruptions(mesh as unknown as Mesh, "a");
  reasons = [[lost, ""], [lost, ""], ["task-0 on node a exited with code 1: no file lost.csv"]];
  expect(await interruptions()).toEqual([`job 1 was interrupted: ${lost}`]);
});
