import { AFTER_SIGTERM_MS } from "../../../daemon/agent/part/on-preempt.ts";
import { GROUPS_MAX } from "../../../daemon/api/pools/busy-gpus.ts";
import { NEARBY_DEPTH } from "../../../daemon/checkpoints/shared-storage/shared-changes.ts";
import { LOOK_EVERY_MS, LOOK_SHARE } from "../../../daemon/checkpoints/shared-storage/shared-marks.ts";
import { STOP_GRACE_MS } from "../../../daemon/leader/timing.ts";
import { FROZEN_MS_MAX } from "../../../daemon/node/mark-calls.ts";
import { TURNS_MAX } from "../../../scheduler/explain/coming-preemptions.ts";
import { AT_MARK_MS, UNSAVED_MS_MAX, UNSAVED_DURING_WAIT_MS_MAX } from "../../../model/job/declared-saves.ts";
import { NOTICE_MS, PRIORITY_POINTS_MAX } from "../../../model/job/job.ts";
import { SHORT_MS_MAX } from "../../../model/job/short-job.ts";
import { STOP_GRACE_SECONDS_MAX } from "../../../model/job/time-limits.ts";
import { MIN_RUN_SECONDS_DEFAULT } from "../../../model/pool/pool-rules.ts";
import { SLOTS_PER_GPU, DEFAULT_RUN_MS } from "../../../model/queueing/need.ts";
import { STEP_MS } from "../../../model/queueing/queue-position.ts";
import { RETURN_SLACK_MS } from "../../../scheduler/preempt/backfill.ts";
import { FEW_GPUS } from "../../../scheduler/preempt/idle-gpus.ts";
import { GAIN_MS_MIN, STARVATION_LIMIT_MS } from "../../../scheduler/preempt/job-reservations.ts";
import { FACTOR as LONG_JOB_FACTOR } from "../../../scheduler/preempt/long-runners.ts";
import { WAIT_MS_MAX, WAIT_SHARE } from "../../../scheduler/preempt/wait-for-save.ts";
import { RETURN_OVERDUE_MS } from "../../../state/held-nodes.ts";
import { HORIZON_MS } from "../../../state/nodes/planned-stops.ts";
import { ASSUMED_BYTES_PER_MS, PREEMPTIONS_MAX, PREPARATION_MS_MIN } from "../../../state/preemption.ts";
import {
  GROWTH_MS,
  PREEMPTIONS_PER_DOUBLING,
  RUN_PER_ABSENCE,
  RUN_PER_STOP,
  UNSAVED_IN_A_ROW_MAX,
  WAIT_MS,
} from "../../../state/protection.ts";
import { count, days, hours, itStates, minutes, percent, seconds } from "./stated.ts";
import { COUNTED_MS, FOR_SPACE_MAX, PREEMPTION_BACKOFF } from "../../../model/job/vain-preemptions.ts";
import { HELD_PENALTY_MS, SIZE_PENALTY_MS, USE_PENALTY_MS_MAX } from "../../../model/queueing/penalty.ts";
import { RECENT_JOBS } from "../../../state/indexes/duration-index.ts";

itStates("docs/jobs/preemption.md", [
  `at any moment, up to ${PREEMPTIONS_MAX} times`,
  `has run for at least ${minutes(MIN_RUN_SECONDS_DEFAULT * 1_000)}`,
  `${seconds(NOTICE_MS)} by default, and at most ${minutes(STOP_GRACE_SECONDS_MAX * 1_000)}`,
]);

itStates("docs/reference/preemption.md", [
  `preempt a job at most ${PREEMPTIONS_MAX} times`,
  `a lost node | ${seconds(STOP_GRACE_MS)}`,
  `still runs ${seconds(AFTER_SIGTERM_MS)} before SIGKILL`,
  `grace period of less than ${seconds(2 * AFTER_SIGTERM_MS)}`,
  `nor gets a reservation for ${minutes(PREEMPTION_BACKOFF.firstMs)}`,
  `grows ${PREEMPTION_BACKOFF.factor} times with each further failure, up to ${hours(PREEMPTION_BACKOFF.maxMs)}`,
  `begins anew after ${hours(COUNTED_MS)}`,
  `The first ${FOR_SPACE_MAX} refusals`,
  `The delay is at most ${percent(WAIT_SHARE)}`,
  `No such delay is longer than ${hours(WAIT_MS_MAX)}`,
  `has waited for ${minutes(STARVATION_LIMIT_MS)}`,
  `free at least ${minutes(GAIN_MS_MIN)} earlier`,
  `minimum run time, ${minutes(MIN_RUN_SECONDS_DEFAULT * 1_000)} by default`,
  `until ${minutes(WAIT_MS)} after it was submitted`,
  `has used ${LONG_JOB_FACTOR} times the GPU time`,
  `After ${UNSAVED_IN_A_ROW_MAX} preemptions in a row`,
  `leave up to ${FEW_GPUS} GPUs idle`,
  `short jobs hold at most ${FEW_GPUS} GPUs`,
  `time limit is ${hours(SHORT_MS_MAX)} or less`,
  `end at most ${minutes(RETURN_SLACK_MS)} after`,
  `${RUN_PER_ABSENCE} times as long as it was away`,
  `stay reserved until ${minutes(RETURN_OVERDUE_MS)} after`,
  `within ${minutes(UNSAVED_MS_MAX)} after a mark, or ${minutes(UNSAVED_DURING_WAIT_MS_MAX)} after one`,
  `${RUN_PER_STOP} times its _restart cost_`,
  `size at ${(ASSUMED_BYTES_PER_MS * 8) / 1e6} Gbit/s`,
  `if it took ${seconds(PREPARATION_MS_MIN)} or more`,
  `by ${minutes(GROWTH_MS)} after ${PREEMPTIONS_PER_DOUBLING} fair preemptions`,
  `Within ${seconds(AT_MARK_MS)} after a mark`,
  `ranks, for at most ${seconds(FROZEN_MS_MAX)}`,
  `at most ${seconds(AT_MARK_MS / 2)} of this delay`,
  `down to ${NEARBY_DEPTH} levels`,
  `a turn for at most ${TURNS_MAX} waiting jobs`,
  `the ${GROUPS_MAX} largest groups`,
]);

itStates("docs/internals/checkpoints.md", [
  `listing the directory every ${seconds(LOOK_EVERY_MS)}`,
  `listing takes at most ${percent(LOOK_SHARE)}`,
]);

itStates("docs/operating/scheduling.md", [
  `${count(PRIORITY_POINTS_MAX)} points is worth ${days(STEP_MS)}`,
  `always less than ${days(STEP_MS)}`,
]);

itStates("docs/reference/scheduling.md", [
  `first ${minutes(STARVATION_LIMIT_MS)} in the queue`,
  `looks ${days(HORIZON_MS)} ahead`,
  `${hours(SIZE_PENALTY_MS)} × log`,
  `${hours(HELD_PENALTY_MS)} × the share`,
  `${hours(USE_PENALTY_MS_MAX)} × _d_`,
  `${SLOTS_PER_GPU} CPU slots count as one GPU`,
  `their last ${RECENT_JOBS} jobs`,
  `${hours(DEFAULT_RUN_MS)} for a new user`,
]);
