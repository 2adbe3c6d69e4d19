import { join } from "node:path";
import {
  CHECKPOINT_MARK_NAME,
  CODE_FOLDER_NAME,
  isWithin,
  TMP_FOLDER_NAME,
} from "../../../../scheduler/launch/layout.ts";
import { supports } from "../../../../scheduler/model/format.ts";
import { bucketUrl } from "../../../../scheduler/model/job/export.ts";
import { ProgressMeter } from "../../../artifacts/progress.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { isCodeLinked } from "../../output/job-files.ts";
import type { CheckpointLocation } from "../job-storage.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import type { PartSecrets } from "../part-secrets.ts";
import { READY, type PreparationHook } from "./hook.ts";

/** The attempt's checkpoint directory on this node; null for a job without one. */
export function checkpointLocation(
  entry: AssignedEntry,
  plan: PartPlan,
  { runningMs, executor, storage: { folders } }: Pick<PartContext, "runningMs" | "executor" | "storage">,
): CheckpointLocation | null {
  const { handle, setup, launch, checkpointDir } = plan;
  if (entry.spec.checkpoint === undefined || launch.kind === "refused") return null;
  const code = join(handle.dir, CODE_FOLDER_NAME);
  const isGuest = (entry.spec.shared === true && entry.partIndex > 0) || isCodeLinked(entry, handle.dir);
  const isOnFirstNode = isGuest && checkpointDir !== null && isWithin(checkpointDir, code);
  return {
    entry,
    folder: checkpointDir ?? launch.environment["GPUMESH_CHECKPOINT_DIR"] ?? "",
    ...(isOnFirstNode && { folder: `${code}.empty`, isStandIn: true }),
    isShared: checkpointDir === null,
    attemptDir: handle.dir,
    held: join(handle.dir, TMP_FOLDER_NAME, ".steps"),
    mark: join(handle.dir, CHECKPOINT_MARK_NAME),
    user: setup.user,
    runningMs,
    pids: () => [...executor.pids(handle), ...folders.pids(handle.id)],
    freeze: async (forMs) => {
      // The first node holds their writes, and a rank that waits for one cannot be frozen.
      if (isOnFirstNode && plan.hasRawStreams) return;
      await folders.hold(handle.id, forMs);
      await executor.freeze(handle, forMs);
    },
  };
}

/** The exported checkpoint with which this directory begins; undefined once the job has one of its own. */
export function findResumeBucket({ entry, isStandIn }: CheckpointLocation) {
  return entry.attempt.from === undefined && !isStandIn ? entry.spec.resumeBucket : undefined;
}

/**
 * Restores the checkpoint with which the attempt begins, and replicates the last one when it ends.
 *
 * @param onStored as for `JobCheckpoints.finish`; the hook ends only after it
 */
export function checkpointOf(
  context: Pick<PartContext, "storage" | "runningMs" | "executor">,
  plan: PartPlan,
  secrets: PartSecrets,
  onStored: () => Promise<void>,
): PreparationHook {
  const { checkpoints } = context.storage;
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const place = checkpointLocation(entry, plan, context);
      if (place === null) return READY;
      const all = entry.attempt.from?.parts.reduce((sum, part) => sum + part.bytes, 0) ?? 0;
      const counted = new ProgressMeter(all);
      const onBytes = (more: number): void => {
        counted.add(more);
        activity = `is restoring the checkpoint: ${counted.text}`;
      };
      const bucket = findResumeBucket(place);
      if (bucket) activity = `is fetching the checkpoint from ${bucketUrl(bucket)}`;
      const beganMs = performance.now();
      const readiness = await checkpoints
        .restore(place, { signal, onBytes }, bucket && secrets.ofVolumes[bucket.path])
        .finally(() => (activity = null));
      const isTimed = readiness.kind === "prepared" && all > 0 && supports(entry.attempt, "goodput");
      return isTimed ? { ...readiness, restoreMs: Math.round(performance.now() - beganMs) } : readiness;
    },
    activity: () => checkpoints.activity(plan.handle.id) ?? activity,
    save: async (entry) => {
      const place = checkpointLocation(entry, plan, context);
      if (place === null) return null;
      if (!place.isShared) activity = "is replicating the last checkpoint";
      let beside: Promise<void> | undefined;
      try {
        await checkpoints.finish(place, () => void (beside ??= onStored()));
      } finally {
        activity = null;
        await beside;
      }
      return null;
    },
  };
}
