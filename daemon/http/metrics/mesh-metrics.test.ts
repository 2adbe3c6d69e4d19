import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { meshMetrics } from "./mesh-metrics.ts";
import { exposition } from "./text-format.ts";

const nobody = { leader: "one", term: 3, members: new Map(), silentMs: () => 1_500 };
const quiet = { now: () => 0, activityOf: () => null, version: "1.2.3" };
const gpus = (count: number) => ({ shape: { kind: "share", gpus: count, slots: 1 } }) as const;

it("tells who holds the GPUs, who leaves them idle, and what waits", () => {
  const cluster = new TestCluster();
  cluster.register("one", { gpus: 8, sick: [7] });
  cluster.register("two", { gpus: 8 });
  const big = cluster.submit(gpus(4), "request-1", "alice");
  cluster.run(big, "one");
  const done = cluster.submit(gpus(1), "request-2", "bob");
  cluster.run(done, "one");
  cluster.exit(done, "one");
  cluster.stop(done);
  cluster.submitArray(3);
  cluster.submit(gpus(16), "request-3", "bob");
  cluster.expire("two");
  const activity = { text: "", hasStarted: true, stillSinceMs: 1, rankFailed: false, ranksEnded: false };
  const members = new Map(
    ["one", "two"].map((name, index) => [
      name,
      { name, number: index + 1, address: `${name}:7480`, raftRole: "voter" as const },
    ]),
  );
  const now = cluster.now + 60_000;
  const text = exposition(
    meshMetrics(
      cluster.state,
      { ...nobody, members },
      { ...quiet, now: () => now, activityOf: () => activity },
    ),
  );
  const lines = text.split("\n").filter((line) => !line.startsWith("#"));
  expect(lines).toEqual(
    expect.arrayContaining([
      'gpumesh_build_info{version="1.2.3",node="one"} 1',
      'gpumesh_nodes{pool="default",state="busy"} 1',
      'gpumesh_nodes{pool="default",state="lost"} 1',
      'gpumesh_gpus{pool="default",state="used"} 4',
      'gpumesh_gpus{pool="default",state="free"} 3',
      'gpumesh_gpus{pool="default",state="unavailable"} 9',
      'gpumesh_lease_age_seconds{pool="default"} 1.5',
      'gpumesh_jobs{pool="default",user="alice",state="running"} 1',
      'gpumesh_jobs{pool="default",user="alice",state="queued"} 3',
      'gpumesh_jobs{pool="default",user="bob",state="queued"} 1',
      'gpumesh_jobs_ended_total{pool="default",user="bob",state="succeeded"} 1',
      'gpumesh_placements_total{pool="default"} 2',
      'gpumesh_user_gpus{pool="default",user="alice"} 4',
      'gpumesh_user_idle_gpus{pool="default",user="alice"} 4',
      `gpumesh_job_gpus{id="${big}",name="train",pool="default",user="alice"} 4`,
      "gpumesh_raft_term 3",
      'gpumesh_raft_voters{state="answering"} 1',
      'gpumesh_raft_voters{state="silent"} 1',
    ]),
  );
  expect(text).toMatch(/^gpumesh_queue_oldest_seconds\{pool="default"\} 6\d$/m);
  expect(text).toMatch(/^gpumesh_queue_wait_seconds\{pool="default"\} \d$/m);
});

it("the examples use only metrics that exist", () => {
  const known = meshMetrics(new TestCluster().state, nobody, quiet).map(({ name }) => name);
  const namesIn = (path: string): readonly string[] => {
    const text = readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
    return [...new Set(text.match(/\bgpumesh_\w+/g))].toSorted();
  };
  for (const file of ["gpumesh-alerts.yml", "grafana-board.json"])
    expect(known).toEqual(expect.arrayContaining([...namesIn(`examples/monitoring/${file}`)]));
});
