/* The shell scripts that update a copy of the user's folder. They run as the job's user, and also in images with BusyBox. */
import { dirname } from "node:path";
import { CODE_FOLDER_NAME } from "../../../launch/layout.ts";
import { quoteWord } from "../../../launch/shell.ts";
import { JOURNAL_PREFIX, unpackedMark } from "../../../model/job/upload-list.ts";
import {
  formatJournal,
  isExecutable,
  parseSent,
  type Changes,
  type SentVersions,
  type Version,
} from "./changes.ts";

/** It is in the copy, so that a checkpoint restores both. A job that has got it among its uploads has another id. */
const JOURNAL = `"${JOURNAL_PREFIX}$GPUMESH_RUN_ID"`;
const LIST_BEGINS = "\0list\0";
export const LIST_ENDS = "\0end\0";

/**
 * Prints what the node has got so far, up to `LIST_ENDS`. Then it runs its input, which is `formatUpdate` followed by a tar
 * file. It stores that first, so an interrupted transfer changes no file.
 */
export const RECEIVE = String.raw`set -e
[ ! -e ${JOURNAL} ] || cat ${JOURNAL}
printf '\0list\0'
cat "${unpackedMark(`$GPUMESH_ATTEMPT_DIR/${CODE_FOLDER_NAME}`)}"
printf '\0end\0'
update=$GPUMESH_ATTEMPT_DIR/.update-$$
trap 'rm -rf "$update" "$update.new"' EXIT
trap 'exit 143' TERM
cat >"$update"
[ ! -s "$update" ] || /bin/sh "$update"`;

/** @param output of `RECEIVE`, with `LIST_ENDS` */
export function parseReceived(output: string): SentVersions {
  const at = output.indexOf(LIST_BEGINS);
  return parseSent(output.slice(at), output.slice(0, at));
}

/** The exit code of an update that has changed nothing, because it would overwrite the job's edits. */
export const CONFLICT_CODE = 73;

/** `look PATH` sets `found` as `describeOnNode` does, and fails if there is no such entry. */
const LOOK = `look() {
  if [ -L "$1" ]; then found="-> $(readlink "$1")"; else [ -e "$1" ] && found=$(stat -c '%s %Y' "$1"); fi
}`;

/** `remove PATH VERSION` prints the path of an entry that the job has changed, and leaves it. */
const REMOVE = String.raw`remove() {
  look "$1" || return 0
  if [ "$found" = "$2" ]; then rm -f "$1"; else printf '%s\0' "$1"; fi
}`;

/** `check PATH VERSION` prints the path of a file or link that is neither that version nor the same as the new one. */
const CHECK = String.raw`conflict=
check() {
  { [ -L "$1" ] || [ ! -d "$1" ]; } && look "$1" && [ "$found" != "$2" ] || return 0
  [ -d "$0.new" ] || { mkdir "$0.new"; (cd "$0.new"; unpack); }
  if [ -L "$1" ] || [ -L "$0.new/$1" ]; then
    [ "$found" != "-> $(readlink "$0.new/$1")" ] || return 0
  elif cmp -s "$1" "$0.new/$1"; then
    return 0
  fi
  conflict=1
  printf '%s\0' "$1"
}`;

/**
 * A script that makes the changes with the tar file behind it. It prints the files that it has not deleted, each before a
 * NUL; with `CONFLICT_CODE`, those that both sides have changed.
 */
export function formatUpdate(changes: Changes, sent: SentVersions): string {
  const { written, chmodded, removed } = changes;
  const { before, after } = formatJournal(changes);
  const word = (path: string): string => quoteWord(`./${path}`);
  const emptied = new Set([...removed].map(([path, { kind }]) => (kind === "folder" ? path : dirname(path))));
  const format = (tarLine: number): string =>
    [
      "set -e",
      "trap '' TERM",
      `unpack() { tail -n +${tarLine} "$0" | tar -xo -f -; }`,
      LOOK,
      REMOVE,
      CHECK,
      // An interrupted update may have left anything, after it had passed this check.
      ...written
        .keys()
        .filter((path) => !sent.get(path)?.isInDoubt)
        .map((path) => `check ${word(path)} ${quoteWord(describeOnNode(sent.get(path)))}`),
      `[ -z "$conflict" ] || exit ${CONFLICT_CODE}`,
      'rm -rf "$0.new"',
      `printf %s ${quoteWord(before)} >>${JOURNAL}`,
      ...removed
        .entries()
        .filter(([, { kind }]) => kind !== "folder")
        .map(([path, version]) => `remove ${word(path)} ${quoteWord(describeOnNode(version))}`),
      // The job's own files keep a folder.
      ...emptied.values().map((path) => `rmdir -p ${word(path)} 2>/dev/null || :`),
      written.size === 0 ? "" : "unpack",
      ...chmodded
        .entries()
        .map(
          ([path, one]) =>
            `[ ! -f ${word(path)} ] || chmod ${isExecutable(one) ? "+x" : "a-x"} ${word(path)}`,
        ),
      `printf %s ${quoteWord(after)} >>${JOURNAL}`,
      "exit\n",
    ].join("\n");
  return format(format(0).split("\n").length);
}

function describeOnNode(version: Version | undefined): string {
  if (version?.kind === "file") return `${version.size} ${Math.floor(version.changedAtMs / 1_000)}`;
  return version?.kind === "link" ? `-> ${version.target}` : "";
}
