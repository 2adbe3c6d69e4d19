import { SAVE_WAIT_MS_MAX } from "../../../daemon/agent/output/saves.ts";
import { QUIET_MS } from "../../../transfer/quiet-times.ts";
import type { StatsFs } from "node:fs";
import { DIRECT_BYTES_MIN, DIRECT_FILES_MIN } from "../../../cli/commands/job/save-files.ts";
import { BYTES_MAX as CODE_BYTES_MAX } from "../../../cli/commands/submit/code/send-code.ts";
import {
  COMPILE_CACHE_KIB_MAX,
  UNUSED_MINUTES_MAX,
} from "../../../daemon/agent/part/code-setup/clean-setups.ts";
import { STARTUP_SECONDS_MAX } from "../../../daemon/agent/part/image-startup.ts";
import { CHECK_MS_MAX } from "../../../daemon/api/jobs/export-check.ts";
import { AUDIT_EVERY_MS, VERIFY_EVERY_MS } from "../../../daemon/artifacts/audit.ts";
import { FREE_SHARE_MIN, UPLOAD_GRACE_MS } from "../../../daemon/artifacts/cache.ts";
import { LOG_COPY_BYTES_MAX } from "../../../daemon/artifacts/logs/log-copies.ts";
import { SHIP_EVERY_MS } from "../../../daemon/artifacts/logs/log-shipper.ts";
import { DISK_RESERVE_BYTES, TRY_MS_MAX } from "../../../daemon/artifacts/results/send-results.ts";
import { BYTES_PER_LANE, LANES_MAX } from "../../../daemon/artifacts/streams/lanes.ts";
import { keptFreeBytes } from "../../../daemon/artifacts/trees/block-store.ts";
import { VERIFY_BYTES_PER_MS } from "../../../daemon/artifacts/verify-rate.ts";
import { MINOR_MIN } from "../../../daemon/buckets/rclone-version.ts";
import { CACHE_SHARE } from "../../../daemon/commands/mount-folder-command.ts";
import {
  EVICTION_MS_MAX,
  BACKGROUND_FREE,
  MARGIN,
  SMALL_COPY_SHARE,
} from "../../../daemon/disk-space/copy-space.ts";
import { PENDING_MS_MAX } from "../../../scheduler/explain/storage.ts";
import { BACKGROUND_COPIES_AT_ONCE } from "../../../state/artifacts/background-lanes.ts";
import { BACKGROUND_BACKOFF } from "../../../state/artifacts/repair-queue.ts";
import { NEIGHBOURS_BYTES } from "../../../daemon/disk-space/disk-watch.ts";
import { DEFAULT_RETENTION_POLICY } from "../../../daemon/disk-space/retention-policy.ts";
import { PulledImages } from "../../../daemon/executor/containers/pulled-images.ts";
import {
  FREE_MIN as HEALTHY_FREE_MIN,
  FREE_SHARE_MIN as HEALTHY_SHARE_MIN,
  RELIEF,
} from "../../../daemon/hardware/machine-health.ts";
import { WAIT_MS as JUMP_WAIT_MS } from "../../../daemon/leader/clock-jumps.ts";
import { RETRY as EXPORT_RETRY } from "../../../daemon/leader/exports.ts";
import { CLOCKS_AGREE_MS } from "../../../daemon/mesh/mesh-clock.ts";
import { BYTES_MAX as VOLUME_LOG_BYTES_MAX } from "../../../daemon/volumes/keep-outputs.ts";
import { CACHE_PART } from "../../../daemon/volumes/mounted-volume.ts";
import { READING_MS_MAX } from "../../../daemon/volumes/observers/read-time.ts";
import { LOCK_WAIT_MS_MAX, LOCK_WARNING_MS } from "../../../daemon/volumes/relay/lock-files.ts";
import { CLOSE_WAIT_MS_MAX, WAITING_OPENS_MAX } from "../../../daemon/volumes/relay/versions.ts";
import { RESUME_MS_MAX } from "../../../daemon/volumes/sftp/session.ts";
import { STALL_MS_MAX as VOLUME_STALL_MS_MAX } from "../../../daemon/volumes/volumes.ts";
import { IDLE_MS_MAX } from "../../../daemon/workers/worker-process.ts";
import { EXPORT_EVERY_DEFAULT } from "../../../jobfile/resolve.ts";
import { NO_SAVE_BYTES_MAX } from "../../../model/job/checkpoint.ts";
import { IO_ERROR_EXIT_CODE } from "../../../model/job/part-report.ts";
import { NODE_TIMEOUT_MS_DEFAULT, SPOT_NODE_TIMEOUT_MS_DEFAULT } from "../../../model/job/pause.ts";
import { CACHE_MS, RETENTION_MS } from "../../../model/job/retention.ts";
import { NEWEST_KEPT } from "../../../model/job/saves.ts";
import { PURGE_AFTER_MS } from "../../../state/apply/purge.ts";
import { COPIES } from "../../../state/artifacts/catalogue.ts";
import { EVICTED_MS_MAX, LOST_SPOT_MS_MAX } from "../../../state/artifacts/clean-up.ts";
import { BACKGROUND_DELAY_MS, WAIT_BYTES_PER_MS } from "../../../state/artifacts/plan.ts";
import { QUEUED_MS_MIN } from "../../../state/files/exports.ts";
import { REFUSALS_MAX } from "../../../state/outcome.ts";
import { TREE_FILES_MAX } from "../../../transfer/manifest.ts";
import { STALL_MS_MAX, WINDOW_BYTES } from "../../../transfer/stream.ts";
import { count, days, gibibytes, hours, itStates, mebibytes, minutes, percent, seconds } from "./stated.ts";
import { NEW_MACHINES_SHORT_MAX } from "../../../model/job/disk-shortage.ts";

const MIB = 2 ** 20;

const megabytes = (bytes: number): string => `${count(bytes / 1e6)} MB`;
const diskWith = (bytes: number): StatsFs => ({ blocks: bytes, bsize: 1 }) as StatsFs;

const retention = days(RETENTION_MS);
const logRetention = days(DEFAULT_RETENTION_POLICY.outputMs);
const smallLogs = `logs of up to ${mebibytes(DEFAULT_RETENTION_POLICY.smallOutputBytes)}`;
const logShare = percent(DEFAULT_RETENTION_POLICY.outputShare);
const imageRetention = days(new PulledImages("unused").unusedMsMax);
const setupRetention = days(UNUSED_MINUTES_MAX.normal * 60_000);
const keptFreeOnLargeDisk = gibibytes(keptFreeBytes(diskWith(1e12)));
const keptFreeOnSmallDisk = percent(keptFreeBytes(diskWith(1e9)) / 1e9);

itStates("docs/jobs/containers.md", [`no job has used the image for ${imageRetention}`]);

itStates("docs/reference/containers.md", [`may take at most ${minutes(STARTUP_SECONDS_MAX * 1_000)}`]);

itStates("docs/jobs/data.md", [
  `at most ${TREE_FILES_MAX / 1e6} million files`,
  `keeps the old version until ${retention} after`,
]);

itStates("docs/jobs/uploads.md", [`at most ${gibibytes(CODE_BYTES_MAX)} of files`]);

itStates("docs/jobs/setup.md", [
  `after ${REFUSALS_MAX} failed setups in a row`,
  `no job has used it for ${setupRetention}`,
]);

itStates("docs/reference/setup.md", [`After ${REFUSALS_MAX} failed preparations in a row`]);

itStates("docs/reference/shared-folder.md", [
  `fails with exit code ${IO_ERROR_EXIT_CODE}`,
  `spends ${seconds(READING_MS_MAX)} of a minute`,
  `within ${seconds(CLOSE_WAIT_MS_MAX)}, or more than ${WAITING_OPENS_MAX} such opens`,
  `After ${minutes(LOCK_WARNING_MS)} the job gets a warning, and after ${minutes(LOCK_WAIT_MS_MAX)} the attempt fails`,
  `up to 1/${1 / CACHE_SHARE} of its free memory`,
]);

itStates("docs/jobs/results.md", [smallLogs, `logs stay for ${logRetention}`]);

itStates("docs/reference/results.md", [
  `copying makes no progress for ${minutes(TRY_MS_MAX)}`,
  `waits up to ${seconds(SAVE_WAIT_MS_MAX)} until the job has closed it`,
  `left it alone for ${seconds(QUIET_MS)}`,
]);

itStates("docs/jobs/buckets.md", [`keeps the newest ${NEWEST_KEPT} checkpoints`]);

itStates("docs/reference/buckets.md", [
  `does not answer within ${seconds(CHECK_MS_MAX)}`,
  `sets (default: ${EXPORT_EVERY_DEFAULT})`,
  `back in the queue for ${minutes(QUEUED_MS_MIN)}`,
  `at intervals of up to ${minutes(EXPORT_RETRY.maxMs)}`,
  `the save has under ${megabytes(NO_SAVE_BYTES_MAX)}`,
  `keeps the newest ${NEWEST_KEPT} checkpoints`,
]);

itStates("docs/jobs/bucket-access.md", [`with rclone 1.${MINOR_MIN} or later`]);

itStates("docs/reference/volumes.md", [
  `makes no progress for ${minutes(VOLUME_STALL_MS_MAX)}`,
  `the last ${mebibytes(VOLUME_LOG_BYTES_MAX)} of each log`,
  `about ${percent(CACHE_PART)} of the free disk space`,
  `the outage lasts for ${hours(RESUME_MS_MAX)}`,
  `fails with exit code ${IO_ERROR_EXIT_CODE}`,
]);

itStates("docs/operating/disk.md", [
  `stay on record for ${days(PURGE_AFTER_MS)}`,
  smallLogs,
  `logs stay for ${logRetention}`,
  `an ended job stay | ${logRetention}`,
  `the oldest are deleted | ${logShare}`,
  `code and data sets after ${days(CACHE_MS)} without use, and images after ${imageRetention}`,
  `less than ${percent(FREE_SHARE_MIN)} of the disk is free`,
  `less than ${gibibytes(HEALTHY_FREE_MIN * MIB)} free`,
  `once ${gibibytes(RELIEF * HEALTHY_FREE_MIN * MIB)} are free`,
]);

itStates("docs/reference/disk.md", [
  `caches for ${days(CACHE_MS)} after their last use`,
  `keeps them for at least ${days(UPLOAD_GRACE_MS)}`,
  `uploaded environments are deleted after ${days(CACHE_MS)}`,
  `has pulled are deleted after ${imageRetention}`,
  `compile caches, are deleted after ${setupRetention}`,
  `compile cache over ${gibibytes(COMPILE_CACHE_KIB_MAX * 1_024)}`,
  `less than ${percent(FREE_SHARE_MIN)} of the disk is free`,
  `data sets and environments every ${days(VERIFY_EVERY_MS)}`,
  `must leave ${keptFreeOnLargeDisk} free, or ${keptFreeOnSmallDisk} of the disk`,
  `${MARGIN.saves} times the largest save of each, and at least ${percent(MARGIN.share)}`,
  `${5 + MARGIN.saves * 40} GB beside a job`,
  `up to ${100 * SMALL_COPY_SHARE} % of the disk`,
  `waits up to ${seconds(EVICTION_MS_MAX)}`,
  `after ${NEW_MACHINES_SHORT_MAX} new ones`,
  `less than ${keptFreeOnLargeDisk} free (${keptFreeOnSmallDisk} of a small disk)`,
  `less than ${gibibytes(HEALTHY_FREE_MIN * MIB)} or fewer than ${count(HEALTHY_FREE_MIN)} inodes`,
  `once ${gibibytes(RELIEF * HEALTHY_FREE_MIN * MIB)} and ${count(RELIEF * HEALTHY_FREE_MIN)} inodes are free`,
  `a disk under ${gibibytes((HEALTHY_FREE_MIN * MIB) / HEALTHY_SHARE_MIN)}`,
  `unhealthy below ${percent(HEALTHY_SHARE_MIN)}`,
  `recovers at ${percent(RELIEF * HEALTHY_SHARE_MIN)}`,
  `when ${mebibytes(NEIGHBOURS_BYTES)} are left`,
]);

itStates("docs/operating/copies.md", [
  `normally expires ${retention} after`,
  `logs | ${COPIES} | for ${logRetention} after the job's end`,
  `more than ${logShare} of the disk`,
  `for ${retention}; the same files`,
  `or for ${retention} after the end of a job`,
]);

itStates("docs/reference/copies.md", [
  `Logs stay for ${logRetention}`,
  `more than ${logShare} of a node's disk`,
  `The last checkpoint stays for ${retention}`,
  `at most for ${retention} after the job's end`,
  `Without a checkpoint, they stay for ${retention}`,
  `The old version then stays until ${retention}`,
  `logs have ${COPIES} copies`,
  `to a second node every ${seconds(SHIP_EVERY_MS)}`,
  `grows beyond ${mebibytes(LOG_COPY_BYTES_MAX)}`,
  `at least the last ${mebibytes(LOG_COPY_BYTES_MAX / 2)}`,
  `begins ${seconds(BACKGROUND_DELAY_MS)} after the job's end`,
  `makes ${BACKGROUND_COPIES_AT_ONCE} such copies at a time`,
  `keeps ${percent(BACKGROUND_FREE.share)} of its disk free, or ${BACKGROUND_FREE.bytes / 1e9} GB if that is less, but at least ${percent(FREE_SHARE_MIN)}`,
  `must leave another ${percent(BACKGROUND_FREE.gapShare)}`,
  `at intervals of up to ${minutes(BACKGROUND_BACKOFF.maxMs)}`,
  `for ${hours(PENDING_MS_MAX)} after the job's end`,
  `still have ${DISK_RESERVE_BYTES / 1e9} GB free`,
  `would take at ${megabytes(WAIT_BYTES_PER_MS * 1_000)}/s`,
  `${seconds(1e9 / WAIT_BYTES_PER_MS)} for a 1 GB checkpoint`,
  `by default ${minutes(NODE_TIMEOUT_MS_DEFAULT)}, or ${seconds(SPOT_NODE_TIMEOUT_MS_DEFAULT)} for a spot node`,
  `checks every ${hours(AUDIT_EVERY_MS)}`,
  `Every ${days(VERIFY_EVERY_MS)} it also verifies`,
  `reading at ${megabytes(VERIFY_BYTES_PER_MS * 1_000)}/s`,
  `unreachable for ${days(LOST_SPOT_MS_MAX)}`,
  `the mesh waits only ${days(EVICTED_MS_MAX)}`,
  `jumps by more than ${seconds(CLOCKS_AGREE_MS)}`,
  `or after at most ${hours(JUMP_WAIT_MS.max)}`,
]);

itStates("docs/operating/transfers.md", [
  `exits after ${seconds(IDLE_MS_MAX)} without work`,
  `up to ${mebibytes(WINDOW_BYTES)} in flight`,
  `one lane for each ${megabytes(BYTES_PER_LANE)}`,
  `1.1 GB checkpoint gets ${Math.floor(1.1e9 / BYTES_PER_LANE)} lanes`,
  `at most ${LANES_MAX} lanes`,
  `no data arrives for ${seconds(STALL_MS_MAX)}`,
  `unfinished upload for ${days(UPLOAD_GRACE_MS)}, unless less than ${percent(FREE_SHARE_MIN)}`,
  `fewer than ${DIRECT_FILES_MIN} files that together have less than ${megabytes(DIRECT_BYTES_MIN)}`,
]);
