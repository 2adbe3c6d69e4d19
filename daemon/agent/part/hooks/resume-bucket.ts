import { errorMessage } from "../../../../runtime/errors.ts";
import { bucketUrl } from "../../../../scheduler/model/job/export.ts";
import { asUser, runAs } from "../../../executor/run-as.ts";
import { BucketClient, BucketError } from "../../../buckets/bucket-client.ts";
import { importCheckpoint } from "../../../buckets/layout.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import type { PartSecrets } from "../part-secrets.ts";
import { checkpointLocation } from "./checkpoint.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";

/** Fetches an exported checkpoint into the checkpoint directory, as the job's user, unless the job has one of its own. */
export function resumeFromBucket(
  context: Pick<PartContext, "storage" | "runningMs" | "executor">,
  plan: PartPlan,
  secrets: PartSecrets,
): PreparationHook {
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const { resumeBucket: bucket } = entry.spec;
      const place =
        bucket && entry.attempt.from === undefined ? checkpointLocation(entry, plan, context) : null;
      if (bucket === undefined || place === null || place.isStandIn) return READY;
      if (place.isShared)
        return readyUnless(
          "resuming from a bucket needs a checkpoint directory in the job's own folder: add --upload",
        );
      const as = runAs(place.user);
      if (as.kind === "refused") return as;
      const wrap = (argv: readonly string[]) => (as.kind === "user" ? asUser(as.user, argv) : argv);
      activity = `is fetching the checkpoint from ${bucketUrl(bucket)}`;
      try {
        await importCheckpoint(
          new BucketClient(bucket, secrets.ofVolumes[bucket.path] ?? "", signal, wrap),
          bucket.source,
          place.folder,
        );
        return READY;
      } catch (error) {
        signal.throwIfAborted();
        const reason = `cannot resume from ${bucketUrl(bucket)}: ${errorMessage(error)}`;
        return {
          kind: "refused",
          reason,
          ...(error instanceof BucketError && !error.isDenied && { outage: "storage" }),
        };
      } finally {
        activity = null;
      }
    },
    activity: () => activity,
  };
}
