// A rented machine takes its home folders with it. So the files that a job writes there join its results.
import { dirname, join, relative } from "node:path";
import { CODE_FOLDER_NAME, hasEmptyFolder } from "../../../../launch/layout.ts";
import { SHARED_FOLDER_NAME } from "../../../../launch/shared-folder.ts";
import { errorMessage } from "../../../../runtime/errors.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { HOME_FILES_NAME, HOME_MARK, writtenFolders } from "../../output/job-files.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { readScript, runScript } from "./run-script.ts";

type Context = Pick<PartContext, "dataDir" | "jobsDir" | "paths" | "runAs" | "storage">;
type Plan = Pick<PartPlan, "handle" | "setup" | "owner">;

/** Long enough to evict caches. The next attempt waits meanwhile. */
const SPACE_WAIT_MS_MAX = 90_000;

/**
 * $1 is the home and $2 the mark. $3 gets the files, and the folders $4 and $5 are left out, as is each relative path on a line of $6.
 * A file that was moved or unpacked has only a new ctime, but so has one that another job has linked for lack of space. Hidden files
 * below the top stay, because torch.distributed.checkpoint writes `.metadata`. find fails in a folder that was locked after the mark.
 */
const FIND_NEW = String.raw`[ -d "$1" ] && [ -e "$2" ] || exit 0
cd "$1" || exit
mark=$2 to=$3 data=$4 scratch=$5 paths=$6 IFS='
'
set -f
find_new() {
  set -- -o \( -type f -o -type l \) \( -newer "$mark" -o -cnewer "$mark" -links 1 \) "$@"
  for own in "$data" "$scratch"; do [ -z "$own" ] || set -- -o -samefile "$own/." -prune "$@"; done
  for own in $paths; do set -- -o -path "./$own" -prune "$@"; done
  find . -xdev -ignore_readdir_race \
    \( -path './.*' -o -type d \( -name '.?*' -o \( ! -readable -o ! -executable \) ! -cnewer "$mark" \) \) -prune "$@"
}`;
/** Prints KiB. An earlier daemon may have left half a copy. */
const MEASURE = `${FIND_NEW}
rm -rf "$to"
find_new -print0 | du -lck --files0-from=- | tail -n 1`;
/** $7 is an option of cp. mkdir makes the folders, because cp would give them modes such as 555 before it fills them. */
const KEEP = String.raw`${FIND_NEW}
find_new -exec sh -c 'how=$1 && shift
  keep() { cp -P --parents --preserve=timestamps --remove-destination "$how" -t "$0" -- "$@"; }
  mkdir -p "$0" && dirname -z -- "$@" | (cd "$0" && xargs -0 mkdir -p --) || exit
  code=0
  keep "$@" 2>/dev/null || for file; do
    keep "$file" || { rm -f "$0/$file"; [ ! -e "$file" ] || code=1; }
  done
  exit $code' "$to" "$7" {} +`;

interface RentedHome {
  readonly path: string;
  /** The daemon's own files that may lie in it, as $4 to $6 of `FIND_NEW`. */
  readonly except: readonly [string, string, string];
}

/** The job's home if it goes with this machine. */
function findRentedHome(context: Context, { setup, owner }: Plan, entry: AssignedEntry): RentedHome | null {
  const { dataDir, jobsDir, paths } = context;
  const { attempt, partIndex } = entry;
  if (setup.container !== undefined)
    return attempt.keepsHomeFiles && owner !== null ? findContainerHome(context, entry) : null;
  if (setup.home !== undefined)
    return attempt.keepsHomeFiles ? { path: setup.home, except: ["", "", ""] } : null;
  const isOfPool = attempt.cloudNodes?.some((node) => node === attempt.parts[partIndex]?.node);
  return isOfPool && owner === null && paths.home !== "/"
    ? { path: paths.home, except: [dataDir, dirname(jobsDir), ""] }
    : null;
}

/** In a container, a user other than root has the attempt's folder for a home. Null if its files are results anyway. */
function findContainerHome(context: Context, entry: AssignedEntry): RentedHome | null {
  const { dir, folders, ofMesh, checkpoint } = writtenFolders(context, entry);
  if (hasEmptyFolder(entry) || folders.some(({ path }) => path === dir)) return null;
  const names = [...ofMesh, CODE_FOLDER_NAME, SHARED_FOLDER_NAME, HOME_FILES_NAME];
  if (checkpoint !== null) names.push(relative(dir, checkpoint));
  return { path: dir, except: ["", "", names.join("\n")] };
}

/** From now on, new files in the home count as the job's. */
export function markHome(context: Context, plan: Plan): PreparationHook {
  const { handle, setup } = plan;
  return {
    begin: async (entry) =>
      findRentedHome(context, plan, entry) === null
        ? READY
        : readyUnless(
            await runScript('[ -e "$1" ] || touch "$1"', [join(handle.dir, HOME_MARK)], setup.user),
          ),
  };
}

/** Copies those files into the attempt's folder. */
export function keepHomeFiles(context: Context, plan: Plan): PreparationHook {
  const { id: part, dir } = plan.handle;
  const { user } = plan.setup;
  const { signal: never } = new AbortController();
  let activity: string | null = null;
  const copy = async (words: readonly string[]): Promise<string | null> => {
    const { output, fault } = await readScript(MEASURE, words, user, never);
    if (fault !== null) return fault;
    const keep = (option: string) => runScript(KEEP, [...words, option], user, never);
    let copying: Promise<string | null> | undefined;
    const shortage = await context.storage
      .withSpace(
        { part, what: "them", bytes: (Number.parseInt(output, 10) || 0) * 1_024 },
        async () => (await (copying = keep("--reflink=auto")), READY),
        AbortSignal.timeout(SPACE_WAIT_MS_MAX),
      )
      .then(
        (readiness) => (readiness.kind === "refused" ? readiness.reason : null),
        (error: unknown) => `no disk space was reserved: ${errorMessage(error)}`,
      );
    if (copying !== undefined) return copying;
    // Hard links take no space, and save the files from the machine's end. But a later job may change them, so this one fails.
    await keep("--link");
    return shortage;
  };
  let isKept = false;
  const save = async (entry: AssignedEntry): Promise<string | null> => {
    const home = entry.kind === "started" ? findRentedHome(context, plan, entry) : null;
    // After a release, the home has the files of the next job.
    if (home === null || isKept || entry.isReleased) return null;
    activity = "is copying the job's files under ~ into its results";
    const words = [home.path, join(dir, HOME_MARK), join(dir, HOME_FILES_NAME), ...home.except];
    const fault = await copy(words).finally(() => (activity = null));
    isKept = fault === null;
    return fault && `cannot keep all new files under ~ as results (write caches to ~/.cache): ${fault}`;
  };
  return { begin: async () => READY, activity: () => activity, save, saveBeforeNextJob: save };
}
