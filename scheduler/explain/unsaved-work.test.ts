import { expect, it } from "vitest";
import { runningJob, saveCheckpoint } from "../../state/testing/checkpoint.fixture.ts";
import { describeUnsavedWork } from "./unsaved-work.ts";

it("counts only a declared save as saved work", () => {
  const { cluster, job } = runningJob();
  cluster.skip(600_000);
  const now = saveCheckpoint(cluster, job) + 5_000;
  const guessed = cluster.job(job);
  expect(describeUnsavedWork([guessed], now)).toMatch(/^up to 10m\w* of unsaved work, last snapshot 5s ago$/);
  const steps = (guessed.steps ?? []).map((step) => ({ ...step, declaredAt: step.at }));
  expect(describeUnsavedWork([{ ...guessed, steps }], now)).toBe("5s of unsaved work");
});
