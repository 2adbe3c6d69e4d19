import { OPTIONAL_DIRECTORY } from "../job/describe-command.ts";

/** A file in each folder that a node has created only to mount on it, or below it. Such a folder is nobody's project. */
export const PLACEHOLDER_FILE_NAME = ".gpumesh-mount-point";

/** The Unix time with which format 8 marked those folders instead. */
export const PLACEHOLDER_TIME = 2;

/**
 * A shell condition.
 *
 * @param folder a shell word for an absolute path, or `.`
 */
export function placeholderTest(folder: string): string {
  const isDated = `[ "$(stat -c %Y ${folder} 2>/dev/null)" = ${PLACEHOLDER_TIME} ]`;
  return `{ [ -e ${folder}/${PLACEHOLDER_FILE_NAME} ] || ${isDated}; }`;
}

/** Shell text in front of a line that enters the submitter's folder if the node has it. */
export function placeholderGuard(line: string): string {
  const folder = OPTIONAL_DIRECTORY.exec(line)?.[1];
  return folder === undefined ? "" : `${placeholderTest(folder)} || `;
}
