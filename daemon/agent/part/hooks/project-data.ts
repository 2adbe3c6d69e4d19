// A data set at a relative path is a link. It is no mount, because root must not mount on a name that the job's user can
// replace, and because no removal follows a link. In a shared folder all nodes read the same link, so it leads to a second
// one, which each node has at the same path, and which leads to that node's own copy.
import { basename, join } from "node:path";
import { placeOfData } from "../../../../launch/data-places.ts";
import { CODE_FOLDER_NAME, TMP_FOLDER_NAME } from "../../../../launch/layout.ts";
import { isInProject } from "../../../../model/data/project-data.ts";
import { isCodeLinked, unpackedMark } from "../../output/job-files.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

/** In the attempt's folder. setup.sh knows this name too. */
const NODE_LINKS = join(TMP_FOLDER_NAME, ".gpumesh-data");

/** Under the newer mark, the link is no result of the job. */
const LINK = `target=$1 link=$2 mark=$3
[ "$(readlink "$link")" != "$target" ] || exit 0
[ ! -e "$link" ] || rmdir "$link" 2>/dev/null || { echo "the job's code or inputs have files there" >&2; exit 1; }
mkdir -p "\${link%/*}" && ln -sT "$target" "$link" && touch -c "$mark"`;

/** Puts data sets at their relative paths in the job's working directory. */
export function linkProjectData({
  handle: { dir },
  setup: { user },
  commonDir,
  dataPaths,
}: PartPlan): PreparationHook {
  const code = join(dir, CODE_FOLDER_NAME);
  const link = (target: string, path: string) => runScript(LINK, [target, path, unpackedMark(code)], user);
  return {
    begin: async (entry) => {
      for (const data of entry.spec.data?.filter(isInProject) ?? []) {
        const { name, path, isFile } = data;
        const { target } = placeOfData(data, dataPaths);
        const ownCopy = isFile ? join(target, basename(path)) : target;
        let fault = await link(ownCopy, join(dir, NODE_LINKS, name));
        if (!isCodeLinked(entry, dir))
          fault ??= await link(join(commonDir, NODE_LINKS, name), join(code, path));
        if (fault !== null) return readyUnless(`cannot put data set ${name} at ${path}: ${fault}`);
      }
      return READY;
    },
  };
}
