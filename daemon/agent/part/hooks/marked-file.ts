import { join } from "node:path";
import { errorMessage } from "../../../../runtime/errors.ts";
import { RESUMED_FILE_NAME } from "../../../../launch/layout.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

/** Notes the path that the job finds in `$GPUMESH_RESUME_FILE` (launch/resume.ts). No rank of the gang has started yet. */
export function noteMarkedFile(
  { storage, log }: Pick<PartContext, "storage" | "log">,
  { handle, launch, setup: { user } }: PartPlan,
): PreparationHook {
  return {
    begin: async (entry, signal) => {
      const { spec, attempt } = entry;
      const folder = launch.kind === "launch" && spec.checkpoint ? launch.checkpoint?.path : undefined;
      const resumes = attempt.from ?? attempt.previous ?? spec.resumes ?? spec.resumeBucket;
      if (folder === undefined || resumes === undefined) return READY;
      const path = await storage.checkpoints
        .findMarkedFile(entry, { folder, user }, signal)
        .catch((error: unknown) => {
          signal.throwIfAborted();
          // Most programs find their save themselves, and the others fail on the unset variable.
          log(`attempt ${handle.id} gets no $GPUMESH_RESUME_FILE: ${errorMessage(error)}`, "warn");
          return null;
        });
      if (path === null) return READY;
      return readyUnless(
        await runScript('printf %s "$2" >"$1"', [join(handle.dir, RESUMED_FILE_NAME), path], user),
      );
    },
  };
}
