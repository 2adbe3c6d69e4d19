// Only a read-only mount keeps a job of the daemon's own user from changing the node's cache. Without one, it gets a copy.
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

/** Shell functions. A copy has the read-only modes of the cache, and gets its name when it is whole. */
export const COPY_FUNCTIONS = `remove() { chmod -R u+rwX "$@" 2>/dev/null; rm -rf "$@"; }
copy() {
  remove "$2.new" && mkdir -p "\${2%/*}" || return
  cp -a --reflink=auto "$1" "$2.new" &
  trap 'kill $!' TERM
  wait $! && mv -T "$2.new" "$2"
}
`;
const COPY = `${COPY_FUNCTIONS}[ -e "$2" ] || copy "$1" "$2"`;
const REMOVE = `${COPY_FUNCTIONS}remove "$1" "$1.new"`;

/** Gives the part its own copies of data sets. */
export function copyData({ copies }: Pick<PartPlan, "copies">): PreparationHook {
  let activity: string | null = null;
  return {
    begin: async (_, signal) => {
      for (const { source, target } of copies) {
        activity = "is copying a data set for the job, because it has no permission to mount";
        const fault = await runScript(COPY, [source, target], undefined, signal);
        activity = null;
        if (fault !== null)
          return readyUnless(`this node has no permission to mount a data set, and cannot copy it: ${fault}`);
      }
      return READY;
    },
    activity: () => activity,
    end: async () => {
      // If this fails, the copy is deleted with the attempt's folder.
      for (const { target } of copies) await runScript(REMOVE, [target], undefined);
    },
  };
}
