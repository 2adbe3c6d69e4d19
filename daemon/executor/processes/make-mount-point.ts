import { PLACEHOLDER_BITS, PLACEHOLDER_TIME } from "../../../model/command-line/placeholder.ts";

/**
 * A shell function: `make_mount_point PATH` is `mkdir -p` that marks each new folder as a placeholder, and each that only its
 * date has marked. Below a folder for all users, the new ones are for all too: one may be the name of another user's own. The
 * folders stay, because rmdir would detach the mounts of other jobs (mount_namespaces(7)).
 */
export const MAKE_MOUNT_POINT = `make_mount_point() (
  [ -n "$1" ] || exit 0
  make_mount_point "\${1%/*}" || exit
  # Root may run this where others can swap a name for a link, so no chmod takes a path.
  if [ -d "$1" ]; then
    if cd "$1" 2>/dev/null && [ "$(stat -c %Y .)" = ${PLACEHOLDER_TIME} ]; then chmod u+s,g-s,+t . 2>/dev/null; fi
    exit 0
  fi
  if [ -n "$(find "\${1%/*}/" -maxdepth 0 -perm -002)" ]; then rights=777; else rights=755; fi
  fault=$(mkdir -m 0${PLACEHOLDER_BITS}$rights "$1" 2>&1) && exit
  [ -d "$1" ] || { echo "$fault" >&2; exit 1; }
  # Another command has come first, or the file system has no modes.
  touch -chd @${PLACEHOLDER_TIME} "$1" 2>/dev/null || :
)
`;
