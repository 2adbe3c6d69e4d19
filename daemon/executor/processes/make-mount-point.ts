import {
  PLACEHOLDER_FILE_NAME,
  PLACEHOLDER_TIME,
} from "../../../scheduler/model/command-line/placeholder.ts";

const EXPLANATION =
  "gpumesh created this folder for the environment or data set of a job. No job takes it for a project until you delete this file.";

/**
 * A shell function: `make_mount_point PATH` is `mkdir -p` that marks each new folder as a placeholder, and each that only its
 * date has marked. The folders stay, because rmdir would detach the mounts of other jobs (mount_namespaces(7)).
 */
export const MAKE_MOUNT_POINT = `make_mount_point() (
  [ -n "$1" ] || exit 0
  make_mount_point "\${1%/*}" || exit
  if [ -d "$1" ]; then
    [ "$(stat -c %Y "$1")" = ${PLACEHOLDER_TIME} ] && [ -w "$1" ] || exit 0
  elif ! fault=$(mkdir "$1" 2>&1); then
    [ -d "$1" ] || { echo "$fault" >&2; exit 1; }
    exit 0
  fi
  set -C
  echo "${EXPLANATION}" 2>/dev/null >"$1/${PLACEHOLDER_FILE_NAME}" || [ -e "$1/${PLACEHOLDER_FILE_NAME}" ]
)
`;
