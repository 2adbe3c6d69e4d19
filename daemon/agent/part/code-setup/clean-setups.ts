import { execFile } from "node:child_process";
import { lstatSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { listNames } from "../../../../runtime/list-names.ts";
import { COMPILE_CACHE_NAME } from "../../../../launch/environment.ts";
import { SETUP_LINK_NAME, TMP_FOLDER_NAME } from "../../../../launch/layout.ts";
import { systemPath } from "../../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../../executor/run-as.ts";
import { setupsFolder } from "../part-plan.ts";
import { removeLayers } from "./setup-layer.ts";

const CLEAN_MS_MAX = 600_000;
export const UNUSED_MINUTES_MAX = { normal: 14 * 24 * 60, urgent: 60 };
/** On a disk that is short of space, layers go at any age. */
const LAYER_MINUTES_MAX = 24 * 60;
export const COMPILE_CACHE_KIB_MAX = 10 * 1024 * 1024;
const COMPILE_CACHE_LINK = join(TMP_FOLDER_NAME, COMPILE_CACHE_NAME);

/**
 * Removes results and layers that no job has used for days, an unused compile cache that is old or too large, and unused environments
 * that were replaced or never finished. The other words are the attempts that are not over. Their links are read and not
 * followed, because they may lead into a view.
 *
 * Environments go without the lock, which a queue of setups may hold for hours. One that has been unused cannot become
 * current, and one that is not current gets no new user: hence the order of the three checks.
 */
const SCRIPT = `[ -e "$1" ] || exit 0
cd "$1" || exit
minutes=$2 jobs=$3 linked=
shift 3
for attempt; do
  touch -c "$jobs/$attempt/${COMPILE_CACHE_LINK}/"
  env=$(readlink "$jobs/$attempt/${SETUP_LINK_NAME}") || continue
  folder=$(basename "\${env%/*}")
  touch -c "./$folder/done" "./$folder/lock"
  linked="$linked $folder/\${env##*/}"
done
for record in */used-by.*; do
  [ -L "$jobs/\${record#*/used-by.}/${SETUP_LINK_NAME}" ] || rm -f "$record"
done
is_used() {
  case "$linked " in *" $env "*) return 0 ;; esac
  grep -qsxF "\${env##*/}" "$folder"/used-by.*
}
is_current() { [ "$(basename "$(readlink "$folder/current")")" = "\${env##*/}" ]; }
cache=${COMPILE_CACHE_NAME}
if [ -n "$(find $cache -prune -mmin +5)" ]; then
  [ -z "$(find $cache -prune -mmin +$minutes)" ] && [ "$(du -sk $cache | cut -f 1)" -le ${COMPILE_CACHE_KIB_MAX} ] || rm -rf $cache
fi
for lock in */lock; do
  folder=\${lock%/lock}
  newest=$folder/done
  [ -e "$newest" ] || newest=$lock
  [ -z "$(find "$newest" -mmin +$minutes)" ] || flock -n "$lock" rm -rf "$folder"
  find "$folder" -maxdepth 2 -path '*/layer.*/lock' -mmin +${LAYER_MINUTES_MAX} |
    while read -r old; do flock -n "$old" rm -rf "\${old%/lock}"; done
  [ $minutes != ${UNUSED_MINUTES_MAX.urgent} ] || for old in "$folder"/layer.*/stamp; do
    [ ! -e "$old" ] || flock -n "\${old%/*}/lock" rm -f "$old" "\${old%/*}/added.tar" "\${old%/*}/built.tar"
  done
  for env in "$folder"/env.*; do
    is_used || is_current || is_used || { find "$env" -type d ! -perm -200 -exec chmod u+w {} +; rm -rf "$env"; }
  done
done
:`;

/** @param isUrgent the disk is short of space */
export async function cleanSetups(dataDir: string, isUrgent = false): Promise<void> {
  for (const uid of await listNames(join(dataDir, "setups")))
    await cleanSetupsOf(dataDir, Number(uid), isUrgent);
  // An attempt removes its layer when it ends, unless the node has lost its record of that attempt.
  await removeLayers(dataDir, (attempt) => !isThere(join(dataDir, "jobs", attempt)));
}

/** @param owner null for the daemon's own user */
export async function cleanSetupsOf(dataDir: string, owner: number | null, isUrgent = false): Promise<void> {
  const as = runAs(owner?.toString());
  if (as.kind === "refused") return;
  const jobs = join(dataDir, "jobs");
  // An attempt that is over has no link.
  const attempts = (await listNames(jobs)).filter((name) =>
    [SETUP_LINK_NAME, COMPILE_CACHE_LINK].some((link) => isThere(join(jobs, name, link))),
  );
  const minutes = String(UNUSED_MINUTES_MAX[isUrgent ? "urgent" : "normal"]);
  const argv = [
    "/bin/sh",
    "-c",
    SCRIPT,
    "sh",
    join(dataDir, setupsFolder(owner)),
    minutes,
    jobs,
    ...attempts,
  ];
  const [program = "", ...words] = as.kind === "user" ? asUser(as.user, argv) : argv;
  await promisify(execFile)(program, words, { env: { PATH: systemPath }, timeout: CLEAN_MS_MAX });
}

function isThere(link: string): boolean {
  return lstatSync(link, { throwIfNoEntry: false }) !== undefined;
}
