import { ASSIGNMENT } from "../model/command-line/assignments.ts";
import { callOf, callsAny, nodesOf, parseShell, withEdits } from "../model/command-line/shell-syntax.ts";
import { prefersBash, runsInBash, type ShellChoice } from "../model/job/bash-lines.ts";

const PLAIN_SHELL = "_gpumesh_sh=/bin/sh";

/** With these, bash reads no start-up file, expands no braces, and has dash's `echo`. */
const LIKE_DASH = "--norc -p +B -O xpg_echo";

/** Chooses a shell with `pipefail`, which the dash of Debian 12 lacks. */
const PIPEFAIL_SHELL = `if (set -o pipefail) 2>/dev/null; then ${PLAIN_SHELL}; elif [ -x /bin/bash ]; then _gpumesh_sh='/bin/bash ${LIKE_DASH} -O inherit_errexit'; else echo 'gpumesh: cannot notice a failure in a pipe, because /bin/sh lacks pipefail: install bash, or add --set failFast=false and remove any set -o pipefail' >&2; exit 127; fi`;

/** Unlike dash, bash drops `set -e` inside `$(...)`. It has this option since version 4.4. */
export const CHECK_SUBSTITUTIONS = "shopt -s inherit_errexit 2>/dev/null; ";

/**
 * If a signal that bash does not trap ends a program, bash prints the program's line with the values of its variables.
 * A trap also keeps bash from replacing itself by the last program, which could then not call `setsid`.
 */
const TRAP_CRASHES =
  'for _gpumesh_n in ILL ABRT BUS FPE KILL SEGV; do trap "trap - $_gpumesh_n; kill -s $_gpumesh_n $$" $_gpumesh_n; done; ';

/** Quotes a word so that a POSIX shell reads it back unchanged, whatever characters it contains. */
export function quoteWord(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/**
 * A line for /bin/sh that has bash run the script, with the same arguments.
 *
 * @param otherwise sets `_gpumesh_sh` to another shell, for a node or an image without bash
 */
export function inBash(script: string, otherwise = PLAIN_SHELL): string {
  // With -p, bash reads no BASH_ENV, which would override the job's variables. A sourced script may need its functions.
  const bash = callsAny(script, ["source", "."]) ? "bash" : "'bash -p'";
  const choose = `if command -v bash >/dev/null; then _gpumesh_sh=${bash}; else ${otherwise}; fi`;
  return `${choose}; exec $_gpumesh_sh -c ${quoteWord(withLateExitTrap(script))} "\${_gpumesh_sh%% *}" "$@"`;
}

/** At SIGTERM, bash would run a trap for EXIT at once, while the program still saves. A trap for TERM waits for the program. */
function withLateExitTrap(script: string): string {
  const trapsExit = nodesOf(parseShell(script))
    .map(callOf)
    .some(
      ([program, , ...conditions]) =>
        program === "trap" && conditions.some((one) => /^(?:0|EXIT)$/i.test(one)),
    );
  return trapsExit ? `trap 'command wait; exit 143' TERM; ${script}` : script;
}

/** As `inBash`, for a script that may have been written for dash. */
function inBashLikeDash(line: string, script: string, otherwise: string): string {
  // bash ignores assignments to its own GROUPS. One from the environment is the job's.
  const start = `_gpumesh_start=${quoteWord(`${CHECK_SUBSTITUTIONS}shopt -s expand_aliases; ${TRAP_CRASHES}`)}"\${GROUPS+: }unset GROUPS; "`;
  const bash = `_gpumesh_sh='bash ${LIKE_DASH}' ${start}`;
  const choose = `if command -v bash >/dev/null; then ${bash}; else _gpumesh_start=; ${otherwise}; fi`;
  // After an error in arithmetic, bash goes on with the next line that is in no group, even under `set -e`.
  const whole = line.includes("$((") ? `{ ${script}\n}` : script;
  return `${choose}; exec $_gpumesh_sh -c "$_gpumesh_start"${quoteWord(withLateExitTrap(whole))} "$0" "$@"`;
}

/** Unlike dash, bash expands the `~` of any word that looks like an assignment, as Hydra's `dropout=~` does. */
function withPlainTildes(script: string): string {
  if (!/[=:]~/.test(script)) return script;
  const words = nodesOf(parseShell(script))
    .flatMap((node) =>
      node.type === "Command" ? node.args : node.type === "For" ? (node.wordlist ?? []) : [],
    )
    .filter(({ type, text }) => type === "Word" && ASSIGNMENT.test(text) && text.includes("~"));
  return withEdits(
    script,
    words.map(({ pos }) => ({ pos, text: "''" })),
  );
}

/**
 * A user's line for /bin/sh, which starts the shell that runs it.
 *
 * @param script what that shell gets in place of the line
 */
export function userLine(spec: ShellChoice, line: string, script = line, needsPipefail = false): string {
  const otherwise = needsPipefail ? PIPEFAIL_SHELL : PLAIN_SHELL;
  if (runsInBash(spec, line)) return inBash(script, otherwise);
  // For `pipefail`, a job for /bin/sh gets bash too, and so its reading of `~`.
  if (prefersBash(spec, line))
    return inBashLikeDash(line, needsPipefail ? script : withPlainTildes(script), otherwise);
  if (!needsPipefail) return script;
  return `${otherwise}; exec $_gpumesh_sh -c ${quoteWord(withLateExitTrap(script))} "$0" "$@"`;
}

/** @param words shell words, possibly none */
export function withArguments(line: string, words: string): string {
  return words === "" ? line : `${line} ${words}`;
}

/** A line for a terminal. Ctrl-C ends its shell only if it ends the running program, as in bash; dash would end at once. */
export function interruptibleLine(line: string): string {
  return `trap '[ $? != 130 ] || exit 130' INT\n${line}`;
}
