import { describe, expect, test } from "vitest";
import { clusterOf, gpus, runFor, step } from "../cycle.fixture.ts";
import type { TestCluster } from "../state/testing/cluster.fixture.ts";
import { guessNextNodes } from "./next-nodes.ts";

const MINUTE_MS = 60_000;

function guesses(cluster: TestCluster): readonly string[] {
  return guessNextNodes(cluster.state, cluster.now).map(({ job, nodes, isReserved }) => {
    const names = nodes.map((node) => node ?? "?").join(", ");
    return `${job.id} on ${names}${isReserved ? " (reserved)" : ""}`;
  });
}

describe("a queued job", () => {
  test("gets the only node that could take it, and the job behind it gets nothing", () => {
    const cluster = clusterOf("a");
    cluster.register("small", { gpus: 2 });
    cluster.place(cluster.submit(gpus(8)), "a");
    cluster.submit(gpus(8));
    cluster.submit(gpus(4));
    expect(guesses(cluster)).toEqual(["2 on a"]);
  });

  test("gets its reservation while its victim saves, and the victim gets the node where it fits", () => {
    const cluster = clusterOf("a");
    runFor(cluster, MINUTE_MS, gpus(4, { priority: "low" }), "a");
    cluster.register("small", { gpus: 4 });
    cluster.submit(gpus(8, { priority: "high" }));
    step(cluster);
    expect(guesses(cluster)).toEqual(["2 on a (reserved)", "1 on small"]);
  });
});
