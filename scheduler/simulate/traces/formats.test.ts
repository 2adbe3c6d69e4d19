import { describe, expect, it } from "vitest";
import { SBATCH_SIGNAL_START } from "../../../model/job/saves-on-notice.ts";
import { parseClusterSize, readCluster } from "./cluster.ts";
import { readTrace } from "./formats.ts";
import { describeFault, TraceFault } from "./trace-fault.ts";

/** What a reader says about a text that does not fit. */
function faultOf(read: (text: string) => unknown, text: string): string {
  try {
    read(text);
  } catch (error) {
    if (error instanceof TraceFault) return describeFault("t", error);
    throw error;
  }
  return "none";
}

describe("traces", () => {
  it("reads a table as a spreadsheet saves it", () => {
    const text = '\uFEFFnum_gpu;submit_time;duration;model_name\r\n2;1000;"5000";"a ""b"""\r\n\r\n';
    expect(readTrace.muri(text).jobs).toMatchObject([{ gpus: 2, submitMs: 0, runMs: 5_000, name: 'a "b"' }]);
  });

  it("reads a log of Philly, with all attempts of a job, and leaves out jobs that never ran", () => {
    const attempt = (from: string, to: string | null): object => ({
      start_time: `2017-10-07 ${from}`,
      end_time: to === null ? null : `2017-10-07 ${to}`,
      detail: [
        { ip: "m1", gpus: ["gpu0", "gpu1"] },
        { ip: "m2", gpus: ["gpu0", "gpu1"] },
      ],
    });
    const job = { vc: "v", user: "u", submitted_time: "2017-10-07 01:00:00" };
    const attempts = [
      attempt("01:10:00", "01:20:00"),
      attempt("02:00:00", "03:00:00"),
      attempt("04:00:00", null),
    ];
    const log = [
      { ...job, attempts },
      { ...job, attempts: [] },
    ];
    expect(readTrace.philly(JSON.stringify(log))).toMatchObject({
      withoutRun: 1,
      jobs: [{ gpus: 4, runMs: 70 * 60_000, user: "u" }],
    });
  });

  it("reads the history of a mesh", () => {
    const specJson = JSON.stringify({ nodeCount: 2, shape: { kind: "share", gpus: 4 }, maxRunSeconds: 60 });
    const job = { name: "train", submittedBy: "ann", submittedAtMs: 500, specJson };
    const jobs = [
      { ...job, startedAtMs: 1_000, endedAtMs: 31_000 },
      { ...job, startedAtMs: 0, endedAtMs: 0 },
    ];
    expect(readTrace.gpumesh(JSON.stringify({ jobs }))).toMatchObject({
      withoutRun: 1,
      jobs: [{ name: "train", user: "ann", gpus: 8, runMs: 30_000, limitMs: 60_000 }],
    });
  });

  it("takes from a mesh's history the kept work of all attempts, and how each job saves", () => {
    const job = (spec: object, more: object = {}): object => {
      const specJson = JSON.stringify({ nodeCount: 2, shape: { kind: "share", gpus: 1 }, ...spec });
      return { submittedAtMs: 0, startedAtMs: 80, endedAtMs: 90, ranMs: 50, lostMs: 20, specJson, ...more };
    };
    const checkpoint = { path: "out" };
    const automatic = { checkpoint: { ...checkpoint, automatic: true } };
    const jobs = [
      job({}, { array: null, checkpoint: null }),
      job({ checkpoint, savesOnNotice: true }),
      job({ checkpoint }, { saveGapMs: 900_000 }),
      job({ checkpoint }),
      job({ savesOnNotice: true, onNodeLost: "fail" }),
      job({ savesOnNotice: true, requeue: false }),
      job({ savesOnNotice: true, onPreempt: `${SBATCH_SIGNAL_START}USR1` }),
      job(automatic, { saveGapMs: 900_000, checkpoint: { savedAtMs: 85, declared: false } }),
      job(automatic, { saveGapMs: 600_000, checkpoint: { savedAtMs: 85, declared: true } }),
      job({}, { array: { members: 4 } }),
    ];
    const trace = readTrace.gpumesh(JSON.stringify({ jobs }));
    expect(trace.jobs[0]).toMatchObject({ runMs: 30, nodes: 2, gpus: 2 });
    expect(trace.jobs.map(({ saves }) => saves)).toEqual([
      { kind: "never" },
      { kind: "notice" },
      { kind: "timer", everyMs: 900_000 },
      { kind: "timer", everyMs: Infinity },
      { kind: "never" },
      { kind: "never" },
      { kind: "never" },
      { kind: "never" },
      { kind: "timer", everyMs: 600_000 },
    ]);
    expect(trace.remark).toContain("1 array");
  });

  it("reads a team's table", () => {
    const text = "submit_s,run_s,nodes,gpus_per_node,user,limit_s,warm\n0,60,2,4,ann,,1\n5,10,1,1,bob,30,0\n";
    expect(readTrace.teams(text).jobs).toMatchObject([
      { user: "ann", nodes: 2, gpus: 8, runMs: 60_000, limitMs: null, isWarm: true },
      { user: "bob", submitMs: 5_000, limitMs: 30_000, isWarm: false },
    ]);
  });

  it("names the line, the column and what it expected", () => {
    const header = "job_id,num_gpu,submit_time,duration";
    expect(faultOf(readTrace.muri, `${header}\n1,2,3,4\n2,two,3,4`)).toBe(
      't:3:3: num_gpu is "two": expected a whole number from 1',
    );
    expect(faultOf(readTrace.muri, `${header}\n1,2`)).toBe(
      "t:2:4: the line ends after 2 of 4 values: expected submit_time",
    );
    expect(faultOf(readTrace.muri, "a,b\n1,2")).toMatch(
      /^t:1:1: expected a header with the columns num_gpu, /,
    );
    expect(faultOf(readTrace.swf, "; Version: 2\n1 2 3")).toBe("t:2:6: the line has 3 values: expected 18");
    expect(faultOf(readTrace.swf, "1 0 -1 x 4 -1 -1 -1 -1 -1 1 -1 -1 -1 0 -1 -1 -1")).toBe(
      't:1:8: run time is "x": expected a number from -1',
    );
    const log =
      '[\n {"submitted_time": "2017-10-07 01:00:00", "attempts": []},\n {"submitted_time": "soon", "attempts": []}]';
    expect(faultOf(readTrace.philly, log)).toBe(
      "t:3:21: 1.submitted_time: expected a time such as 2017-10-07 01:11:39",
    );
    expect(faultOf(readTrace.philly, "[\n{},,]")).toMatch(
      /^t:2:4: no valid JSON here: expected a list of jobs/,
    );
    expect(faultOf(readTrace.gpumesh, "job_id,num_gpu")).toMatch(
      /^t:1:1: no valid JSON here: expected the output of/,
    );
    expect(faultOf(readTrace.gpumesh, '{"jobs": 7}')).toMatch(/^t:1:10: jobs: expected the output of/);
  });

  it("reads a cluster as a size or as a list of machines", () => {
    expect(parseClusterSize("2x4")).toEqual([4, 4]);
    expect(parseClusterSize("0x4")).toBeNull();
    expect(readCluster("sn,cpu_milli,gpu\na,1,2\nb,1,0\n")).toEqual([2, 0]);
  });
});
