import { WAIT_MINUTES_DEFAULT } from "../../../cli/commands/job/test-resume/test-resume.ts";
import { LOAD_MS, REPORT_MS } from "../../../cli/commands/job/test-resume/verdict.ts";
import { FREE_SHARE_MIN, PREFETCHED_MS } from "../../../daemon/artifacts/cache.ts";
import { FREE_BYTES_MIN, SMALL_DISK_PARTS } from "../../../daemon/artifacts/trees/block-store.ts";
import { DELAY_FACTOR } from "../../../daemon/checkpoints/watching/named-marks.ts";
import { FREEZE_MS_MAX } from "../../../daemon/checkpoints/gang/pin-gang.ts";
import { COPIED_BYTES_MAX } from "../../../daemon/checkpoints/snapshots/pinned-files.ts";
import { QUIET_MS, QUIET_MS_MAX, QUIET_MS_PER_GB } from "../../../transfer/quiet-times.ts";
import { STATUS_REWRITES } from "../../../daemon/checkpoints/watching/save-detector.ts";
import { STALE_MS_MAX, UNMARKED_SAVES_MAX } from "../../../daemon/checkpoints/gang/snapshot-policy.ts";
import { PASS_EVERY_MS } from "../../../daemon/disk-space/collector.ts";
import { PREFETCHED_IMAGE_MS } from "../../../daemon/executor/containers/pulled-images.ts";
import { NO_SAVE_BYTES_MAX, SAVE_NAMES_MAX } from "../../../model/job/checkpoint.ts";
import { UNSAVED_MS_MAX } from "../../../model/job/declared-saves.ts";
import { NOTICE_MS } from "../../../model/job/job.ts";
import { RETENTION_MS } from "../../../model/job/retention.ts";
import { STOP_GRACE_SECONDS_MAX } from "../../../model/job/time-limits.ts";
import { LOAD_MS_MAX } from "../../../state/checkpoints.ts";
import { TREE_FILES_MAX } from "../../../transfer/manifest.ts";
import { days, gibibytes, itStates, minutes, percent, seconds } from "./stated.ts";
import { QUIET_BEFORE_SIGTERM_MS } from "../../../daemon/checkpoints/last-save.ts";
import { HELD_SAVES_MAX, HOLD_MS } from "../../../state/numbered-saves.ts";

itStates("docs/jobs/checkpoints.md", [`kept for ${days(RETENTION_MS)} after the job has succeeded`]);

itStates("docs/jobs/data.md", [`for at least ${minutes(HOLD_MS)}`]);
itStates("docs/reference/data.md", [
  `for at least ${minutes(HOLD_MS)}, but only the newest ${HELD_SAVES_MAX} of them`,
]);

itStates("docs/reference/checkpoints.md", [
  `(unchanged) for ${seconds(QUIET_MS)}`,
  `${seconds(QUIET_MS_PER_GB)} more for each GB, up to ${seconds(QUIET_MS_MAX)}`,
  `within ${seconds(STALE_MS_MAX.forced)} of any change`,
  `freezes the ranks for at most ${seconds(FREEZE_MS_MAX)}`,
  `at most ${TREE_FILES_MAX / 1e6} million files`,
  `leave ${gibibytes(FREE_BYTES_MIN)} of a node's disk free, or ${percent(1 / SMALL_DISK_PARTS)}`,
  `fails within ${minutes(LOAD_MS_MAX)} of resuming`,
  `snapshot has ${NO_SAVE_BYTES_MAX / 1e6} MB or more`,
  `on all nodes for ${seconds(QUIET_MS)}, or for up to ${seconds(QUIET_MS_MAX)}`,
  `change ${STATUS_REWRITES} times or more`,
  `still no mark after ${seconds(STALE_MS_MAX.between)}`,
  `After ${UNMARKED_SAVES_MAX} saves in a row`,
  `first wrote from ${seconds(QUIET_MS)} before them`,
  `there are over ${SAVE_NAMES_MAX}`,
  `up to ${DELAY_FACTOR} times the longest delay`,
  `over ${COPIED_BYTES_MAX / 1e9} GB of files change`,
  `to at most ${minutes(STOP_GRACE_SECONDS_MAX * 1_000)}`,
]);

itStates("docs/jobs/stopping.md", [`grace period, ${seconds(NOTICE_MS)} by default`]);

itStates("docs/reference/stopping.md", [`from ${QUIET_BEFORE_SIGTERM_MS / 1_000} s before SIGTERM`]);

itStates("docs/jobs/test-resume.md", [`waits at most ${WAIT_MINUTES_DEFAULT} minutes`]);

itStates("docs/reference/test-resume.md", [
  `last mark is at most ${minutes(UNSAVED_MS_MAX)} old`,
  `watches for ${seconds(REPORT_MS)} more`,
  `watches for ${seconds(LOAD_MS)} to see`,
]);

itStates("docs/jobs/prefetch.md", [
  `${percent(FREE_SHARE_MIN)} of its disk stays free`,
  `deletes files within about ${minutes(PREFETCHED_MS + PASS_EVERY_MS.max)}`,
  `an unused image ${days(PREFETCHED_IMAGE_MS)} after the pull`,
]);
