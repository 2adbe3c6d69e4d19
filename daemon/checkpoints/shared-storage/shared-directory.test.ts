import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, it } from "vitest";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { cleanUp, temporaryFolder } from "../../agent/testing/agent.fixture.ts";
import { whyNothingToResume } from "./shared-directory.ts";

afterEach(cleanUp);

it("a job on a copy continues a checkpoint on shared storage only if it has brought a save along", async () => {
  const folder = temporaryFolder();
  const entry = { attempt: { from: { attempt: 0, parts: [] } }, spec: { resumes: { job: 12 } } };
  const place = { kind: "replicated", folder, entry } as unknown as CheckpointLocation;
  writeFileSync(join(folder, "train.log"), "epoch 1");
  expect(await whyNothingToResume(place)).toContain("gpumesh job rerun 12 --resume");
  writeFileSync(join(folder, "model.pt"), "weights");
  expect(await whyNothingToResume(place)).toBeNull();
});
