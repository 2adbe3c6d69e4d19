import type { Fault } from "../model/fault.ts";
import { supports, type Feature } from "../model/format.ts";
import type { JobSpec } from "../model/job/job.ts";
import { findS3Setting } from "../model/job/volume.ts";
import { listStorage } from "../model/secrets/secret.ts";
import type { StateView } from "../state/state-view.ts";
import { isInProject } from "../model/data/project-data.ts";

/** A fault for each field of the job that older daemons would ignore, while the mesh has such daemons. */
export function formatFaults(view: Pick<StateView, "mesh">, spec: JobSpec): readonly Fault[] {
  const fraction = [spec, ...(spec.alternatives ?? [])].find(
    ({ shape }) => shape.kind === "share" && shape.slots % 1 > 0,
  );
  const s3Setting = listStorage(spec).map(findS3Setting).find(Boolean);
  const fields: readonly (readonly [Feature, path: string, value: unknown, what: string])[] = [
    ["uploads", "setup", spec.setup, "a setup command"],
    ["volumes", "volumes", spec.volumes, "volumes"],
    ["slotShares", "slotsPerNode", fraction, "fractional slots"],
    ["autoscaling", "spot", spec.spot, "a choice between spot and dedicated machines"],
    ["trees", "checkpoint", spec.checkpoint?.automatic, "automatic checkpoints"],
    ["environments", "containerSettings.entrypoint", spec.container?.entrypoint, "an image's entry point"],
    ["imageDigests", "containerSettings.pull", spec.container?.pull, "a pull policy"],
    ["buckets", "export", spec.export, "an export"],
    [
      "buckets",
      "volumes",
      spec.volumes?.find(({ kind, identity }) => kind === "gcs" || identity),
      "gs:// or a cloud identity",
    ],
    ["s3Settings", s3Setting ?? "", s3Setting, `a bucket's ${s3Setting}`],
    ["resume", "resumeArgs", spec.resumeArgs, "arguments for resuming"],
    ["pipelines", "after", spec.after?.find(({ rule }) => rule === "afterstart"), "afterstart"],
    ["batchScripts", "resources.bestEffort", spec.limits?.bestEffort, "best-effort resource limits"],
    ["jobChanges", "begin", spec.begin, "a begin time"],
    ["hangs", "onHang", spec.onHang, "an action for hangs"],
    ["timeLimitRequeue", "onTimeLimit", spec.onTimeLimit, "requeue"],
    ["pipelines", "inputsFrom", spec.inputsFrom, "inputs from another job"],
    ["batchScripts", "onPreempt", spec.onPreempt, "a command for preemption"],
    ["batchScripts", "sharedWorkingDirectory", spec.sharedWorkingDirectory, "a shared working directory"],
    [
      "frameworks",
      "launcher",
      spec.toolkit.kind === "everyNode" ? spec.toolkit.framework : undefined,
      "a launcher",
    ],
    ["sharedFolder", "shared", spec.shared, "the choice of a shared folder"],
    ["projectData", "data", spec.data?.find(isInProject), "a data set at a relative path"],
    ["nodeNames", "nodeNames", spec.nodeNames, "node selection by name"],
    ["heldSubmit", "hold", spec.hold, "a job submitted on hold"],
    [
      "literalValues",
      "environmentVariables",
      spec.environment.find(({ literal }) => literal),
      "a literal $ in a value",
    ],
    ["pause", "nodeTimeout", spec.nodeTimeout, "a node timeout"],
    ["snapshots", "checkpointExclude", spec.checkpointExclude, "exclude patterns"],
    ["snapshots", "resumeFrom", spec.resumes?.hasNewCode, "a resume with new code"],
  ];
  return fields
    .filter(([feature, , value]) => value !== undefined && !supports(view, feature))
    .map(([, path, , what]) => ({
      path,
      found: `${what}, which the older gpumesh on some nodes does not support`,
      allowed: "remove this setting, or upgrade those nodes first: gpumesh mesh upgrade",
    }));
}
