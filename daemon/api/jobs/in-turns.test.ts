import { expect, it } from "vitest";
import { caller, contextOf, JOB_FILE, jobRequest, storeOfMesh } from "../api.fixture.ts";
import { submitJob } from "./submit-calls.ts";

it("the leader answers others while it reads a job file with 10,000 variables", async () => {
  const context = contextOf(await storeOfMesh());
  const variables = Array.from({ length: 10_000 }, (_, nth) => `  V${nth}: a\n`).join("");
  const large = submitJob(
    context,
    jobRequest("request-1", `command: x\nenvironmentVariables:\n${variables}`),
    caller("ann"),
  );
  expect(await submitJob(context, jobRequest("request-2", JOB_FILE), caller("bob"))).toEqual({
    jobId: 1,
    faults: [],
  });
  expect(await large).toEqual({ jobId: 2, faults: [] });
});
