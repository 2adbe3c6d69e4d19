import type { Outcome, Part } from "../model/job/job.ts";
import { OVERDUE_EXIT_CODE } from "../model/job/time-limits.ts";
import { INFRASTRUCTURE_EXIT_CODE } from "./interruption.ts";

const NOT_REQUEUED = "not requeued (requeue: false)";

/**
 * Turns a retry into a failure, unless a user has asked for it. Slurm also kills a preempted job that it may not
 * requeue (`slurm_job_preempt` in src/interfaces/preempt.c).
 *
 * @param failed the part whose own failure has ended the attempt
 */
export function withoutRetry(outcome: Outcome, failed: Part | undefined): Outcome {
  if (outcome.kind !== "retry") return outcome;
  const reason = `${outcome.reason}; ${NOT_REQUEUED}`;
  switch (outcome.cause.kind) {
    case "requeue":
      return outcome;
    case "preemption":
    case "move":
      return {
        kind: "fail",
        exitCode: INFRASTRUCTURE_EXIT_CODE,
        reason: `stopped and ${NOT_REQUEUED}: ${outcome.reason}`,
      };
    case "timeLimit":
    case "hang":
      return { kind: "fail", exitCode: OVERDUE_EXIT_CODE, reason };
    case "failure":
    case "interruption":
    case "outage":
      return { kind: "fail", exitCode: ownExitCode(failed) ?? INFRASTRUCTURE_EXIT_CODE, reason };
  }
}

function ownExitCode(part: Part | undefined): number | undefined {
  const exits = part !== undefined && "exits" in part.progress ? part.progress.exits : [];
  return exits.find(({ endedBy, code }) => endedBy === "itself" && code !== 0)?.code;
}
