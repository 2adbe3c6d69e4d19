import type { Job__Output as Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import { OVERDUE_EXIT_CODE } from "../../../model/job/time-limits.ts";
import { SlurmError } from "../getopt.ts";

/** squeue(1), "JOB STATE CODES". Filters may name all of them, though no job has those after OUT_OF_MEMORY. */
export const STATE_CODES = {
  PENDING: "PD",
  RUNNING: "R",
  COMPLETING: "CG",
  COMPLETED: "CD",
  CANCELLED: "CA",
  FAILED: "F",
  TIMEOUT: "TO",
  DEADLINE: "DL",
  NODE_FAIL: "NF",
  PREEMPTED: "PR",
  OUT_OF_MEMORY: "OOM",
  BOOT_FAIL: "BF",
  CONFIGURING: "CF",
  REQUEUED: "RQ",
  REQUEUE_HOLD: "RH",
  RESIZING: "RS",
  REVOKED: "RV",
  SPECIAL_EXIT: "SE",
  STOPPED: "ST",
  SUSPENDED: "S",
} as const;

export type State = keyof typeof STATE_CODES;

/** The full names of states; all of them for `all`. */
export function parseStates(words: readonly string[] | undefined): readonly string[] | undefined {
  return words?.flatMap((word) => {
    const found = Object.entries(STATE_CODES).filter((names) =>
      [...names, "ALL"].includes(word.toUpperCase()),
    );
    if (found.length > 0) return found.map(([name]) => name);
    throw new SlurmError(
      `Invalid job state specified: ${word}; the states are ${Object.keys(STATE_CODES).join(",")}`,
    );
  });
}

/** The API gives causes only as text. test/slurm-queries.ci.test.ts checks the patterns against the scheduler. */
export function classify(job: Job): readonly [state: State, reason: string] {
  switch (job.state) {
    case "queued":
      return ["PENDING", pendingReason(job)];
    case "starting":
      // submitit takes CONFIGURING for an end.
      return ["PENDING", "Prolog"];
    case "running":
      return ["RUNNING", "None"];
    case "terminating":
      return ["COMPLETING", "None"];
    case "succeeded":
      return ["COMPLETED", "None"];
    case "cancelled":
      return job.reason.startsWith("it could not be over by its deadline")
        ? ["DEADLINE", "DeadLine"]
        : ["CANCELLED", "None"];
    default:
      return classifyFailure(job);
  }
}

function classifyFailure({ reason, exitCode }: Job): readonly [State, string] {
  if (reason.startsWith("stopped and not requeued")) return ["PREEMPTED", "None"];
  if (/^\S+ on node \S+ exited with code/.test(reason))
    return /^[^:]+ code \d+: out of memory: /.test(reason)
      ? ["OUT_OF_MEMORY", "OutOfMemory"]
      : ["FAILED", "NonZeroExitCode"];
  if (exitCode === OVERDUE_EXIT_CODE)
    return reason.includes("its stacks") ? ["FAILED", "InactiveLimit"] : ["TIMEOUT", "TimeLimit"];
  return /^\S+: /.test(reason) ? ["FAILED", "JobLaunchFailure"] : ["NODE_FAIL", "NodeDown"];
}

const WAITS: readonly (readonly [RegExp, string])[] = [
  [/begins at |next attempt at /, "BeginTime"],
  [/needs (?:job|sweep) \d/, "Dependency"],
  [/ run at one time/, "JobArrayTaskLimit"],
  [/waits for other jobs of |the quota of /, "AssociationResourceLimit"],
];

function pendingReason({ heldBy, submittedBy, reason }: Job): string {
  if (heldBy !== undefined) return heldBy === submittedBy ? "JobHeldUser" : "JobHeldAdmin";
  return WAITS.find(([pattern]) => pattern.test(reason))?.[1] ?? "Resources";
}
