import { dirname, join } from "node:path";
import { CHECKPOINT_MARK_NAME, CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { borrowsCode } from "../../../../launch/shared-folder.ts";
import { bucketUrl } from "../../../../model/job/export.ts";
import { ProgressMeter } from "../../../artifacts/progress.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { isCodeLinked } from "../../output/job-files.ts";
import { chooseCheckpointFolder } from "../checkpoint-folder.ts";
import type { CheckpointLocation } from "../job-storage.ts";
import { findNeighbourDir, listLocalSidecars, listNeighbourPids } from "../neighbours.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import type { PartSecrets } from "../part-secrets.ts";
import { READY, type PreparationHook } from "./hook.ts";

/** The attempt's checkpoint directory on this node; null for a job without one. `CheckpointFolder` has the cases. */
export function checkpointLocation(
  entry: AssignedEntry,
  plan: PartPlan,
  { runningMs, executor, storage: { folders } }: Pick<PartContext, "runningMs" | "executor" | "storage">,
): CheckpointLocation | null {
  const { handle, setup, launch, checkpointDir } = plan;
  if (entry.spec.checkpoint === undefined || launch.kind === "refused") return null;
  // With `shared`, the link may be made only after the setup.
  const mustLinkCode = entry.spec.shared === true && borrowsCode(entry);
  const chosen = chooseCheckpointFolder({
    jobPath: launch.environment["GPUMESH_CHECKPOINT_DIR"] ?? "",
    ownPath: checkpointDir,
    codeFolder: join(handle.dir, CODE_FOLDER_NAME),
    isCodeRemote: mustLinkCode || isCodeLinked(entry, handle.dir),
  });
  return {
    ...chosen,
    entry,
    attemptDir: handle.dir,
    mark: join(handle.dir, CHECKPOINT_MARK_NAME),
    user: setup.user,
    runningMs,
    pids: () => [...executor.pids(handle), ...folders.pids(handle.id), ...listNeighbourPids(entry)],
    freeze: async (forMs) => {
      // The first node holds the writes that come through sshfs, and a rank that waits for one cannot be frozen.
      if (chosen.kind === "stand-in" && findNeighbourDir(entry) === null) return;
      await folders.hold(handle.id, forMs);
      const parts = [handle, ...listLocalSidecars(entry, dirname(handle.dir))];
      await Promise.all(parts.map((part) => executor.freeze(part, forMs)));
    },
  };
}

/** The exported checkpoint with which this directory begins; undefined once the job has one of its own. */
export function findResumeBucket({ entry, kind }: CheckpointLocation) {
  return entry.attempt.from === undefined && kind !== "stand-in" ? entry.spec.resumeBucket : undefined;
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
      const isTimed = readiness.kind === "prepared" && all > 0;
      return isTimed ? { ...readiness, restoreMs: Math.round(performance.now() - beganMs) } : readiness;
    },
    activity: () => checkpoints.activity(plan.handle.id) ?? activity,
    save: async (entry) => {
      const place = checkpointLocation(entry, plan, context);
      if (place === null) return null;
      if (place.kind !== "external") activity = "is replicating the last checkpoint";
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

/** Restores the files that the job had written beside its checkpoint directory. */
export function restoreBeside(
  context: Pick<PartContext, "storage" | "runningMs" | "executor">,
  plan: PartPlan,
): PreparationHook {
  return {
    begin: async (entry, signal) => {
      const place = checkpointLocation(entry, plan, context);
      return place === null ? READY : context.storage.checkpoints.restoreBeside(place, signal);
    },
  };
}
