import { expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";

/** The job's rank has exited with 0 after an hour, and its node has not yet synced its files. */
function finishing(format: number, workingDirectory: string | null = null) {
  const cluster = new TestCluster();
  cluster.register("dev1", { format });
  const job = cluster.submit({ workingDirectory });
  cluster.place(job, "dev1");
  cluster.prepare(job);
  cluster.start(job);
  cluster.skip(3_600_000);
  cluster.exit(job, "dev1", 0);
  return { cluster, job };
}

it.each([
  [6, null, "queued"],
  [6, "/shared/project", "queued"],
  [5, null, "succeeded"],
])("at format %d, a reboot before the sync leaves a job in the folder %s %s", (format, folder, state) => {
  const { cluster, job } = finishing(format, folder);
  cluster.register("dev1", { format, bootId: "next" });
  expect(cluster.job(job).state.kind).toBe(state);
});

it("an outage before the sync repeats no work", () => {
  const { cluster, job } = finishing(6);
  cluster.expire("dev1");
  cluster.register("dev1");
  cluster.stop(job);
  expect(cluster.job(job)).toMatchObject({ attempts: 1, state: { kind: "succeeded" } });
});
