import { expect, it } from "vitest";
import type { Mesh } from "../../client/client.ts";
import { resolveResumeFlags } from "./resume-from.ts";

const ON_NOTICE = { savesOnNotice: true } as const;

it.each([
  [{}, {}, "last.pt"],
  [ON_NOTICE, {}, undefined],
  [ON_NOTICE, ON_NOTICE, "last.pt"],
])("after a job with %j, the options %j get the pattern %s", async (spec, typed, pattern) => {
  const specJson = JSON.stringify({ ...spec, checkpointMark: "last.pt" });
  const job = { id: 1, checkpoint: { directory: "out" }, specJson };
  const mesh = { job: () => Promise.resolve(job) } as unknown as Mesh;
  const implied = await resolveResumeFlags(mesh, { resumeFrom: "1", ...typed });
  expect(implied.checkpointMark).toBe(pattern);
});
