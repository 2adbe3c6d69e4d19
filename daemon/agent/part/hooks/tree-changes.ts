import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { CODE_FOLDER_NAME, getsFiles } from "../../../../launch/layout.ts";
import { LIST_TREE, TREE_CHANGES_NAME } from "../../../artifacts/results/find-files.ts";
import { hasRebootMark } from "../../../artifacts/results/reboot-mark.ts";
import { LIST_TOUCHED_UPLOADS } from "../../../artifacts/results/uploaded-files.ts";
import { isCodeLinked } from "../../output/job-files.ts";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import { errorMessage } from "../../../../runtime/errors.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";
import { noteWrittenBack } from "./written-back.ts";

// $1 is the job's copy of its code, $2 the list of its entries at the start, $3 its mark, and $4 its path in the job.
const BEGIN = `cd "$1" && ${LIST_TREE} >"$2.part" && mv "$2.part" "$2"`;
const NOTE_RESTORED = `cd "$1" && ${LIST_TREE} | sort -zmu "$2" - >"$2.part" && mv "$2.part" "$2.restored"`;
const LIST_REMOVED = `${LIST_TREE} | comm -z -23 "$had" -`;
const PUBLISH = `>"$2.part"
[ ! -s "$2.part" ] || mv "$2.part" ${TREE_CHANGES_NAME}`;
const SAVE = String.raw`cd "$1" || exit
had=$2.restored
[ -e "$had" ] || had=$2
find . ! -type d ! -cnewer "$3" -printf '%y%p\0' | sort -z | comm -z -13 "$2" - | cut -zc2- | xargs -0r touch -ah
find . -type l -cnewer "$3" -lname '/*' -exec sh -c 'for link; do
  to=$(readlink "$link")
  case $to/ in "$0"/*) ln -sfn -- "$(realpath -ms --relative-to="$0/$(dirname "$link")" "$to")" "$link" ;; esac
done' "$4" {} +
{
  ${LIST_REMOVED}
  find . -type d -empty -printf 'd%p\0' | sort -z | comm -z -13 "$2" - | sed -z 's/^d/+/'
  ${LIST_REMOVED} | ${LIST_TOUCHED_UPLOADS}
} ${PUBLISH}`;
/** A task of a map removes nothing: after a failed item, its folder has only outputs. */
const SAVE_TASK = `cd "$1" && : | ${LIST_TOUCHED_UPLOADS} ${PUBLISH}`;

/**
 * Results are the files that have changed. This makes them carry the job's other changes too: files in a renamed folder
 * count as changed, links into the job's own folder become relative, and one file lists removed entries and empty folders.
 */
export function trackTree(
  { storage, log }: Pick<PartContext, "storage" | "log">,
  plan: PartPlan,
): PreparationHook {
  const { dir } = plan.handle;
  const { folder, list, run } = openTree(plan);
  return {
    begin: async (entry, signal) => {
      const isOwn = getsFiles(entry) && entry.spec.items === undefined && !isCodeLinked(entry, dir);
      return isOwn && existsSync(folder) && !existsSync(list) ? readyUnless(await run(BEGIN, signal)) : READY;
    },
    save: async ({ spec }) => {
      // The list is disposable. By a torn one, all uploaded files would count as results.
      if (hasRebootMark(dir)) return null;
      // A job may have removed or locked its folder, which is no failure.
      if (existsSync(list)) {
        await run(SAVE, new AbortController().signal);
        const { code } = spec;
        if (code?.tree)
          await noteWrittenBack(folder, plan.setup.user, (path) => storage.readUpload(code, path)).catch(
            (error: unknown) =>
              log(`cannot compare ${folder} with its upload: ${errorMessage(error)}`, "warn"),
          );
      } else if (spec.items !== undefined) await run(SAVE_TASK, new AbortController().signal);
      return null;
    },
    end: async () =>
      void (await Promise.all(
        [list, `${list}.part`, `${list}.restored`].map((path) => rm(path, { force: true })),
      )),
  };
}

/** An earlier job of a chain may have the files of a checkpoint too. So `trackTree` must list those that the job removes. */
export function trackRestored(plan: PartPlan): PreparationHook {
  const { list, run } = openTree(plan);
  return {
    begin: async ({ attempt, spec }, signal) => {
      const isDue = (attempt.from ?? spec.resumeBucket) !== undefined && !existsSync(`${list}.restored`);
      return isDue && existsSync(list) ? readyUnless(await run(NOTE_RESTORED, signal)) : READY;
    },
  };
}

function openTree({ handle: { dir }, setup: { user }, jobLaunch }: PartPlan) {
  const workingDirectory = jobLaunch.kind === "refused" ? dir : jobLaunch.workingDirectory;
  const folder = join(dir, CODE_FOLDER_NAME);
  const list = `${folder}.entries`;
  const run = (script: string, signal: AbortSignal) =>
    runScript(script, [folder, list, unpackedMark(folder), workingDirectory], user, signal);
  return { folder, list, run };
}
