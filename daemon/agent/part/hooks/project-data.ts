// A data set at a relative path is an empty folder, on which each command mounts its node's cache. Only the commands have that
// mount, so results, snapshots and removals never see the data. A node that cannot mount fills the folder with a copy.
//
// A single file is a link, because root cannot safely open a file whose name the job's user can replace. In a shared folder all
// nodes read the same link, so it leads to a second one, which each node has at the same path.
import { readlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { placeOfData } from "../../../../launch/data-places.ts";
import { CODE_FOLDER_NAME, TMP_FOLDER_NAME } from "../../../../launch/layout.ts";
import { isInProject } from "../../../../model/data/project-data.ts";
import { hasErrorCode } from "../../../../runtime/errors.ts";
import { mountDataIn } from "../../../executor/processes/data-mounts.ts";
import { isCodeLinked } from "../../output/job-files.ts";
import { unpackedMark } from "../../../../model/job/upload-list.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook, type Readiness } from "./hook.ts";
import { COPY_FUNCTIONS, REMOVE_MS_MAX } from "./own-copy.ts";
import { runScript } from "./run-script.ts";

/** In the attempt's folder. setup.sh knows this name too. */
const NODE_LINKS = join(TMP_FOLDER_NAME, ".gpumesh-data");

/**
 * $3 is empty on a node that uses the code of another, and $4 is empty for a folder. The node's link comes last, and says that
 * all is done. Under the newer mark $5, the link to a file is no result of the job.
 */
const PLACE = `data=$1 node_link=$2 place=$3 common_link=$4 mark=$5
[ ! -L "$node_link" ] || exit 0
if [ -n "$place" ] && { [ -z "$common_link" ] || [ "$(readlink "$place")" != "$common_link" ]; }; then
  [ ! -e "$place" ] || rmdir "$place" 2>/dev/null || { echo "the job's code or inputs have files there" >&2; exit 1; }
  if [ -z "$common_link" ]; then mkdir -p "$place"
  else mkdir -p "\${place%/*}" && ln -sT "$common_link" "$place" && touch -c "$mark"
  fi || exit
fi
mkdir -p "\${node_link%/*}" && ln -sT "$data" "$node_link"`;

/** $2 is in the attempt's folder $1. If the job has put a link on the way, the files behind it are not the copy. */
const EMPTY = `${COPY_FUNCTIONS}cd -P "$1" && [ "$(realpath -e "$2" 2>/dev/null)" = "$PWD/$2" ] || exit 0
remove "$2" && mkdir "$2" || exit
`;
/** $3 is the data set, and $4 marks a whole copy. With the option $5, the files are hard links. */
const COPY = `[ ! -e "$4" ] || exit 0
${EMPTY}cp -a $5 "$3/." "$2" &
trap 'kill $!' TERM
wait $! && touch "$4"`;

/** Makes the places of data sets in the job's working directory. */
export function placeProjectData({
  handle: { dir },
  setup: { user },
  commonDir,
  dataPaths,
}: PartPlan): PreparationHook {
  const code = join(dir, CODE_FOLDER_NAME);
  return {
    begin: async (entry) => {
      for (const data of entry.spec.data?.filter(isInProject) ?? []) {
        const { name, path, isFile } = data;
        const { target } = placeOfData(data, dataPaths);
        const words = [
          isFile ? join(target, basename(path)) : target,
          join(dir, NODE_LINKS, name),
          isCodeLinked(entry, dir) ? "" : join(code, path),
          isFile ? join(commonDir, NODE_LINKS, name) : "",
          unpackedMark(code),
        ];
        const fault = await runScript(PLACE, words, user);
        if (fault !== null) return readyUnless(`cannot put data set ${name} at ${path}: ${fault}`);
      }
      return READY;
    },
  };
}

/** Fills those places on a node that cannot mount. Comes after `copyData`, whose copies it shares. */
export function copyProjectData(
  { storage }: Pick<PartContext, "storage">,
  { handle: { id, dir }, setup: { user }, projectCopies, copies }: PartPlan,
): PreparationHook {
  let activity: string | null = null;
  const empty = async (): Promise<void> => {
    // If this fails, the copy is deleted with the attempt's folder.
    for (const { path } of projectCopies)
      await runScript(EMPTY, [dir, join(CODE_FOLDER_NAME, path)], user, AbortSignal.timeout(REMOVE_MS_MAX));
  };
  return {
    begin: async (entry, signal) => {
      for (const { name, source, path } of isCodeLinked(entry, dir) ? [] : projectCopies) {
        const isOwn = copies.some(({ target }) => target === source);
        const done = join(dir, NODE_LINKS, `.copied-${name}`);
        const words = [dir, join(CODE_FOLDER_NAME, path), source, done, isOwn ? "-l" : "--reflink=auto"];
        const copy = async (): Promise<Readiness> => {
          activity = `is copying data set ${name} for the job, because it has no permission to mount`;
          const fault = await runScript(COPY, words, user, signal).finally(() => (activity = null));
          return readyUnless(fault && `cannot copy data set ${name} to ${path}: ${fault}`);
        };
        const made = isOwn
          ? await copy()
          : await storage.withSpace(
              { part: id, what: `data set ${name}`, bytes: await storage.measureCopy(source) },
              copy,
              signal,
            );
        if (made.kind === "refused") return made;
      }
      return READY;
    },
    activity: () => activity,
    // The list of the job's changes comes later, and must not have the data's entries.
    save: async () => (await empty(), null),
    end: empty,
  };
}

/**
 * Gives the mounts to the processes that serve the working directory to other nodes; those that start later mount by themselves.
 * Another node then still reads the data if it cannot mount, or if it loses its own mount: Linux detaches a mount below sshfs
 * once a lookup of its path has failed (`d_invalidate` in fs/dcache.c).
 */
export function serveProjectData(
  { storage }: Pick<PartContext, "storage">,
  { handle, setup: { servedData = [] }, owner }: PartPlan,
): PreparationHook {
  return {
    begin: async (_, signal) => {
      if (servedData.length === 0) return READY;
      for (const pid of storage.folders.pids(handle.id).filter(hasOwnMounts)) {
        const script = mountDataIn(String(pid), servedData, owner === null ? null : { uid: owner });
        const fault = await runScript(script, [], undefined, signal);
        if (fault !== null && hasOwnMounts(pid)) return readyUnless(fault);
      }
      return READY;
    },
  };
}

/** False for a process that has just begun or ended. */
function hasOwnMounts(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/ns/mnt`) !== readlinkSync("/proc/self/ns/mnt");
  } catch (error) {
    if (hasErrorCode(error, "ENOENT", "ESRCH")) return false;
    throw error;
  }
}
