import { hash } from "node:crypto";
import { join } from "node:path";
import { SerialQueue } from "../../../../runtime/serial-queue.ts";
import type { FolderMount } from "../../../executor/containers/folder-mount.ts";
import { MAKE_MOUNT_POINT } from "../../../executor/processes/make-mount-point.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook, type Readiness } from "./hook.ts";
import { COPY_FUNCTIONS, linksFolder } from "./own-copy.ts";
import { runScript } from "./run-script.ts";

const BUSY = "another job is using that path for different files";
const NO_COPY = "there is no copy yet";

/**
 * $users has a file for each part that uses the link. It leads to a copy, which the first of them makes and the last removes.
 * Another part joins them only while the copy is unchanged. A folder with the same files, as on the machine that has uploaded
 * them, is left as it is.
 */
const JOIN = `${COPY_FUNCTIONS}source=$1 target=$2 users=$3 part=$4 jobs=$5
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
remove "$users".* "$users"/* && echo "${NO_COPY}" >&2; exit 1`;
const CREATE = `${COPY_FUNCTIONS}${MAKE_MOUNT_POINT}source=$1 target=$2 users=$3 part=$4
own=$users.\${source##*/}
mkdir -p "$users" && make_mount_point "\${target%/*}" && copy "$source" "$own" &&
  ln -sfT "$own" "$target" && touch "$users/$part" || { remove "$users".*; exit 1; }`;
const UNLINK = `${COPY_FUNCTIONS}target=$2 users=$3 part=$4
rm "$users/$part" && rmdir "$users" || exit
[ ! -L "$target" ] || rm "$target"
remove "$users".*`;

/** All parts take turns, because they may share a path. */
const turns = new SerialQueue();

/** On a node that cannot mount, links put an uploaded environment and data sets at their paths. All jobs there see them. */
export function linkFolders(
  { executor, storage, jobsDir }: Pick<PartContext, "executor" | "storage" | "jobsDir">,
  { links, handle, owner }: PartPlan,
): PreparationHook {
  const run = async (
    script: string,
    { source, target }: FolderMount,
    signal?: AbortSignal,
  ): Promise<string | null> => {
    const users = join(linksFolder(jobsDir), hash("sha256", target));
    const parts = (await executor.list()).map(({ part }) => part.id).join(" ");
    return runScript(script, [source, target, users, handle.id, parts], undefined, signal);
  };
  const joinOrCreate = async (link: FolderMount, signal: AbortSignal): Promise<Readiness> => {
    const fault = await run(JOIN, link, signal);
    if (fault !== NO_COPY) return toReadiness(link, fault);
    const bytes = await storage.measureCopy(link.source);
    const create = async (): Promise<Readiness> => toReadiness(link, await run(CREATE, link, signal));
    return storage.withSpace({ part: handle.id, what: link.target, bytes }, create, signal);
  };
  return {
    begin: async (_, signal) => {
      for (const link of links) {
        if (owner !== null) return toReadiness(link, "the job and the daemon run as different users");
        const linked = await turns.run(() => joinOrCreate(link, signal));
        if (linked.kind === "refused") return linked;
      }
      return READY;
    },
    release: async () => {
      for (const link of links.toReversed()) await turns.run(() => run(UNLINK, link));
    },
  };
}

function toReadiness({ target }: FolderMount, fault: string | null): Readiness {
  if (fault === null) return READY;
  const reason = `this node has no permission to mount, and cannot create a symlink at ${target}: ${fault}`;
  if (fault === BUSY) return { kind: "refused", reason, outage: "storage" };
  return readyUnless(`${reason}. Use --setup for an environment, and $GPUMESH_DATA_NAME for a data set`);
}
