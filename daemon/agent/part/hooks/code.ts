import { existsSync } from "node:fs";
import { join } from "node:path";
import { CODE_FOLDER_NAME, getsFiles } from "../../../../launch/layout.ts";
import { LIST_UPLOADS, unpackedMark } from "../../../../model/job/upload-list.ts";
import { isCodeLinked } from "../../output/job-files.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { runScript } from "./run-script.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";

/** Files that are newer than the mark $2 are results. */
const MARK = `mkdir -p "$1" || exit
[ -e "$2" ] || { (cd "$1" && ${LIST_UPLOADS}) >"$2.part" && touch "$2.part" && mv "$2.part" "$2"; }`;

/** Brings the job's uploaded code, or makes an empty folder for a job that needs one of its own. */
export function codeOf(
  { storage }: Pick<PartContext, "storage">,
  { handle, setup }: PartPlan,
): PreparationHook {
  /** Null while none is on its way. */
  let bytes: number | null = null;
  const onBytes = (more: number): void => void (bytes = (bytes ?? 0) + more);
  return {
    begin: async (entry, signal) => {
      const { spec, attempt } = entry;
      const { code } = spec;
      const folder = join(handle.dir, CODE_FOLDER_NAME);
      if (!getsFiles(entry) || isCodeLinked(entry, handle.dir)) return READY;
      const mark = async () => readyUnless(await runScript(MARK, [folder, unpackedMark(folder)], setup.user));
      if (code === undefined) return mark();
      const gang = attempt.parts.map(({ node }) => node);
      bytes = 0;
      try {
        const bring = () => storage.bringCode({ code, gang, folder, user: setup.user, onBytes }, signal);
        const wanted = { part: handle.id, what: "its code", bytes: code.bytes };
        const brought = existsSync(folder) ? await bring() : await storage.withSpace(wanted, bring, signal);
        return brought.kind === "refused" ? brought : await mark();
      } finally {
        bytes = null;
      }
    },
    activity: () => (bytes === null ? null : `is fetching the job's code: ${formatBytes(bytes)} so far`),
  };
}
