import { expect, it } from "vitest";
import { TestCluster } from "../testing/cluster.fixture.ts";

/** The rank on dev1 has crashed, and dev2 has not reported since. */
function crashedGang() {
  const cluster = new TestCluster();
  for (const name of ["dev1", "dev2"]) cluster.register(name);
  const job = cluster.submit({ nodeCount: 2, maxRetries: 0 });
  cluster.place(job, "dev1", "dev2");
  cluster.prepare(job);
  cluster.start(job);
  cluster.exit(job, "dev1", 1);
  const reboot = (name: string) => cluster.register(name, { bootId: "next" });
  return { cluster, job, reboot };
}

it.each([
  ["dev1", "dev2"],
  ["dev2", "dev1"],
])("a crash beside a dead peer is excused if %s is back from a power cut before %s", (...order) => {
  const { cluster, job, reboot } = crashedGang();
  for (const name of order) reboot(name);
  expect(cluster.job(job)).toMatchObject({ failures: 0, state: { kind: "queued" } });
});

it("a crash beside a living peer is the job's own, although its node is lost afterwards", () => {
  const { cluster, job, reboot } = crashedGang();
  cluster.stop(job, "dev2");
  reboot("dev1");
  expect(cluster.job(job).state.kind).toBe("failed");
});
