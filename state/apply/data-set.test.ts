import { expect, it } from "vitest";
import type { Code } from "../../model/job/job.ts";
import { TestCluster } from "../testing/cluster.fixture.ts";

const versions = ["1", "2"].map((digit): Code => ({ id: digit.repeat(64), bytes: 9, nodes: ["dev1"] }));
const [first, second] = versions;

function set(cluster: TestCluster, name: string, code: Code | undefined) {
  const content = code === undefined ? null : { ...code, files: 1 };
  const requestId = `data-${cluster.log.length}`;
  return cluster.apply({ kind: "setDataSet", at: cluster.now, requestId, name, content, by: "ann" });
}

it("a job keeps the version that was there at submit, and the data set from being removed", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  set(cluster, "digits", first);
  const jobs = [cluster.submit({ data: [{ name: "digits" }] })];
  set(cluster, "digits", second);
  jobs.push(cluster.submit({ data: [{ name: "digits", path: "/data" }] }));
  expect(jobs.map((id) => cluster.job(id).spec.data)).toEqual([
    [{ name: "digits", content: first }],
    [{ name: "digits", path: "/data", content: second }],
  ]);
  expect(set(cluster, "digits", undefined)).toMatchObject({
    reason: "cannot remove the data set digits: jobs 1, 2 read it and have not ended",
  });
  for (const id of jobs) cluster.cancel(id);
  expect(set(cluster, "digits", undefined).kind).toBe("applied");
  expect(set(cluster, "digits", undefined)).toMatchObject({ code: "not-found" });
});

it("an uploaded folder has nothing to do with a data set of the same name", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  set(cluster, "digits", first);
  const data = [{ name: "digits", path: "digits", upload: true, content: second! }] as const;
  expect(cluster.job(cluster.submit({ data })).spec.data).toEqual(data);
  expect(set(cluster, "digits", undefined).kind).toBe("applied");
});
