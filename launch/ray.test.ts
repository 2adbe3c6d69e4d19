import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import type { JobSpec } from "../model/job/job.ts";
import { rayLine } from "./ray.ts";
import { launchInput } from "./testing/launch-scenario.ts";

const MiB = 1_048_576;

it.each<[string, Partial<JobSpec>, string]>([
  ["everything on a whole node", {}, ""],
  ["a job's CPU slots", { shape: { kind: "share", gpus: 2, slots: 8 } }, " --num-cpus 8"],
  [
    "a job's limits",
    { limits: { cpus: 1.5, memoryMiB: 1_000 } },
    ` --num-cpus 1 --memory ${700 * MiB} --object-store-memory ${300 * MiB}`,
  ],
])("gives Ray %s", (_, spec, options) => {
  const toolkit = { kind: "everyNode", framework: "ray", commandLine: ":", processesPerNode: null } as const;
  expect(rayLine(launchInput({ toolkit, gpusOnEach: 2, spec }), "python3", ":")).toContain(
    `--num-gpus 2${options} --node-ip-address`,
  );
});

it.each([
  ["2.9.3", "token", true, false],
  ["2.51.1", "token", true, false],
  ["2.54.0", "disabled", true, false],
  ["unknown", "token", true, false],
  ["2.52.0", "token", true, true],
  ["2.61.0", "token", true, true],
  ["2.100.0", "token", true, true],
  ["3.0.0.dev0", "token", true, true],
  ["2.51.1", "token", false, false],
  ["2.52.0", "token", false, true],
  ["2.51.1", "disabled", false, true],
  ["2.51.1", "disabled", true, false],
])("Ray %s in mode %s, with other users: %s, starts: %s", (version, mode, hasOthers, starts) => {
  const toolkit = { kind: "everyNode", framework: "ray", commandLine: ":", processesPerNode: null } as const;
  const ray = `ray() { [ "$1" = --version ] && echo "ray, version ${version}" || exit 7; }`;
  for (const partIndex of [0, 1]) {
    const attempt = hasOthers ? ({ needsAuthentication: true } as const) : {};
    const line = rayLine(launchInput({ toolkit, nodes: 2, attempt }, partIndex), "python3", ":");
    const env = { RAY_AUTH_MODE: mode };
    const { status, stderr } = spawnSync("/bin/sh", ["-c", `${ray}\n${line}`], { env, encoding: "utf8" });
    expect([status, stderr.includes("has no authentication")]).toEqual(starts ? [7, false] : [1, true]);
  }
});
