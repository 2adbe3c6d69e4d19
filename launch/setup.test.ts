import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { setupTask } from "./setup.ts";
import { launchInput } from "./testing/launch-scenario.ts";

it.each([
  ["true\ntrue", 0],
  ["false\ntrue", 1],
  ["false && true\ntrue", 1],
])("the setup %j of a job exits with %i", (setup, exitCode) => {
  const input = launchInput({ toolkit: { kind: "customToolkit", commandLine: "train" }, spec: { setup } });
  const [program = "", ...words] = setupTask(input, {})?.argv ?? [];
  expect(spawnSync(program, words).status).toBe(exitCode);
});
