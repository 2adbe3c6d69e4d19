import { AFTER_SIGTERM_MS } from "../../../daemon/agent/part/on-preempt.ts";
import { REMOTE_COMMANDS_MAX } from "../../../daemon/agent/part/part-runner.ts";
import { LINK_MINUTES } from "../../../daemon/http/batch-ai/output-files.ts";
import { BYTES_MAX } from "../../../daemon/volumes/keep-outputs.ts";
import { TEXT_LENGTH_MAX } from "../../../jobfile/limits.ts";
import { PRIORITY_POINTS_MAX } from "../../../model/job/job.ts";
import { STOP_GRACE_SECONDS_MAX } from "../../../model/job/time-limits.ts";
import { VARIABLES_LENGTH_MAX } from "../../../model/text/environment-limits.ts";
import { SCRIPT_LENGTH_MAX } from "../../../slurm/model/batch-script.ts";
import { GRACE_SECONDS_MIN } from "../../../slurm/model/native-job.ts";
import { MIN_JOB_AGE_SECONDS } from "../../../slurm/model/queries/select-jobs.ts";
import { TASKS_OF_NODE_MAX } from "../../../slurm/model/step.ts";
import { VARIABLES_MAX } from "../../../slurm/model/submitted.ts";
import { TIME_CHECK_MS } from "../../../slurm/node/signals.ts";
import { count, hours, itStates, mebibytes, minutes, seconds } from "./stated.ts";

itStates("docs/reference/sbatch.md", [
  `A script can have at most ${count(SCRIPT_LENGTH_MAX)} characters`,
  `raises it, by at most ${count(PRIORITY_POINTS_MAX)}`,
  `accepts at most ${count(VARIABLES_MAX)} variables`,
  `${count(TEXT_LENGTH_MAX)} characters each and ${count(VARIABLES_LENGTH_MAX)} characters in total`,
  `no earlier than ${seconds(TIME_CHECK_MS)} after the job's start`,
  `grace period is at least ${GRACE_SECONDS_MIN} s and at most ${minutes(STOP_GRACE_SECONDS_MAX * 1_000)}`,
  `at the latest ${seconds(AFTER_SIGTERM_MS)} before SIGKILL`,
]);

itStates("docs/slurm/steps.md", [
  `at most ${count(TASKS_OF_NODE_MAX)} tasks on a node`,
  `at most ${count(REMOTE_COMMANDS_MAX)} steps on a node`,
  `one of the ${count(REMOTE_COMMANDS_MAX)}`,
]);

itStates("docs/slurm/commands.md", [`lists a job for ${hours(MIN_JOB_AGE_SECONDS * 1_000)} after its end`]);

itStates("docs/from-batch-ai.md", [
  `expire after ${LINK_MINUTES.otherwise} minutes`,
  `\`linkexpiryinminutes\` (${LINK_MINUTES.least} to ${LINK_MINUTES.most})`,
  `the last ${mebibytes(BYTES_MAX)} of each log`,
  `each output directory of at most ${mebibytes(BYTES_MAX)}`,
]);
