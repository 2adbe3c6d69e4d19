import { expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";
import { eventsOf } from "./events.fixture.ts";

it("tells the story of jobs and nodes, also over restarts", () => {
  const cluster = new TestCluster();
  for (const name of ["n1", "n2"]) cluster.register(name);
  const job = cluster.submit({ name: "train", maxRetries: 1 });
  cluster.run(job, "n1");
  cluster.exit(job, "n1", 1);
  cluster.stop(job);
  cluster.run(job, "n2");
  cluster.exit(job, "n2", 0);
  cluster.stop(job);
  cluster.drain(["n1"], { reason: "new fan" });
  cluster.resume("n1");
  cluster.expire("n2");
  const events = eventsOf(cluster.log);
  expect(events.map(({ kind, text }) => `${kind}: ${text}`)).toMatchInlineSnapshot(`
    [
      "node.joined: node n1 may join the mesh",
      "node.ready: node n1 takes jobs",
      "node.joined: node n2 may join the mesh",
      "node.ready: node n2 takes jobs",
      "job.submitted: job 1 (train) was submitted by alice",
      "job.starting: job 1 (train) starts on n1",
      "job.running: job 1 (train) runs on n1",
      "job.requeued: job 1 (train) waits again: task-0 on node n1 exited with code 1",
      "job.starting: job 1 (train) starts on n2, attempt 2",
      "job.running: job 1 (train) runs on n2, attempt 2",
      "job.succeeded: job 1 (train) succeeded",
      "node.draining: node n1 is draining: drained by alice: new fan",
      "node.ready: node n1 takes jobs",
      "node.lost: node n2 is lost: no renewal for 6.5 s",
    ]
  `);
  expect(eventsOf(cluster.log, true)).toEqual(events);
});
