import { describe, expect, it } from "vitest";
import { plan, preemptOnlyByPriority } from "./cycle.fixture.ts";
import { nextDue } from "./cycle.ts";
import { explainWait } from "./explain/wait.ts";
import type { Command } from "../model/command.ts";
import { formatInstant } from "../model/text/instant.ts";
import { jobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import { LAST_WORD_MS, stopGraceMs } from "../model/job/time-limits.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

const HOUR_MS = 3_600_000;

function cluster(): TestCluster {
  const made = new TestCluster();
  made.register("dev1");
  return made;
}

/** Moves the clock to the next time that is due, and carries out the commands. */
function goOn(on: TestCluster): readonly Command[] {
  on.skip((nextDue(on.state, on.now) ?? on.now) - on.now);
  const commands = plan(on);
  for (const command of commands) on.must(command);
  return commands;
}

describe("a job with a deadline", () => {
  it("is stopped in time for its deadline, even if its ranks have not started, and is not tried again", () => {
    const c = cluster();
    const deadline = c.now + HOUR_MS;
    const spec = { deadline, maxRunSeconds: 60, maxRetries: 3 };
    const [running, starting, short] = [c.submit({ deadline }), c.submit({ deadline }), c.submit(spec)];
    c.run(running, "dev1");
    c.place(starting, "dev1");
    c.run(short, "dev1");
    expect(goOn(c)).toMatchObject([{ kind: "endOverdue", job: short }]);
    const at = deadline - stopGraceMs(c.job(running).spec) - LAST_WORD_MS;
    expect(goOn(c)).toMatchObject([
      { kind: "endOverdue", at, job: running },
      { kind: "endOverdue", at, job: starting },
    ]);
    for (const job of [running, starting, short]) c.stop(job);
    const reason = `it was not over by its deadline, ${formatInstant(deadline)}`;
    expect(c.job(running).state).toMatchObject({ kind: "failed", exitCode: 124, reason });
    expect(c.job(starting).state).toMatchObject({ kind: "failed", exitCode: 124, reason });
    expect(c.job(short).state).toMatchObject({ reason: expect.stringContaining("60 s") });
  });

  it("waits while it can still meet its deadline, and says so; then it is cancelled and others go on", () => {
    const c = cluster();
    preemptOnlyByPriority(c);
    c.run(c.submit({ shape: { kind: "wholeNode", gpusAtLeast: 1 } }), "dev1");
    const deadline = c.now + 2 * HOUR_MS;
    const late = c.submit({ deadline, maxRunSeconds: 3_600 });
    const [onSuccess, onFailure] = (["afterok", "afternotok"] as const).map((rule) =>
      c.submit({ after: [{ rule, job: late }], deadline: deadline + HOUR_MS }),
    );
    const latest = formatInstant(deadline - HOUR_MS);
    expect(explainWait(c.state, late, c.now)?.summary).toMatch(`has to start before ${latest}; needs 1 node`);
    expect(plan(c)).toEqual([]);
    expect(goOn(c)).toEqual([{ kind: "cancelLate", at: deadline - HOUR_MS }]);
    expect(c.job(late).state).toMatchObject({
      kind: "cancelled",
      reason: `it could not be over by its deadline, ${formatInstant(deadline)}: it may run for 3600 s`,
    });
    expect(c.job(onSuccess ?? 0).state.kind).toBe("cancelled");
    expect(c.job(onFailure ?? 0).state).toEqual(expect.not.objectContaining({ waitsFor: expect.anything() }));
  });

  it("may be an array: one command cancels the queued members, and running ones go on to the deadline", () => {
    const c = cluster();
    const deadline = c.now + 2 * HOUR_MS;
    const array = c.submitArray(1_000, 1, { deadline, maxRunSeconds: 3_600, maxRetries: 1 });
    const next = c.submit({ after: [{ rule: "after", job: memberId(array, 999) }] });
    c.skip(HOUR_MS - 60_000);
    c.run(memberId(array, 0), "dev1");
    expect(goOn(c)).toEqual([{ kind: "cancelLate", at: deadline - HOUR_MS }]);
    expect(c.state.jobs.size).toBe(2);
    expect(c.job(memberId(array, 0)).state.kind).toBe("running");
    expect(c.job(memberId(array, 1)).state.kind).toBe("cancelled");
    expect(plan(c)).toMatchObject([{ kind: "placeGang", job: next }]);
  });

  it("leaves the rest to the next command if very many jobs are late at the same time", () => {
    const c = cluster();
    preemptOnlyByPriority(c);
    const first = c.submit({ deadline: c.now + HOUR_MS });
    for (let id = first + 1; id <= 1_500; id++)
      c.state.putJob({ ...c.job(first), id: jobId(id), requestId: `late-${id}` });
    const queued = () => [...c.state.queuedJobs()].length;
    expect([goOn(c).length, queued(), goOn(c).length, queued()]).toEqual([1, 500, 1, 0]);
    expect(c.apply({ kind: "cancelLate", at: c.now })).toMatchObject({ kind: "refused", code: "stale" });
  });
});
