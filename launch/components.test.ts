import { expect, it } from "vitest";
import { jobId, nodeId } from "../model/ids.ts";
import type { Attempt, JobSpec } from "../model/job/job.ts";
import { launchPart } from "./launch.ts";
import { launchInput } from "./testing/launch-scenario.ts";

const SHARED = { sharedWorkingDirectory: true, shared: true } as const;

/** Job 7 is the sidecar `gen` of job 5. */
function launchSidecar(spec: Partial<JobSpec>, main: Partial<Attempt["main"]> = {}) {
  const input = launchInput({
    toolkit: { kind: "customToolkit", commandLine: "serve" },
    spec: { component: { name: "gen", main: jobId(5) }, ...spec },
    attempt: { main: { node: nodeId("n9"), ...main } },
  });
  const paths = { ...input.paths, meshId: "mesh", ...(spec.shared && { sharedDir: "/run/5-shared" }) };
  const launch = launchPart({ ...input, paths });
  if (launch.kind === "refused") throw new Error(launch.reason);
  return { ...launch, isResumed: launch.tasks[0]?.argv.join(" ").includes("export GPUMESH_RESUMED=1") };
}

it("a sidecar has its job's number, its own name, and a port that its node proves free", () => {
  const { environment, ports } = launchSidecar({}, { firstJob: jobId(2) });
  expect(environment).toMatchObject({
    GPUMESH_JOB_ID: "5",
    GPUMESH_RUN_ID: "mesh-2",
    GPUMESH_COMPONENT: "gen",
    PORT: "30100",
  });
  expect(ports).toContain(30_100);
});

it("a sidecar has the mark of its main component, or none if no save of its own would be kept", () => {
  const markOf = (spec: Partial<JobSpec>, path: string) =>
    launchSidecar(spec, { checkpoint: { path, savedBy: "firstNode" } }).environment[
      "GPUMESH_CHECKPOINT_MARK"
    ];
  expect(markOf(SHARED, "out")).toBe("/run/5-shared/checkpointed");
  expect(markOf(SHARED, "$GPUMESH_JOB_TEMP/out")).toBeUndefined();
  expect(markOf({}, "out")).toBeUndefined();
});

it.each<readonly [string, Partial<JobSpec>, string, string | undefined]>([
  ["in the shared folder", SHARED, "out", "/run/5-shared/code/out"],
  ["on shared storage", {}, "/mnt/nfs/out", "/mnt/nfs/out"],
  ["in a folder that is not shared", {}, "out", undefined],
  ["in the main component's own space", SHARED, "$GPUMESH_JOB_TEMP/out", undefined],
])("a sidecar is told of a checkpoint %s only if it can read it", (_, spec, path, expected) => {
  const automatic = path.startsWith("$") ? {} : { automatic: true as const };
  const checkpoint = { path, savedBy: "firstNode" as const, ...automatic };
  const { environment, isResumed } = launchSidecar(spec, { checkpoint, resumes: "restored" });
  expect([environment["GPUMESH_CHECKPOINT_DIR"], isResumed]).toEqual([expected, expected !== undefined]);
  expect(launchSidecar(spec, { checkpoint }).isResumed).toBe(false);
});
