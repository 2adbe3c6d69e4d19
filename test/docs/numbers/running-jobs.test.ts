import { IDLE_MS_MAX } from "../../../cli/agent/server.ts";
import { BURST } from "../../../cli/agent/start.ts";
import { TAIL_BYTES_MAX, TAIL_BYTES_PER_LINE } from "../../../cli/client/tail-start.ts";
import { IDLE_DEFAULT } from "../../../cli/commands/job/shell-job.ts";
import { spanOf } from "../../../cli/commands/time-flags.ts";
import { HELD_BYTES_MAX } from "../../../cli/output/line-mixer.ts";
import { SEARCH_MS_MAX } from "../../../daemon/agent/network/find-network.ts";
import { RDMA_SHARE_MIN, TCP_BYTES_MIN } from "../../../daemon/agent/network/tcp-watch.ts";
import {
  LAG_LIMITS_MAX,
  LOG_BYTES_MAX,
  LOOK_MS as LOG_LOOK_MS,
} from "../../../daemon/agent/output/log-limit.ts";
import { DUMP_MS_MAX } from "../../../daemon/agent/part/hang-dump.ts";
import { BUSY_SHARE_MIN } from "../../../daemon/agent/part/idle-detector.ts";
import { LOST_PEER_GRACE_MS } from "../../../daemon/agent/part/part-exits.ts";
import { CALLER_AWAY_MS_MAX } from "../../../daemon/agent/tunnel/exec-sessions.ts";
import { VALID_DEFAULT_MS } from "../../../daemon/api/users/api-token-calls.ts";
import {
  WAITING_PERCENT_MIN,
  WAITING_POWER_SHARE_MAX,
} from "../../../daemon/hardware/nvidia-smi-parser/samples.ts";
import { TRIES_MAX } from "../../../scheduler/explain/changes.ts";
import { JOBS_MAX } from "../../../scheduler/explain/start/forecast-input.ts";
import { GPUS_OF_ONE_NODE_MAX, JOB_FILE_VALUES_MAX } from "../../../jobfile/limits.ts";
import { ACT_ON_HANG_AFTER_SECONDS } from "../../../jobfile/resolve.ts";
import { NAMES_MAX } from "../../../launch/nccl-interface.ts";
import { RAILS_MAX } from "../../../launch/rails.ts";
import { SLOWER_FACTOR_MAX } from "../../../launch/rdma.ts";
import { PORT_FIRST } from "../../../launch/tensorflow.ts";
import { SUMMARY_LENGTH_MAX } from "../../../model/job/describe-command.ts";
import { PART_REPORTED } from "../../../model/job/gpu-kind.ts";
import { SLICES_OF_GPU } from "../../../model/job/gpu-part.ts";
import { HANG_AFTER_SECONDS } from "../../../model/job/hang.ts";
import { NOTICE_MS, PRIORITY_POINTS_MAX } from "../../../model/job/job.ts";
import { NODE_TIMEOUT_MS_DEFAULT, SPOT_NODE_TIMEOUT_MS_DEFAULT } from "../../../model/job/pause.ts";
import { CACHE_MS, RETENTION_MS } from "../../../model/job/retention.ts";
import { SHORT_MS_MAX } from "../../../model/job/short-job.ts";
import { OVERDUE_EXIT_CODE, STOP_GRACE_SECONDS_MAX } from "../../../model/job/time-limits.ts";
import { VARIABLES_LENGTH_MAX } from "../../../model/text/environment-limits.ts";
import { HANGS_IN_A_ROW_MAX, HANGS_MAX } from "../../../state/apply/hangs.ts";
import { ANSWERS_MAX } from "../../../state/state-view.ts";
import { count, days, gibibytes, hours, itStates, mebibytes, minutes, percent, seconds } from "./stated.ts";
import { CHECK_MS_MAX } from "../../../daemon/agent/part/ready-check.ts";
import { READY_TIMEOUT_DEFAULT } from "../../../model/job/server.ts";
import { COMPONENTS_MAX } from "../../../model/job/components.ts";

itStates("docs/jobs/submitting.md", [`SIGKILL ${seconds(NOTICE_MS)} later`]);

itStates("docs/reference/submitting.md", [
  `the first ${SUMMARY_LENGTH_MAX} characters`,
  `hold back at most ${mebibytes(HELD_BYTES_MAX)}`,
  `the file has at most ${count(10 * JOB_FILE_VALUES_MAX)} characters`,
  `variables have at most ${count(VARIABLES_LENGTH_MAX)} characters`,
]);

itStates("docs/reference/resources.md", [
  `reports up to 1/${1 / (1 - PART_REPORTED)} less`,
  `counts as 3/${SLICES_OF_GPU}`,
  `up to ${minutes(NODE_TIMEOUT_MS_DEFAULT)}, or ${seconds(SPOT_NODE_TIMEOUT_MS_DEFAULT)} on spot nodes`,
  `more than ${GPUS_OF_ONE_NODE_MAX} GPUs on one node`,
]);

itStates("docs/reference/environment.md", [`an unused environment for ${days(CACHE_MS)}`]);

itStates("docs/jobs/launchers.md", [`listen on port ${PORT_FIRST} and up`]);

itStates("docs/reference/networking.md", [
  `no result after ${seconds(SEARCH_MS_MAX)}`,
  `at most ${NAMES_MAX} other IPv4 interfaces`,
  `more than ${SLOWER_FACTOR_MAX} times slower`,
  `received ${gibibytes(TCP_BYTES_MIN)} over TCP`,
  `less than ${percent(RDMA_SHARE_MIN)} as much over RDMA`,
  `test up to ${RAILS_MAX} rails`,
]);

itStates("docs/jobs/debugging.md", [
  `no checkpoint for ${minutes(HANG_AFTER_SECONDS * 1_000)}`,
  `after ${HANGS_IN_A_ROW_MAX} hangs with no checkpoint`,
  `after ${HANGS_MAX} hangs in all`,
]);

itStates("docs/reference/debugging.md", [
  `at most ${mebibytes(TAIL_BYTES_MAX)} of each log, or ${TAIL_BYTES_PER_LINE / 1_024} KiB for each line`,
  `tries at most ${TRIES_MAX} jobs or nodes`,
  `${count(JOBS_MAX)} or more jobs running or ahead`,
  `waits up to ${seconds(LOST_PEER_GRACE_MS)} for the original error`,
  `grows beyond ${gibibytes(LOG_BYTES_MAX)}`,
  `the newest ${mebibytes(LOG_BYTES_MAX / 2)}`,
  `more than ${gibibytes(LAG_LIMITS_MAX * LOG_BYTES_MAX)} behind`,
  `looks at each log every ${seconds(LOG_LOOK_MS)}`,
  `is stopped after ${minutes(CALLER_AWAY_MS_MAX)}`,
  `less than ${percent(BUSY_SHARE_MIN)} of a CPU`,
  `a utilisation of ${WAITING_PERCENT_MIN} % or more`,
  `at most 1/${1 / WAITING_POWER_SHARE_MAX} of its power limit`,
  `fails with exit code ${OVERDUE_EXIT_CODE}`,
  `is ${minutes(ACT_ON_HANG_AFTER_SECONDS * 1_000)} by default`,
  `at most ${minutes(DUMP_MS_MAX)} to save these files`,
]);

itStates("docs/jobs/changing.md", [
  `or -${PRIORITY_POINTS_MAX} to ${PRIORITY_POINTS_MAX}`,
  `grace period (${seconds(NOTICE_MS)} by default)`,
  `requeue a job for ${days(RETENTION_MS)}`,
]);

itStates("docs/reference/changing.md", [
  `short (${hours(SHORT_MS_MAX)} or less)`,
  `requeue a job for ${days(RETENTION_MS)}`,
]);

itStates("docs/jobs/servers.md", [
  `not ready ${minutes(spanOf("--ready-timeout", READY_TIMEOUT_DEFAULT))} after`,
]);

itStates("docs/reference/servers.md", [
  `An answer may take ${seconds(CHECK_MS_MAX)}`,
  `2 to ${COMPONENTS_MAX} components`,
]);

itStates("docs/jobs/interactive.md", [
  `${minutes(CALLER_AWAY_MS_MAX)} after the connection`,
  `after ${minutes(spanOf("--idle", IDLE_DEFAULT))} without input`,
  `after ${minutes(spanOf("--idle", IDLE_DEFAULT))} with no connection`,
]);

itStates("docs/jobs/scripting.md", [
  `valid for ${days(VALID_DEFAULT_MS)}`,
  `the last ${count(ANSWERS_MAX)} other changes`,
  `${BURST.commands} commands within ${seconds(BURST.ms)}`,
  `ends ${minutes(IDLE_MS_MAX)} after the last command`,
]);

itStates("docs/jobs/recipes.md", [
  `SIGKILL, ${seconds(NOTICE_MS)} by default`,
  `the default is ${seconds(NOTICE_MS)}, and the maximum is ${minutes(STOP_GRACE_SECONDS_MAX * 1_000)}`,
]);
