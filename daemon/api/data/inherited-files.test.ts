import { beforeEach, expect, it } from "vitest";
import type { JobId } from "../../../model/ids.ts";
import { requeueOf } from "../../../model/job/job-change.ts";
import { ChainBench } from "../jobs/chain.fixture.ts";
import { describeOmissions } from "./describe-omissions.ts";
import { findInheritance } from "./inherited-files.ts";

let mesh: ChainBench;
beforeEach(() => void (mesh = new ChainBench()));

async function listInputs(job: JobId, folder = "data") {
  const inheritance = await findInheritance(mesh.context, mesh.cluster.job(job), folder, mesh.user);
  return inheritance?.files.inputs;
}

it("a folder inherits from the whole chain, unless it is in the job's checkpoint directory", async () => {
  const prepare = await mesh.ended();
  const crashed = await mesh.ended({ after: [prepare], checkpoint: "runs/$GPUMESH_JOB_ID" }, 1);
  const job = await mesh.ended({ after: [`afternotok:${crashed}`], checkpoint: "out" });
  expect(await listInputs(job)).toMatchObject([
    { job: prepare, parts: [{ holders: ["n1"] }] },
    { job: crashed, directory: "runs", hasFailed: true },
  ]);
  expect(await listInputs(job, "out/best")).toBeUndefined();
});

it("an earlier job that has run again no longer has the files that the job had", async () => {
  const { cluster } = mesh;
  const first = await mesh.ended();
  const job = await mesh.ended({ after: [first] });
  cluster.skip(1_000);
  const request = { at: cluster.now, requestId: mesh.nextRequestId(), by: "alice" };
  cluster.must({ kind: "changeJob", ...request, job: first, change: requeueOf(cluster.job(first), false) });
  mesh.run(first);
  expect(await listInputs(job)).toMatchObject([{ job: first, parts: [] }]);
});

it("only a user who may get a job's uploads learns their names", async () => {
  const job = mesh.cluster.job(await mesh.ended());
  const reply = { uploads: { count: 5, paths: ["data/.env"] }, saves: null, mixedIn: null, lackingJob: 0 };
  const [own, colleague] = [true, false].map((showsUploads) =>
    describeOmissions(job, { job: "1", folder: "data" }, reply, showsUploads),
  );
  expect(own).toContain("(data/.env and 4 more)");
  expect(colleague).toContain("(5 files): ask alice");
});

it("names the inherited files among a job's own, and the source without them", async () => {
  const job = mesh.cluster.job(await mesh.ended());
  const describe = (count: number, jobs: number[]) => {
    const reply = { uploads: { count: 0, paths: [] }, saves: null, lackingJob: 0, mixedIn: { count, jobs } };
    return describeOmissions(job, { job: "round2", folder: "samples" }, reply, true);
  };
  expect(describe(1, [7])).toBe(
    "job://1/samples also has 1 file that job 1 inherited from job 7; for its own files alone, give job://1/code/samples",
  );
  expect(describe(9, [3, 4, 5, 6, 7])).toContain(
    "9 files that job 1 inherited from jobs 3, 4, 5 and 2 more;",
  );
});
