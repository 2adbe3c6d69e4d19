import { OPTIONAL_DIRECTORY } from "../job/describe-command.ts";

/**
 * A shell condition. graft.sh gives this date to the folders that it creates only to mount on, and they count as missing.
 *
 * @param folder a shell word for an absolute path, or `.`
 */
export function placeholderTest(folder: string): string {
  return `[ "$(stat -c %Y ${folder} 2>/dev/null)" = 2 ]`;
}

/** Shell text in front of a line that enters the submitter's folder if the node has it. */
export function placeholderGuard(line: string): string {
  const folder = OPTIONAL_DIRECTORY.exec(line)?.[1];
  return folder === undefined ? "" : `${placeholderTest(folder)} || `;
}
