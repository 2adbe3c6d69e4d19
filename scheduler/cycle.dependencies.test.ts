import { describe, expect, it } from "vitest";
import { plan } from "./cycle.fixture.ts";
import { explainWait } from "./explain/wait.ts";
import { jobId, type JobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import type { Dependency } from "../model/job/job.ts";
import { TestCluster, testSpec } from "../state/testing/cluster.fixture.ts";

function cluster(): TestCluster {
  const made = new TestCluster();
  made.register("dev1");
  return made;
}

const after = (rule: Dependency["rule"], job: JobId): Dependency => ({ rule, job });

function place(on: TestCluster): readonly JobId[] {
  const commands = plan(on);
  for (const command of commands) on.must(command);
  return commands.flatMap((command) => (command.kind === "placeGang" ? [command.job] : []));
}

function end(on: TestCluster, job: JobId, code: number): void {
  if (on.job(job).state.kind === "starting") {
    on.prepare(job);
    on.start(job);
  }
  on.exit(job, "dev1", code);
  on.stop(job);
}

describe("a job after others", () => {
  it("starts when the others have ended as it requires, and says what it waits for", () => {
    const c = cluster();
    const first = c.submit();
    const failing = c.submit();
    const last = c.submit({ after: [after("afterok", first), after("afternotok", failing)] });
    const any = c.submit({ after: [after("after", failing)] });
    expect(place(c)).toEqual([first, failing]);
    expect(explainWait(c.state, last, c.now)).toEqual({
      kind: "dependency",
      summary: `needs job ${first} to succeed, job ${failing} to fail`,
    });
    end(c, first, 0);
    expect(place(c)).toEqual([]);
    end(c, failing, 3);
    expect(place(c)).toEqual([last, any]);
  });

  it("is cancelled when that is no longer possible, and so are all jobs that wait for it", () => {
    const c = cluster();
    const first = c.submit();
    // The state is checked once at the end, because a check after each command would take too long.
    const { state } = c;
    let newest = first;
    for (let i = 0; i < 20_000; i++) {
      const id = jobId(newest + 1);
      const { submittedAt, ...record } = c.job(first);
      const waitsFor = [after("afterok", newest)];
      const spec = testSpec({ after: waitsFor });
      const queued = {
        kind: "queued",
        since: submittedAt,
        notBefore: null,
        because: null,
        waitsFor,
      } as const;
      state.putJob({ ...record, id, spec, submittedAt, requestId: `chain-${id}`, state: queued });
      newest = id;
    }
    c.cancel(first);
    expect(c.job(newest).state).toMatchObject({
      kind: "cancelled",
      reason: `afterok:${newest - 1} can never be satisfied: job ${newest - 1} never began, because of what it waited for`,
    });
  });

  it("may be an array, and may wait for a whole array", () => {
    const c = cluster();
    const first = c.submitArray(2, 1);
    const second = c.submitArray(2, null, { after: [after("afterok", first)] });
    const never = c.submitArray(2, null, { after: [after("afternotok", first)] });
    for (const index of [0, 1]) {
      const member = memberId(first, index);
      expect(place(c)).toEqual([member]);
      end(c, member, 0);
    }
    expect(place(c)).toEqual([memberId(second, 0), memberId(second, 1)]);
    expect(c.job(memberId(never, 1)).state).toMatchObject({ kind: "cancelled" });
  });

  it("is refused if the other job does not exist, or has ended in another way", () => {
    const c = cluster();
    const first = c.submit();
    c.cancel(first);
    const submit = (dependency: Dependency): unknown => {
      const spec = testSpec({ after: [dependency] });
      return c.apply({ kind: "submitJob", at: c.now, requestId: `r-${c.now}`, spec, submittedBy: "alice" });
    };
    expect(submit(after("after", jobId(99)))).toMatchObject({ reason: "there is no job 99" });
    expect(submit(after("afterok", first))).toMatchObject({ kind: "refused" });
    expect(submit(after("after", first))).toMatchObject({ kind: "job" });
  });
});
