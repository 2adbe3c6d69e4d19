import { hash } from "node:crypto";
import { dirname, join } from "node:path";
import type { FolderMount } from "../../../executor/containers/folder-mount.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { runScript } from "./run-script.ts";

const BUSY = "another job is using that path for different files";

/**
 * $users has a file for each part that uses the link. A folder with the same files, as on the machine that has uploaded
 * them, is left as it is.
 */
const LINK = `source=$1 target=$2 users=$3 part=$4 jobs=$5
if [ -L "$target" ] && [ -d "$users" ]; then
  if [ "$(readlink "$target")" != "$source" ]; then
    for other in $jobs; do [ ! -e "$users/$other" ] || { echo "${BUSY}" >&2; exit 1; }; done
  else touch "$users/$part"; exit; fi
elif [ -e "$target" ] || [ -L "$target" ]; then
  diff -rq --no-dereference -x __pycache__ "$source/" "$target/" 2>&1 | grep -qvF "Only in $target/" || exit 0
  echo "the node has other files at that path" >&2; exit 1
fi
mkdir -p "$users" "\${target%/*}/" && touch "$users/$part" && ln -sfT "$source" "$target"`;
const UNLINK = `target=$2 users=$3 part=$4
rm "$users/$part" && rmdir "$users" && [ -L "$target" ] && rm "$target"`;

/** All parts take turns, because they may share a path. */
let turn: Promise<unknown> = Promise.resolve();

/** On a node that cannot mount, links put an uploaded environment and data sets at their paths. All jobs there see them. */
export function linkFolders(
  { executor, jobsDir }: Pick<PartContext, "executor" | "jobsDir">,
  { links, handle, owner }: PartPlan,
): PreparationHook {
  const run = (
    script: string,
    { source, target }: FolderMount,
    signal?: AbortSignal,
  ): Promise<string | null> => {
    const users = join(dirname(jobsDir), "links", hash("sha256", target));
    const result = turn.then(async () => {
      const parts = (await executor.list()).map(({ part }) => part.id).join(" ");
      return runScript(script, [source, target, users, handle.id, parts], undefined, signal);
    });
    turn = result.catch(() => undefined);
    return result;
  };
  return {
    begin: async (_, signal) => {
      for (const link of links) {
        const fault =
          owner === null ? await run(LINK, link, signal) : "the job and the daemon run as different users";
        if (fault === null) continue;
        const reason = `this node has no permission to mount, and cannot create a symlink at ${link.target}: ${fault}`;
        if (fault === BUSY) return { kind: "refused", reason, outage: "storage" };
        return readyUnless(
          `${reason}. Use --setup for an environment, and $GPUMESH_DATA_NAME for a data set`,
        );
      }
      return READY;
    },
    release: async () => {
      for (const link of links.toReversed()) await run(UNLINK, link);
    },
  };
}
