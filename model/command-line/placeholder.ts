import { OPTIONAL_DIRECTORY } from "../job/describe-command.ts";

/**
 * The first digit of the mode, setuid and sticky, of a folder that a node has created only to mount on it, or below it. Such a folder is nobody's project. Linux ignores
 * setuid on a folder, and nobody sets just these two. A mode outlasts writes, and leaves the folder empty.
 */
export const PLACEHOLDER_BITS = 5;

/** Such a folder that is already on a node may have this Unix time as its mark instead. */
export const PLACEHOLDER_TIME = 2;

/**
 * A shell condition.
 *
 * @param folder a shell word for an absolute path, or `.`
 */
export function placeholderTest(folder: string): string {
  return `case $(stat -Lc '%a %Y' ${folder} 2>/dev/null) in ${PLACEHOLDER_BITS}???' '* | *' ${PLACEHOLDER_TIME}') ;; *) false ;; esac`;
}

/** Shell text in front of a line that enters the submitter's folder if the node has it. */
export function placeholderGuard(line: string): string {
  const folder = OPTIONAL_DIRECTORY.exec(line)?.[1];
  if (folder === undefined) return "";
  const hasFiles = `[ -n "$(find ${folder}/ -type f 2>/dev/null | head -n 1)" ]`;
  const warning = `gpumesh: warning: the job starts in an empty folder, because gpumesh has created %s on this node for a mount. If it holds your project, have its owner run there: chmod u-s,go-w,-t %s\\n`;
  return `${placeholderTest(folder)} && { ! ${hasFiles} || printf '${warning}' ${folder} ${folder} >&2; } || `;
}
