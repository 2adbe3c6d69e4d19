import { existsSync } from "node:fs";

/** bash and BusyBox can name a file above 9, and dash cannot. */
const CLOSE_FILES = `if [ -n "$BASH_VERSION" ] || (exec 99>&-) 2>/dev/null; then
  for file in /proc/self/fd/*; do [ "\${file##*/}" -le 3 ] || eval "exec \${file##*/}>&-"; done
fi
exec "$@"`;

/**
 * The command line that runs another one with no open file above 3. LevelDB opens its files without O_CLOEXEC, so a child
 * would inherit the raft log, open for writing. Only the child can close them all: other threads open new ones at any time.
 */
export function withoutInheritedFiles(argv: readonly string[]): readonly [string, ...string[]] {
  const words = ["-c", CLOSE_FILES, "sh", ...argv];
  // Without these options bash reads BASH_ENV, and .bashrc if stdin is a socket (bash(1), INVOCATION).
  return existsSync("/bin/bash") ? ["/bin/bash", "--norc", "-p", ...words] : ["/bin/sh", ...words];
}
