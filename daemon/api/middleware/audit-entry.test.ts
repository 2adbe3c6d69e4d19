import { expect, it } from "vitest";
import { subjectOf } from "./audit-entry.ts";

it.each([
  [{ jobId: 12, requestId: "r" }, {}, "job 12"],
  [{ jobFile: "password: x", secrets: { KEY: "x" } }, { jobId: 3, faults: [] }, "job 3"],
  [{ jobs: [{ jobFile: "x" }] }, { jobs: [{ jobId: 3 }, { jobId: 4 }] }, "job 3, 4"],
  [{ nodes: ["n1", "n2"], reason: "fan" }, { nodes: [{ name: "n1" }] }, "nodes n1, n2"],
  [{ name: "ada", role: "owner" }, { token: "secret" }, "ada"],
  [{ jobId: 0, node: "n1", command: { commandLine: "x" } }, {}, "node n1"],
])("%j with the answer %j is about %s", (request, reply, subject) => {
  expect(subjectOf(request, reply)).toBe(subject);
});
