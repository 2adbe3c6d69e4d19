import type { Job__Output } from "../../proto/gen/gpumesh/v1/Job.ts";
import { errorMessage } from "../../runtime/errors.ts";
import { quote } from "../../model/text/shell-word.ts";
import { SlurmError } from "../model/getopt.ts";
import { answerInJob } from "../model/own-job.ts";
import { batchCode } from "./batch.ts";
import type { Call } from "./call.ts";
import { remoteShellCode } from "./remote-shell.ts";
import { printCode } from "./shell-code.ts";
import { MARK_REQUEUED, preemptCode, signalCode, timeLimitCode } from "./signals.ts";

/** Asks the leader about the caller's own job, or changes it. */
export type OwnJob = (action: "get" | "requeue" | "requeueHold" | "cancel") => Promise<Job__Output>;

/** The shell code that carries out a call, unless it is one of srun. */
export async function answer(call: Call, ownJob: OwnJob): Promise<string> {
  switch (call.command) {
    case "batch":
      return batchCode(call);
    case "rsh":
      return remoteShellCode(call);
    case "time-limit":
      return timeLimitCode(call, await ownJob("get"));
    case "preempt":
      return preemptCode(call);
    case "squeue":
    case "sacct":
    case "sinfo":
    case "scontrol":
    case "scancel": {
      const effects: string[] = [];
      const output = await answerInJob(call.command, call.words, {
        environment: call.environment,
        now: Date.now(),
        get: () => ownJob("get"),
        change: (action) => ownJob(action).then(() => effects.push(MARK_REQUEUED)),
        signal: (signal, target) => void effects.push(signalCode(call, signal, target)),
      });
      return [...effects, printCode(output)].join("\n");
    }
    default:
      throw new SlurmError(
        "a job cannot submit jobs. To run again: scontrol requeue $SLURM_JOB_ID. For a chain, submit with --dependency",
      );
  }
}

export function failureCode(error: unknown): string {
  return `gm_fail ${quote(errorMessage(error))}`;
}
