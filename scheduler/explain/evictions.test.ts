import { beforeEach, describe, expect, it } from "vitest";
import { poolId, type JobId } from "../../model/ids.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Past } from "../../model/job/save-interval.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { pastOfPool } from "./evictions.ts";

const HOUR = 3_600_000;
const nothing = { evictions: 0, ranMs: 0 };

let cluster: TestCluster;

/** A job that runs for three hours on these nodes, and then loses the first. */
function evicted(spec: Partial<JobSpec>, ...nodes: string[]): JobId {
  const job = cluster.submit({ ...spec, nodeCount: nodes.length });
  cluster.run(job, ...nodes);
  cluster.skip(3 * HOUR);
  cluster.expire(nodes[0] ?? "");
  if (nodes.length > 1) cluster.stop(job, ...nodes.slice(1));
  return job;
}

function running(spec: Partial<JobSpec>, node: string): JobId {
  const job = cluster.submit(spec);
  cluster.run(job, node);
  return job;
}

const beside = (job: JobId): Past => pastOfPool(cluster.state, cluster.job(job), cluster.now);

beforeEach(() => {
  cluster = new TestCluster();
  cluster.register("dedicated");
  for (const name of ["spot1", "spot2"]) cluster.register(name, { spot: true });
  cluster.register("elsewhere", { spot: true, pool: "other" });
});

describe("the evictions in the pool of a job", () => {
  it("are those of its other jobs, for a job of this size", () => {
    evicted({ pool: poolId("other") }, "elsewhere");
    const wide = evicted({}, "spot1", "spot2");
    expect(beside(wide)).toEqual(nothing);
    const { evictions, ranMs } = beside(running({}, "spot2"));
    expect(evictions).toBe(1);
    expect(ranMs / HOUR).toBeCloseTo(6);
  });

  it("do not concern a job on a dedicated machine, or one that saves on notice", () => {
    evicted({}, "spot1");
    expect(beside(running({}, "dedicated"))).toEqual(nothing);
    expect(beside(running({ savesOnNotice: true }, "spot2"))).toEqual(nothing);
  });

  it("are forgotten after a thousand further jobs", () => {
    evicted({}, "spot1");
    cluster.submitArray(1_000);
    expect(beside(running({}, "spot2"))).toEqual(nothing);
  });
});
