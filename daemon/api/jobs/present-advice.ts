import type { JobChange } from "../../../proto/gen/gpumesh/v1/JobChange.ts";
import type { Change } from "../../../scheduler/explain/changes.ts";
import { isoDuration } from "../../../model/text/duration.ts";

/** @param jobId the job or array that the change would start; absent if it is not submitted yet */
export function presentAdvice(change: Change, jobId?: number): JobChange {
  return { ...presentChange(change), ...presentAction(change, jobId) };
}

type Action = Pick<JobChange, "command" | "request">;

function presentAction(change: Change, jobId: number | undefined): Action {
  if (change.kind === "end") return { command: `gpumesh job cancel ${change.job}` };
  if (change.kind === "resume") return { command: `gpumesh node resume ${change.node}` };
  if (jobId === undefined) return {};
  const update = (field: "priority" | "pool" | "time", value: string): Action => ({
    command: `gpumesh job update ${jobId} --${field} ${value}`,
    request: { jobId, action: "update", [field]: value },
  });
  if (change.kind === "priority" || change.kind === "pool") return update(change.kind, String(change.to));
  if (change.kind !== "maxRunSeconds") return {};
  // The gap shrinks while the user reads, so the command leaves a minute, or half of a short gap.
  const minutes = Math.floor(change.to / 60) - 1;
  return update("time", minutes > 0 ? `${minutes}m` : `${Math.ceil(change.to / 2)}s`);
}

function presentChange(change: Change): JobChange {
  switch (change.kind) {
    case "maxRunSeconds":
      return { kind: "constraints.maxWallClockTime", to: isoDuration(change.to) };
    case "priority":
      return { kind: change.kind, to: String(change.to), preempts: [...change.preempts] };
    case "end":
      return { kind: "cancel", to: String(change.job) };
    case "resume":
      return { kind: change.kind, to: change.node };
    case "gpu":
      return { kind: change.kind, to: "any" };
    case "nodeLabels":
      return { kind: change.kind, to: "{}" };
    case "sameLabel":
      return { kind: change.kind, to: "" };
    case "memoryGiB":
      return { kind: "resources.memory", to: `${change.to} GiB` };
    case "nodeCount":
    case "gpusPerNode":
    case "slotsPerNode":
    case "pool":
      return { kind: change.kind, to: String(change.to) };
  }
}
