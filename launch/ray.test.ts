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
