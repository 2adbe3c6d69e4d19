// With `sharedWorkingDirectory`, the folder `code` of the other nodes and components is a link to that of the first node.
// It is no mount, because root must not mount on a name that the job's user can replace, and because no removal follows a link.
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { borrowsCode, findCodeNode, lendsCode, sharesCode } from "../../../../launch/shared-folder.ts";
import { isSidecar } from "../../../../model/job/components.ts";
import { stopGraceMs } from "../../../../model/job/time-limits.ts";
import { files } from "../../../guarded-fs/files.ts";
import { CODE_READY_MARK, isCodeLinked } from "../../output/job-files.ts";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import { awaitNeighbours, findNeighbourDir } from "../neighbours.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";
import { checkSetupFiles } from "./setup-files.ts";

const LOOK_MS = 25;
/** Beside the grace period, another node needs at most this to hear of the stop and to unmount. */
const STOP_MS_MAX = 10_000;
const LINK = `[ ! -d "$2" ] || chmod -R u+rwX "$2"; rm -rf "$2" "$2.entries" "$3" && ln -sT "$1" "$2"`;

/** Tells the other nodes that the first one's copy is complete, and serves it until their ranks have ended too. */
export function offerCode(
  { storage }: Pick<PartContext, "storage">,
  { handle, setup }: PartPlan,
): PreparationHook {
  return {
    begin: async (entry) => {
      if (!lendsCode(entry)) return READY;
      return readyUnless(await runScript(`touch "$1"`, [join(handle.dir, CODE_READY_MARK)], setup.user));
    },
    save: async (entry) => {
      const { kind, spec } = entry;
      if (!lendsCode(entry)) return null;
      // Servers run while their main component is only prepared.
      const mayBeInUse = kind === "started" || spec.component !== undefined;
      const waitMsMax = mayBeInUse ? stopGraceMs(spec) + STOP_MS_MAX : 0;
      await Promise.all([storage.folders.finish(handle.id, waitMsMax), awaitNeighbours(entry, waitMsMax)]);
      return null;
    },
  };
}

/** Reports the last warnings about that copy. The job cannot end before this node has, so no success overtakes a read error. */
export function reportOnCode(
  { storage }: Pick<PartContext, "storage">,
  { handle }: PartPlan,
): PreparationHook {
  return {
    begin: async () => READY,
    save: async ({ spec, attempt }) =>
      sharesCode(spec, attempt) ? storage.folderReports.report(handle.id) : null,
    end: async ({ spec, attempt }) => {
      if (sharesCode(spec, attempt)) await storage.folderReports.forget(handle.id);
    },
  };
}

/** On the first node's machine, this stands for the mount: commands and containers bind that node's folder, so it must exist. */
export function awaitFirstDir(): PreparationHook {
  return {
    begin: async (entry, signal) => {
      const folder = findNeighbourDir(entry);
      if (folder !== null) while (!existsSync(folder)) await sleep(LOOK_MS, undefined, { signal });
      return READY;
    },
  };
}

/**
 * Waits for that copy, and links to it. With `shared`, a setup first runs in a copy of this node's own, so that the setups of
 * all nodes do not write the same files.
 */
export function linkCode(plan: PartPlan, when: "before setup" | "after setup"): PreparationHook {
  const { handle, setup, firstDir } = plan;
  const link = join(handle.dir, CODE_FOLDER_NAME);
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const { spec, attempt } = entry;
      if (!borrowsCode(entry)) return READY;
      const setsUpApart = spec.setup !== undefined && (spec.shared === true || isSidecar(entry));
      if (setsUpApart && when === "before setup") return READY;
      if (isCodeLinked(entry, handle.dir)) return READY;
      activity = `is waiting for ${findCodeNode(attempt)} to prepare the working directory`;
      try {
        // The mount fails while that node's daemon restarts. If the node is lost, the leader ends the attempt.
        while ((await files.look(join(firstDir, CODE_READY_MARK)).catch(() => null)) === null)
          await sleep(LOOK_MS, undefined, { signal });
      } finally {
        activity = null;
      }
      // The attempt that has saved the checkpoint has passed this check, and may then have changed the files of the setup.
      if (setsUpApart && attempt.main !== undefined && !attempt.main.restoresOwnFiles) {
        const checked = await checkSetupFiles(plan, signal);
        if (checked.kind === "refused") return checked;
      }
      return readyUnless(
        await runScript(LINK, [join(firstDir, CODE_FOLDER_NAME), link, unpackedMark(link)], setup.user),
      );
    },
    activity: () => activity,
    end: async (entry) => {
      if (isCodeLinked(entry, handle.dir)) await rm(link);
    },
  };
}
