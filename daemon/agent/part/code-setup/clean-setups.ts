import { execFile } from "node:child_process";
import { lstatSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { listNames } from "../../../../runtime/list-names.ts";
import { COMPILE_CACHE_NAME } from "../../../../scheduler/launch/environment.ts";
import { SETUP_LINK_NAME, TMP_FOLDER_NAME } from "../../../../scheduler/launch/layout.ts";
import { systemPath } from "../../../executor/processes/system-programs.ts";
import { asUser, runAs } from "../../../executor/run-as.ts";

const CLEAN_MS_MAX = 600_000;
const UNUSED_MINUTES_MAX = { normal: 14 * 24 * 60, urgent: 60 };
const COMPILE_CACHE_KIB_MAX = 10 * 1024 * 1024;

/**
 * Removes results that no job has used for days, an unused compile cache that is old or too large,
 * and environments that were replaced or never finished. The other words
 * are the links of attempts that are not over: they use theirs now.
 */
const SCRIPT = `cd "$1" || exit
minutes=$2
shift 2
for link; do touch -c "$link/" "$link/../done" "$link/../lock"; done
cache=${COMPILE_CACHE_NAME}
if [ -n "$(find $cache -prune -mmin +5)" ]; then
  [ -z "$(find $cache -prune -mmin +$minutes)" ] && [ "$(du -sk $cache | cut -f 1)" -le ${COMPILE_CACHE_KIB_MAX} ] || rm -rf $cache
fi
for lock in */lock; do
  folder=\${lock%/lock}
  newest=$folder/done
  [ -e "$newest" ] || newest=$lock
  [ -z "$(find "$newest" -mmin +$minutes)" ] || flock -n "$lock" rm -rf "$folder"
  for env in "$folder"/env.*; do
    [ -d "$env" ] && [ ! "$env" -ef "$folder/current" ] || continue
    [ -z "$(find "$env" -prune -mmin +60)" ] || flock -n "$lock" rm -rf "$env"
  done
done
:`;

/** @param isUrgent the disk is short of space */
export async function cleanSetups(dataDir: string, isUrgent = false): Promise<void> {
  const users = await listNames(join(dataDir, "setups"));
  const attempts = await listNames(join(dataDir, "jobs"));
  // An attempt that is over has no link.
  const links = attempts
    .flatMap((name) =>
      [SETUP_LINK_NAME, join(TMP_FOLDER_NAME, COMPILE_CACHE_NAME)].map((link) =>
        join(dataDir, "jobs", name, link),
      ),
    )
    .filter(isThere);
  for (const uid of users) {
    const as = runAs(uid);
    if (as.kind === "refused") continue;
    const argv = [
      "/bin/sh",
      "-c",
      SCRIPT,
      "sh",
      join(dataDir, "setups", uid),
      String(UNUSED_MINUTES_MAX[isUrgent ? "urgent" : "normal"]),
      ...links,
    ];
    const [program = "", ...words] = as.kind === "user" ? asUser(as.user, argv) : argv;
    await promisify(execFile)(program, words, { env: { PATH: systemPath }, timeout: CLEAN_MS_MAX });
  }
}

function isThere(link: string): boolean {
  return lstatSync(link, { throwIfNoEntry: false }) !== undefined;
}
