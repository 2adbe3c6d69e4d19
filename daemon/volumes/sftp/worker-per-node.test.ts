import { expect, test } from "vitest";
import { WorkerPerNode } from "./worker-per-node.ts";

function begin(workers: WorkerPerNode<number>, node: string) {
  const { promise, reject } = Promise.withResolvers<void>();
  let worker = 0;
  const used = workers.use(node, (given) => ((worker = given), promise));
  return { worker, fail: () => (reject(new Error("lost")), expect(used).rejects.toThrow("lost")) };
}

test("nodes share workers only when each has one, and then evenly", () => {
  const workers = new WorkerPerNode([1, 2, 3]);
  const nodes = ["a", "a", "b", "c", "d", "e", "b", "f"];
  expect(nodes.map((node) => begin(workers, node).worker)).toEqual([1, 1, 2, 3, 1, 2, 2, 3]);
});

test("a worker is free again when the last work of its node has ended", async () => {
  const workers = new WorkerPerNode([1, 2, 3]);
  const [session, stream] = [begin(workers, "a"), begin(workers, "a")];
  await stream.fail();
  expect(begin(workers, "b").worker).toBe(2);
  await session.fail();
  expect(begin(workers, "c").worker).toBe(1);
});
