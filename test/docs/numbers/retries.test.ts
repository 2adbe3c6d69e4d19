import { LOOK_EVERY_MS as MARK_LOOK_MS } from "../../../daemon/agent/part/checkpoint-watch.ts";
import { TAKES_NOTHING_NEW_MS } from "../../../daemon/cloud/notices/notice-watch.ts";
import { KILL_MS, SILENCE_MS } from "../../../daemon/leader/timing.ts";
import {
  NODE_TIMEOUT_MS_DEFAULT,
  NODE_TIMEOUT_SECONDS_MAX,
  PAUSE_MS_MAX,
  SPOT_NODE_TIMEOUT_MS_DEFAULT,
} from "../../../model/job/pause.ts";
import { LAST_WORD_MS, OVERDUE_EXIT_CODE } from "../../../model/job/time-limits.ts";
import { BEGIN_MS, EVICTIONS_MAX, SPOT_WAIT_MS } from "../../../scheduler/placement/spot-fallback.ts";
import {
  BACKOFF,
  INFRASTRUCTURE_EXIT_CODE,
  INTERRUPTIONS_MAX,
  STEADY_RUN_MS,
} from "../../../state/interruption.ts";
import { LAUNCHES_MAX, REFUSALS_MAX, STALLS_MAX } from "../../../state/outcome.ts";
import { excusedMs } from "../../../state/pause.ts";
import { hours, itStates, minutes, seconds } from "./stated.ts";

itStates("docs/jobs/retries.md", [
  `declared lost after about ${Math.round((SILENCE_MS + KILL_MS) / 1_000)} s`,
  `node timeout: ${minutes(NODE_TIMEOUT_MS_DEFAULT)} by default`,
  `${seconds(SPOT_NODE_TIMEOUT_MS_DEFAULT)} for a spot node`,
  `and the job fails with exit code ${OVERDUE_EXIT_CODE}`,
]);

itStates("docs/reference/retries.md", [
  `timeout can be at most ${hours(NODE_TIMEOUT_SECONDS_MAX * 1_000)}`,
  `kills its paused ranks after ${hours(PAUSE_MS_MAX)}`,
  `${seconds(excusedMs(0))} plus the length of the outage, and at most ${seconds(excusedMs(Infinity))}`,
  `second in a row it waits ${seconds(BACKOFF.firstMs)}`,
  `doubles each time, up to ${minutes(BACKOFF.maxMs)}`,
  `After ${INTERRUPTIONS_MAX + 1} interruptions in a row`,
  `in a row, the job fails with exit code ${INFRASTRUCTURE_EXIT_CODE}`,
  `or runs for ${minutes(STEADY_RUN_MS)}`,
  `on its nodes fails ${REFUSALS_MAX} times in a row`,
  `fails ${LAUNCHES_MAX} times in a row before any rank`,
  `fails with exit code ${OVERDUE_EXIT_CODE} if that happens ${STALLS_MAX} times in a row`,
]);

itStates("docs/operating/spot.md", [
  `from ${hours(TAKES_NOTHING_NEW_MS)} before the restart`,
  `may have only ${seconds(30_000 / 2 - LAST_WORD_MS)} to save`,
  `has waited ${minutes(SPOT_WAIT_MS)} for spot machines`,
  `lost its nodes ${EVICTIONS_MAX} times`,
  `allows ${minutes(BEGIN_MS)} for each restart`,
  `these files at least every ${seconds(MARK_LOOK_MS.lazy)}`,
]);
