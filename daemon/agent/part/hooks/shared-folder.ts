import { existsSync } from "node:fs";
import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { isFolderOfFirstNode, lendsCode, SHARED_FOLDER_NAME } from "../../../../launch/shared-folder.ts";
import { GANG_FOLDER } from "../../../../model/job/volume.ts";
import { asUser, runAs } from "../../../executor/run-as.ts";
import { files } from "../../../guarded-fs/files.ts";
import { readMounts } from "../../../guarded-fs/mount-location.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, type PreparationHook } from "./hook.ts";

/** Makes the folders on the first node that the others mount. They wait for them, so this comes before all that takes long. */
export function offerFolder(
  { executor }: Pick<PartContext, "executor">,
  { handle, setup }: PartPlan,
): PreparationHook {
  return {
    begin: async (entry) => {
      const hasGangFolder = entry.partIndex === 0 && isFolderOfFirstNode(entry.spec, entry.attempt);
      if (!hasGangFolder && !lendsCode(entry)) return READY;
      await executor.openPart(handle, setup);
      const as = runAs(setup.user);
      await files.makeFolder(
        join(handle.dir, SHARED_FOLDER_NAME),
        as.kind === "user" ? asUser(as.user, []) : [],
      );
      return READY;
    },
  };
}

/** Puts that folder, which is mounted now, where each node of the job has it. */
export function linkFolder(
  { executor }: Pick<PartContext, "executor">,
  { handle, setup, mountRoot }: PartPlan,
): PreparationHook {
  const mounted = join(mountRoot, GANG_FOLDER);
  return {
    begin: async () => {
      if (!readMounts().has(mounted)) return READY;
      await executor.openPart(handle, setup);
      const link = join(handle.dir, SHARED_FOLDER_NAME);
      if (!existsSync(link)) await symlink(mounted, link);
      return READY;
    },
  };
}
