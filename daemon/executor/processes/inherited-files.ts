import { existsSync } from "node:fs";

const CLOSE_IN_BASH = `for file in /proc/self/fd/*; do [ "\${file##*/}" -le 3 ] || eval "exec \${file##*/}>&-"; done
exec "$@"`;

/** Node's own files have O_CLOEXEC. It ignores two signals, and only a caught signal gets its default back at exec. */
const CLOSE_IN_NODE = `for (const file of fs.readdirSync("/proc/self/fd").map(Number)) {
  const info = "/proc/self/fdinfo/" + file;
  if (file < 3 || !fs.existsSync(info)) continue;
  if (!(parseInt(/flags:\\s*(\\d+)/.exec(fs.readFileSync(info, "utf8"))[1], 8) & 0o2000000)) fs.closeSync(file);
}
for (const signal of ["SIGPIPE", "SIGXFSZ"]) process.on(signal, () => {});
process.execve("/bin/sh", ["sh", "-c", ...process.argv.slice(1)], process.env);`;

/** dash cannot name a file above 9. Node passes on only files 0 to 2, so file 3 takes the place of stdin meanwhile. */
const THROUGH_NODE = `node=$1 script=$2 rest='exec "$@"'; shift 2
if [ -e /proc/self/fd/3 ]; then exec <&3; rest="$rest 3<&0 </dev/null"; fi
exec "$node" --no-warnings -e "$script" -- "$rest" sh "$@"`;

/**
 * The command line that runs another one with no open file above 3. LevelDB opens its files without O_CLOEXEC, so a child
 * would inherit the raft log, open for writing. Only the child can close them all: other threads open new ones at any time.
 */
export function withoutInheritedFiles(
  argv: readonly string[],
  hasBash = existsSync("/bin/bash"),
): readonly [string, ...string[]] {
  // Without these options bash reads BASH_ENV, and .bashrc if stdin is a socket (bash(1), INVOCATION).
  if (hasBash) return ["/bin/bash", "--norc", "-p", "-c", CLOSE_IN_BASH, "sh", ...argv];
  return ["/bin/sh", "-c", THROUGH_NODE, "sh", process.execPath, CLOSE_IN_NODE, ...argv];
}
