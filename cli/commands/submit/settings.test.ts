import { expect, it } from "vitest";
import { parseJobFile } from "../../../jobfile/parse-job-file.ts";
import { withSettings } from "./settings.ts";

const parse = (job: object) => parseJobFile(JSON.stringify({ command: "true", ...job }));
const variable = (name: string, value: string) => ({ name, value });

it.each(["3.10", "4815e3", "98765432109876543210", "1e-5", "-0", "7", "true", '{"lr": 1.0}', "[0, 1]"])(
  "a variable gets %s as typed",
  (text) => {
    expect(parse(withSettings({}, { set: [`environmentVariables.V=${text}`] }))).toEqual(
      parse({ environmentVariables: { V: text } }),
    );
  },
);

it.each([
  ["name=4815e3", {}, { name: "4815e3" }],
  ["nodeCount=2.0", {}, { nodeCount: 2 }],
  [
    'environmentVariables={"B":3.10}',
    { environmentVariables: { A: "a" } },
    { environmentVariables: { A: "a", B: "3.10" } },
  ],
  [
    "environmentVariables.B=b",
    { environmentVariables: [variable("A", "a")] },
    { environmentVariables: { A: "a", B: "b" } },
  ],
  [
    "environmentVariables.A=null",
    { environmentVariables: [variable("A", "a"), variable("B", "b")] },
    { environmentVariables: { B: "b" } },
  ],
  ["secrets.A.secret=kept", { secrets: [variable("A", "a")] }, { secrets: { A: { secret: "kept" } } }],
  [
    "checkpoint.savedBy=firstNode",
    { checkpoint: "out" },
    { checkpoint: { path: "out", savedBy: "firstNode" } },
  ],
  ["export.every=2h", { export: "s3://models/a" }, { export: { url: "s3://models/a", every: "2h" } }],
  [
    "inputDirectories.A.path=/b",
    { inputDirectories: [{ id: "A", path: "/a" }] },
    { inputDirectories: [{ id: "A", path: "/b" }] },
  ],
  ["command.1=3.10", { command: ["echo", "a", "b"] }, { command: ["echo", "3.10", "b"] }],
])("--set %s keeps the rest", (pair, job, meant) => {
  expect(parse(meant)).not.toHaveProperty("faults");
  expect(parse(withSettings(job, { set: [pair] }))).toEqual(parse(meant));
});

it.each([
  ["after.x=1", "give an index from 0 to 1"],
  [`${"a.".repeat(50_000)}a=1`, "levels deep"],
])("refuses what it cannot merge (%#)", (pair, cause) => {
  expect(() => withSettings({ after: [1] }, { set: [pair] })).toThrow(cause);
});
