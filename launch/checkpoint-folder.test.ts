import { expect, it } from "vitest";
import type { JobSpec } from "../model/job/job.ts";
import { CHECKPOINT_SAVERS } from "../model/job/checkpoint.ts";
import { launchInput } from "./testing/launch-scenario.ts";
import { launchPart, type LaunchResult } from "./launch.ts";

const marked = (path: string) => ({ checkpoint: { path, savedBy: CHECKPOINT_SAVERS[0] } });
const automatic = (path: string) => ({
  checkpoint: { ...marked(path).checkpoint, automatic: true as const },
});

function launch(spec: Partial<JobSpec>): LaunchResult {
  const input = launchInput({ toolkit: { kind: "customToolkit", commandLine: "true" }, spec });
  return launchPart({ ...input, paths: { ...input.paths, mountRoot: "/volumes" } });
}

it.each([
  [automatic("."), "replicated", "/g/n1/7-3/code"],
  [automatic("./out/"), "replicated", "/g/n1/7-3/code/out"],
  [marked("out"), "replicated", "/g/n1/7-3/code/out"],
  [marked("$GPUMESH_JOB_MOUNT_ROOT/v/out"), "shared", "/volumes/v/out"],
  [{ ...automatic("out"), workingDirectory: "/nfs" }, "shared", "/nfs/out"],
])("%j is %s at %s, and is created with the job's folders only if shared", (spec, kind, path) => {
  const result = launch(spec);
  expect(result).toMatchObject({ checkpoint: { kind, path }, environment: { GPUMESH_CHECKPOINT_DIR: path } });
  expect(result.kind === "launch" && result.directories.includes(path)).toBe(kind === "shared");
});

it.each([automatic("../out"), automatic("$GPUMESH_ATTEMPT_DIR"), marked("/nfs/out")])(
  "%j is refused",
  (spec) => {
    expect(launch(spec).kind).toBe("refused");
  },
);

it("the job's variables may name the checkpoint directory and the working directory, unless they are literal", () => {
  const value = "$GPUMESH_CHECKPOINT_DIR/m:$GPUMESH_WORKING_DIRECTORY";
  const environment = [
    { name: "SAVE", value },
    { name: "TEXT", value, literal: true as const },
  ];
  expect(launch({ ...automatic("out"), environment })).toMatchObject({
    environment: { SAVE: "/g/n1/7-3/code/out/m:/g/n1/7-3/code", TEXT: value },
    literals: ["TEXT"],
  });
});
