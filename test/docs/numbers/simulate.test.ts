import { DEFAULT_COMPACTION } from "../../../daemon/raft/core-config.ts";
import { UNSAVED_MS_MAX } from "../../../model/job/declared-saves.ts";
import { ASSUMED_RESUMABLE_PERCENT } from "../../../scheduler/simulate/queue/choices.ts";
import { WIDE_GPUS } from "../../../scheduler/simulate/sharing/metrics.ts";
import { PAUSE_MS_MIN } from "../../../scheduler/simulate/sharing/period.ts";
import { EXEMPT_MS, REQUEUE_MS } from "../../../scheduler/simulate/sharing/slurm.ts";
import {
  AGE_MS_MAX,
  AGE_WEIGHT,
  FAIR_SHARE_WEIGHT,
  HALF_LIFE_MS,
} from "../../../scheduler/simulate/sharing/slurm-priority.ts";
import { count, days, itStates, minutes, seconds } from "./stated.ts";

itStates("docs/operating/simulate.md", [`picks ${ASSUMED_RESUMABLE_PERCENT} % of the jobs`]);

itStates("docs/reference/simulate.md", [
  `job has at least ${WIDE_GPUS} GPUs`,
  `weight ${count(FAIR_SHARE_WEIGHT)} and a half-life of ${days(HALF_LIFE_MS)}`,
  `weight ${count(AGE_WEIGHT)}, and reaches its maximum after ${days(AGE_MS_MAX)}`,
  `runs for ${minutes(EXEMPT_MS)} before it can be preempted`,
  `requeued job waits for ${seconds(REQUEUE_MS)}`,
  `a gap of more than ${days(PAUSE_MS_MIN)}`,
  `at most every ${minutes(UNSAVED_MS_MAX)}`,
  `the newest ${count(DEFAULT_COMPACTION.entriesKeptMin)} entries`,
]);
