import { expect, it } from "vitest";
import { plan } from "./cycle.fixture.ts";
import { nextDue } from "./cycle.ts";
import type { Command } from "../model/command.ts";
import { formatInstant } from "../model/text/instant.ts";
import { NOTICE_MS } from "../model/job/job.ts";
import { TestCluster } from "../state/testing/cluster.fixture.ts";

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

it("a job gets its notice early enough to save its work by its deadline, even if another job reaches its limit first", () => {
  const c = cluster();
  const deadline = c.now + 3_600_000;
  const limited = c.submit({ maxRunSeconds: 3_580 });
  const due = c.submit({ deadline });
  for (const job of [limited, due]) c.run(job, "dev1");
  const at = deadline - NOTICE_MS - 1_000;
  expect(goOn(c)).toEqual([{ kind: "endOverdue", at, job: due, attempt: 1, withNotice: true }]);
  expect(goOn(c)).toMatchObject([{ kind: "endOverdue", job: limited, withNotice: true }]);
  const both = c.submit({ deadline: c.now + 100_000, maxRunSeconds: 90 });
  c.run(both, "dev1");
  expect(goOn(c)).toMatchObject([{ kind: "endOverdue", job: both }]);
  expect(c.job(both).state).toMatchObject({
    outcome: { reason: expect.stringContaining("by its deadline") },
  });
  for (const job of [limited, due]) {
    expect(c.job(job).state).toMatchObject({ kind: "terminating", graceMs: NOTICE_MS });
    c.stop(job);
  }
  const reason = `it was not over by its deadline, ${formatInstant(deadline)}`;
  expect(c.job(due).state).toMatchObject({ kind: "failed", exitCode: 124, reason });
});

it("a job has as long to save its work as it asks for", () => {
  const c = cluster();
  const deadline = c.now + 3_600_000;
  const job = c.submit({ deadline, stopGrace: "2m" });
  c.run(job, "dev1");
  expect(goOn(c)).toMatchObject([{ at: deadline - 121_000, job }]);
  expect(c.job(job).state).toMatchObject({ kind: "terminating", graceMs: 120_000 });
});

it("a job that starts just before its deadline may run for half of the time left", () => {
  const c = cluster();
  const deadline = c.now + 20_000;
  c.run(c.submit({ deadline }), "dev1");
  const [end] = goOn(c);
  expect(deadline - (end?.at ?? 0)).toBeGreaterThan(9_000);
  expect(deadline - (end?.at ?? 0)).toBeLessThanOrEqual(10_000);
});
