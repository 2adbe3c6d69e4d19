import { expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";

/** The job's rank has exited with 0 after an hour, and its node has not yet synced its files. */
function finishing(workingDirectory: string | null = null) {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const job = cluster.submit({ workingDirectory });
  cluster.place(job, "dev1");
  cluster.prepare(job);
  cluster.start(job);
  cluster.skip(3_600_000);
  cluster.exit(job, "dev1", 0);
  return { cluster, job };
}

it.each([null, "/shared/project"])("a reboot before the sync requeues a job in the folder %s", (folder) => {
  const { cluster, job } = finishing(folder);
  cluster.register("dev1", { bootId: "next" });
  expect(cluster.job(job).state.kind).toBe("queued");
});

it("an outage before the sync repeats no work", () => {
  const { cluster, job } = finishing();
  cluster.expire("dev1");
  cluster.register("dev1");
  cluster.stop(job);
  expect(cluster.job(job)).toMatchObject({ attempts: 1, state: { kind: "succeeded" } });
});
