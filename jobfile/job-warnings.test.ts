import { expect, it } from "vitest";
import { parseJobDocument } from "./parse-job-file.ts";

function findWarning(properties: object, defaults = {}): string | undefined {
  const parsed = parseJobDocument({ command: "train", ...properties }, () => defaults);
  if (parsed.kind === "faults") throw new Error(JSON.stringify(parsed.faults));
  return parsed.warning;
}

const registry = (image: string) => ({
  containerSettings: { imageSourceRegistry: { serverUrl: "https://r.example", image } },
});
const volume = (settings: object) => ({ volumes: { in: settings } });

it.each([
  ["onTimeLimit", { onTimeLimit: "requeue", checkpoint: "out" }, { time: "1h" }],
  ["moveUpAfter", { moveUpAfter: "1h" }, { nodes: "1:2" }],
  ["spread", { spread: true }, { alternatives: [{ gpus: 1 }] }],
  ["export.every", { export: { url: "s3://b/f", every: "30m" } }, { checkpoint: "out" }],
  ["--setup-refresh", { environmentVariables: { SETUP_REFRESH: "1" } }, { setup: "a\nb" }],
  ["retries", { maxRetries: 1, requeue: false }, { requeue: true }],
  ["nodeTimeout", { nodeTimeout: "1m", onNodeLost: "wait" }, { onNodeLost: "fail" }],
  ["onPreempt", { onPreempt: "save", stopGrace: "0s" }, { stopGrace: "9s" }],
  ["serverUrl", registry("train"), registry("r.example/train")],
  [
    "volumes.in.options",
    volume({ url: "/a", options: "vers=3" }),
    volume({ url: "nfs://s/a", options: "vers=3" }),
  ],
  [
    "volumes.in.readOnly",
    volume({ command: "mount a", readOnly: true }),
    volume({ url: "/a", readOnly: true }),
  ],
])("warns of %s only while it has no effect", (property, unused, cure) => {
  expect(findWarning(unused)).toContain(`${property} has no effect`);
  expect(findWarning({ ...unused, ...cure })).toBeUndefined();
});

it("warns of a key that is too short to be hidden", () => {
  expect(findWarning({ env: { MINIO_KEY: "madeup-pw-2027" } })).toMatch(/^MINIO_KEY .* other users/);
  const env = { MINIO_KEY: "madeup-password-2027", API_KEY: "madeup-pw", RUN_KEY: "7", SORT_KEY: "accuracy" };
  expect(findWarning({ env })).toBeUndefined();
});

it("counts a pool's defaults, and does not blame the user for them", () => {
  expect(findWarning({ onTimeLimit: "requeue", checkpoint: "out" }, { time: "1h" })).toBeUndefined();
  expect(findWarning({ requeue: false }, { spread: true, maxRetries: 2, onHang: "restart" })).toBeUndefined();
});

it.each([
  { command: "a\nb", failFast: false },
  { command: ["bash", "-c", "a\nb"] },
  { command: ["bash", "-c", "a\nb"] },
  { failFast: false, alternatives: [{ command: "a\nb" }] },
  { jobPreparation: { commandLine: "a\nb" }, failFast: false },
  { jobPreparation: { commandLine: "bash -c 'a\nb'" } },
  volume({ command: "a\nb" }),
])("names set -e for %j", (properties) => {
  expect(findWarning(properties)).toMatch(/line 1 fails.*make "set -e" the first line$/);
});

it("does not warn of steps that are checked", () => {
  expect(findWarning({ command: "a\nb", jobPreparation: { commandLine: "a\nb" } })).toBeUndefined();
});

it.each(["torchrun", "deepspeed", "horovodrun -np 2 python"])(
  "does not advise a first line that would hide %s",
  (launcher) => {
    expect(findWarning({ command: `${launcher} a.py\necho done`, failFast: false })).toContain('"|| exit"');
    expect(findWarning({ command: `${launcher} a.py || exit\necho done`, failFast: false })).toBeUndefined();
  },
);
