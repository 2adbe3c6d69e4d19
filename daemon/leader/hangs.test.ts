import { expect, it } from "vitest";
import type { PartActivity__Output as PartActivity } from "../../proto/gen/gpumesh/v1/PartActivity.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { findHangs } from "./hangs.ts";

it.each<[Record<string, number>, number[]]>([
  [{ dev1: 5, dev2: 7 }, [7]],
  [{ dev1: 5, dev2: 0 }, []],
  [{ dev1: 5 }, []],
])("nodes that are still since %j give the hangs %j, once", (still, expected) => {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name);
  cluster.run(cluster.submit({ nodeCount: 2 }), "dev1", "dev2");
  const activityOf = (node: string) =>
    node in still ? ({ stillSinceMs: still[node] } as PartActivity) : null;
  const hangs = findHangs(cluster.state, { activityOf }, cluster.now);
  expect(hangs.map(({ since }) => since)).toEqual(expected);
  for (const hang of hangs) cluster.must(hang);
  expect(findHangs(cluster.state, { activityOf }, cluster.now)).toEqual([]);
});
