import { meshMetrics } from "../../daemon/http/metrics/mesh-metrics.ts";
import { SERIES_MAX } from "../../daemon/http/metrics/sums.ts";
import type { Metric } from "../../daemon/http/metrics/text-format.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { code, page, prose, table } from "./markdown.ts";

export function renderMetricsPage(): string {
  const rows = sampleMetrics().map(({ name, type, help, series: [first] }) => {
    if (first === undefined)
      throw new Error(`the labels of ${name} are unknown: give it a series in sampleMetrics`);
    return [code(name), type, Object.keys(first.labels).map(code).join(", "), prose(help)];
  });
  return page("Metrics reference", "daemon/http/metrics/mesh-metrics.ts", [
    "[Monitoring](../operating/monitoring.md) shows how to scrape these metrics with Prometheus.",
    table(["Name", "Type", "Labels", "Description"], rows),
    `A count has at most ${SERIES_MAX} series. Beyond that, the smallest are added up in one series without labels.`,
  ]);
}

/** The metrics of a mesh with an ended, an idle and a queued job, in which each metric has a series. */
function sampleMetrics(): readonly Metric[] {
  const cluster = new TestCluster();
  const submit = (request: string) =>
    cluster.submit(
      { shape: { kind: "share", gpus: 1, slots: 1 }, code: { id: "0".repeat(64), bytes: 1, nodes: ["one"] } },
      request,
    );
  cluster.register("one", { gpus: 1 });
  const ended = submit("ended");
  cluster.run(ended, "one");
  cluster.exit(ended, "one");
  cluster.stop(ended);
  cluster.run(submit("idle"), "one");
  submit("queued");
  const voter = { name: "one", number: 1, address: "one:7480", raftRole: "voter" } as const;
  const idle = { text: "", hasStarted: true, stillSinceMs: 1, rankFailed: false, ranksEnded: false };
  return meshMetrics(
    cluster.state,
    { leader: "one", term: 1, members: new Map([["one", voter]]), silentMs: () => 0 },
    { now: () => cluster.now, activityOf: () => idle, version: "1" },
  );
}
