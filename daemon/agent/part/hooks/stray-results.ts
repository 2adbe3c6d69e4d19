import { listNames } from "../../../../runtime/list-names.ts";
import { CODE_FOLDER_NAME, hasEmptyFolder, isWithin } from "../../../../scheduler/launch/layout.ts";
import { writtenFolders, type JobPlaces } from "../../output/job-files.ts";
import type { PartContext } from "../part-context.ts";
import { READY, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

const MOVE = `cd "$1" && shift && mkdir -p ${CODE_FOLDER_NAME} && mv -nt ${CODE_FOLDER_NAME} -- "$@"`;

/** A job that starts empty may take `$GPUMESH_ATTEMPT_DIR` for its working directory. Its files there join the results. */
export function collectStrayResults(context: JobPlaces & Pick<PartContext, "log">): PreparationHook {
  return {
    begin: async () => READY,
    save: async (entry) => {
      if (entry.kind !== "started" || !hasEmptyFolder(entry)) return null;
      const { dir, ofMesh, user } = writtenFolders(context, entry);
      const strays = (await listNames(dir)).filter(
        (name) => name !== CODE_FOLDER_NAME && !ofMesh.some((path) => isWithin(path, name)),
      );
      const fault = strays.length === 0 ? null : await runScript(MOVE, [dir, ...strays], user);
      if (fault !== null) context.log(`files in ${dir} stay outside the results: ${fault}`, "warn");
      return null;
    },
  };
}
