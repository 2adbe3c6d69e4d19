import { expect, it } from "vitest";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  machine,
  NOW,
  propose,
  storeOfMesh,
} from "../api.fixture.ts";
import { reserveNodes } from "../nodes/reservation-calls.ts";
import { resubmitJob } from "./resubmit-job.ts";
import { submitJob } from "./submit-calls.ts";

it("a rerun warns of a coming reservation as its submit did", async () => {
  const store = await storeOfMesh();
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  const context = contextOf(store);
  const reservation = {
    nodes: ["one"],
    forWhom: ["bob"],
    fromMs: NOW + 86_400_000,
    untilMs: NOW + 90_000_000,
    reason: "",
  };
  await reserveNodes(context, { requestId: "request-1", ...reservation }, caller("ada"));
  const { warning } = await submitJob(context, jobRequest("request-2", JOB_FILE), caller("ann"));
  expect(warning).toContain("node one is reserved");
  const again = await resubmitJob(
    context,
    { requestId: "request-3", jobId: 1, failed: false },
    caller("ann"),
  );
  expect(again.warning).toBe(warning);
});
