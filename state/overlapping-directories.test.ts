import { expect, it } from "vitest";
import type { JobSpec } from "../model/job/job.ts";
import { describeProblem } from "./checkpoint-warnings.ts";
import { whyNeverPreempted } from "./protection.ts";
import { TestCluster } from "./testing/cluster.fixture.ts";

const inPlace = (path: string, more: Partial<JobSpec> = {}): Partial<JobSpec> => ({
  workingDirectory: "/nfs/project",
  checkpoint: { path, savedBy: "everyNode", automatic: true },
  ...more,
});
const marking = (path: string, more: Partial<JobSpec> = {}) =>
  inPlace(path, { checkpointMark: "*/state.json", ...more });
const withRun = (value: string) => marking("out/$RUN", { environment: [{ name: "RUN", value }] });

function runBoth(...specs: readonly Partial<JobSpec>[]) {
  const cluster = new TestCluster();
  for (const name of ["dev0", "dev1"]) cluster.register(name);
  const ids = specs.map((spec) => cluster.submit(spec));
  for (const [index, id] of ids.entries()) cluster.run(id, `dev${index}`);
  return { cluster, ids };
}

it.each([
  ["the same directory", marking("out"), marking("/nfs/project/./out/"), [true, true]],
  ["nested ones", marking("out"), marking("out/b"), [true, true]],
  ["one without a named mark", marking("out"), inPlace("out/b"), [true, false]],
  ["a batch script's whole project", marking("out"), inPlace("."), [false, false]],
  ["names that begin alike", marking("out/1"), marking("out/10"), [false, false]],
  [
    "a variable that differs by job",
    marking("out/$GPUMESH_JOB_ID"),
    marking("out/$GPUMESH_JOB_ID"),
    [false, false],
  ],
  ["a variable with one value", withRun("a"), withRun("a"), [true, true]],
  ["a variable with two values", withRun("a"), withRun("b"), [false, false]],
  ["one user's home", marking("~/out"), marking("$HOME/out"), [true, true]],
  [
    "copies of the folder",
    marking("out", { workingDirectory: null }),
    marking("out", { workingDirectory: null }),
    [false, false],
  ],
])("two running jobs with %s", (_, first, second, areWarned) => {
  const { cluster, ids } = runBoth(first, second);
  expect(ids.map((id) => describeProblem(cluster.job(id)).includes("overlaps"))).toEqual(areWarned);
});

it("a job is spared for the rest of its attempt, because its last mark may be the other's", () => {
  const { cluster, ids } = runBoth(marking("out"), marking("out"));
  const [job, other] = [ids[0]!, ids[1]!];
  cluster.skip(1_000);
  cluster.must(cluster.report(job, "dev0", { kind: "saved", at: cluster.now }));
  cluster.stop(other);
  expect(whyNeverPreempted(cluster.job(job), cluster.now)).toBe("has a checkpoint warning");
  cluster.stop(job);
  expect(describeProblem(cluster.job(job))).toBe("");
});
