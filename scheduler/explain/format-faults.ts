import type { Fault } from "../model/fault.ts";
import type { JobSpec } from "../model/job/job.ts";
import { formatOf } from "../state/format.ts";
import type { StateView } from "../state/state-view.ts";

/** A fault for each field of the job that older daemons would ignore, while the mesh has such daemons. */
export function formatFaults(view: Pick<StateView, "mesh">, spec: JobSpec): readonly Fault[] {
  const ofFormat3 = [
    ["checkpoint", spec.checkpoint?.automatic, "automatic checkpoints"],
    ["containerSettings.entrypoint", spec.container?.entrypoint, "an image's entry point"],
    ["resumeArgs", spec.resumeArgs, "arguments for resuming"],
    ["after", spec.after?.find(({ rule }) => rule === "afterstart"), "afterstart"],
    ["resources.bestEffort", spec.limits?.bestEffort, "limits that a node may leave out"],
    ["begin", spec.begin, "a begin time"],
    ["onHang", spec.onHang, "an action for hangs"],
    ["onTimeLimit", spec.onTimeLimit, "requeue"],
    ["inputsFrom", spec.inputsFrom, "inputs from another job"],
    ["onPreempt", spec.onPreempt, "a command for preemption"],
    ["sharedWorkingDirectory", spec.sharedWorkingDirectory, "a shared working directory"],
  ] as const;
  const ofFormat4 = [
    ["launcher", spec.toolkit.kind === "everyNode" ? spec.toolkit.framework : undefined, "a launcher"],
    ["nodeTimeout", spec.nodeTimeout, "a node timeout"],
    ["checkpointExclude", spec.checkpointExclude, "patterns to leave out"],
    ["resumeFrom", spec.resumes?.hasNewCode, "a resume with new code"],
  ] as const;
  return [...(formatOf(view) < 3 ? ofFormat3 : []), ...(formatOf(view) < 4 ? ofFormat4 : [])]
    .filter(([, value]) => value !== undefined)
    .map(([path, , feature]) => ({
      path,
      found: `${feature}, which the older gpumesh on some nodes does not support`,
      allowed: "leave it out, or upgrade them first: gpumesh mesh upgrade",
    }));
}
