import { hash } from "node:crypto";
import { dirname, join } from "node:path";
import type { FolderMount } from "../../../executor/containers/folder-mount.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { COPY_FUNCTIONS } from "./own-copy.ts";
import { runScript } from "./run-script.ts";

const BUSY = "another job is using that path for different files";

/**
 * $users has a file for each part that uses the link. It leads to a copy, which the first of them makes and the last removes.
 * Another part joins them only while the copy is unchanged. A folder with the same files, as on the machine that has uploaded
 * them, is left as it is.
 */
const LINK = `${COPY_FUNCTIONS}source=$1 target=$2 users=$3 part=$4 jobs=$5
compare() { diff -rq --no-dereference -x __pycache__ "$source/" "$target/" 2>&1; }
own=$users.\${source##*/}
if [ -L "$target" ] && [ -d "$users" ]; then
  [ ! -e "$users/$part" ] || exit 0
  for other in $jobs; do
    [ -e "$users/$other" ] || continue
    [ "$(readlink "$target")" = "$own" ] && compare >/dev/null || { echo "${BUSY}" >&2; exit 1; }
    touch "$users/$part"; exit
  done
elif [ -e "$target" ] || [ -L "$target" ]; then
  compare | grep -qvF "Only in $target/" || exit 0
  echo "the node has other files at that path" >&2; exit 1
fi
remove "$users".* "$users"/* && mkdir -p "$users" "\${target%/*}/" && copy "$source" "$own" &&
  ln -sfT "$own" "$target" && touch "$users/$part"`;
const UNLINK = `${COPY_FUNCTIONS}target=$2 users=$3 part=$4
rm "$users/$part" && rmdir "$users" || exit
[ ! -L "$target" ] || rm "$target"
remove "$users".*`;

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
