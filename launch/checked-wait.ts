/* The `wait` of a job's command. The shell's own returns 0, or the exit code of only the last child that it is given. */
import {
  callOf,
  nodesOf,
  parseShell,
  type Edit,
  type SyntaxNode,
} from "../model/command-line/shell-syntax.ts";

/**
 * No shell lists its ended children, so `_gpumesh_child` notes each. `_gpumesh_child_PID` is `new`, `stopped` after a request
 * to end, `signalled` if it may have got any other signal, or empty once the command has waited for it. `_gpumesh_exit_PID`
 * then keeps its exit code, which the shell may forget. `_gpumesh_own` drops the list that a subshell has inherited.
 * `_gpumesh_find` turns `%1` into a process id, and fails for a word that is none. `_gpumesh_jobs` keeps those ids, because bash
 * may forget a job as soon as it has ended.
 */
const CHILDREN = `_gpumesh_own() {
  { IFS=' ' read -r _gpumesh_self _gpumesh_rest </proc/self/stat; } 2>/dev/null || _gpumesh_self=$$;
  [ "$_gpumesh_self" = "\${_gpumesh_parent-}" ] || _gpumesh_parent=$_gpumesh_self _gpumesh_children= _gpumesh_told=;
};
_gpumesh_child() {
  _gpumesh_own; _gpumesh_children="$_gpumesh_children $!"; eval "_gpumesh_child_$!=new _gpumesh_exit_$!=";
};
_gpumesh_find() {
  _gpumesh_pid=$1;
  case $1 in %*)
    _gpumesh_pid=$(jobs -p "$1" 2>/dev/null) || :;
    _gpumesh_jobs="\${_gpumesh_pid:+<$1>$_gpumesh_pid }\${_gpumesh_jobs-}";
    _gpumesh_pid=\${_gpumesh_jobs#*"<$1>"}; _gpumesh_pid=\${_gpumesh_pid%% *} ;;
  esac;
  case $_gpumesh_pid in '' | *[!0-9]*) return 1 ;; esac;
  eval "_gpumesh_state=\\\${_gpumesh_child_$_gpumesh_pid-} _gpumesh_status=\\\${_gpumesh_exit_$_gpumesh_pid-}";
};`;

/**
 * A signal counts only for a child that still runs. `_gpumesh_any` notes one that may reach any of them, such as one for a
 * process group, and keeps `$?`.
 */
const KILL = `_gpumesh_mark() {
  case $_gpumesh_state in new | signalled)
    ! command kill -0 "$_gpumesh_pid" 2>/dev/null || eval "_gpumesh_child_$_gpumesh_pid=$1" ;;
  esac;
};
_gpumesh_any() {
  _gpumesh_before=$?; _gpumesh_own; eval "set -- $_gpumesh_children";
  for _gpumesh_one; do _gpumesh_find "$_gpumesh_one"; _gpumesh_mark signalled; done;
  return "$_gpumesh_before";
};
_gpumesh_kill() {
  case \${1-} in -s | -n) shift ;; -[!-]*) ;; *) set -- TERM "$@" ;; esac;
  case \${1-0} in 0 | -0 | -[lL]) return 0 ;;
    2 | -2 | 9 | -9 | 15 | -15 | *INT | *KILL | *TERM) _gpumesh_as=stopped ;;
    *) _gpumesh_as=signalled ;;
  esac;
  shift;
  for _gpumesh_target; do
    if _gpumesh_find "$_gpumesh_target" && [ -n "$_gpumesh_state$_gpumesh_status" ]; then _gpumesh_mark "$_gpumesh_as";
    elif [ "$_gpumesh_target" != -- ]; then _gpumesh_any || :; fi;
  done;
};
kill() { _gpumesh_kill "$@"; command kill "$@"; };`;

/**
 * Without `set -e` it returns what the shell's own would. A trapped signal ends it: `_gpumesh_signal` then empties
 * `_gpumesh_waits`. `wait -n` does not say which child has failed, so `_gpumesh_told` has only the exit codes.
 *
 * @param passes a pattern for the `KIND:STATE:CODE` that are no failures. The kind is `all` for a `wait` without arguments.
 * @param isForgotten a condition for a child whose exit code the shell no longer has
 */
const defineWait = (passes: string, isForgotten: string): string => `wait() {
  _gpumesh_own; _gpumesh_kind=named _gpumesh_first=0;
  case \${1-} in -*)
    command wait "$@" && return || set -- $?; _gpumesh_told="$_gpumesh_told<$1>"; return "$1" ;;
  esac;
  [ $# != 0 ] || { _gpumesh_kind=all; eval "set -- $_gpumesh_children"; };
  for _gpumesh_word; do
    _gpumesh_find "$_gpumesh_word" || _gpumesh_pid=none _gpumesh_state= _gpumesh_status=;
    [ "$_gpumesh_kind:$_gpumesh_state" != all: ] || continue;
    if [ -z "$_gpumesh_status" ]; then
      [ -z "$_gpumesh_state" ] || _gpumesh_word=$_gpumesh_pid;
      _gpumesh_waits=1;
      command wait "$_gpumesh_word" && _gpumesh_status=0 || _gpumesh_status=$?;
      [ -n "$_gpumesh_waits" ] || return "$_gpumesh_status";
      _gpumesh_waits=;
      [ "$_gpumesh_status" -le 128 ] || ! command kill -0 "$_gpumesh_pid" 2>/dev/null || return "$_gpumesh_status";
      [ -z "$_gpumesh_state" ] || eval "_gpumesh_child_$_gpumesh_pid= _gpumesh_exit_$_gpumesh_pid=$_gpumesh_status";
    fi;
    case $- in *e*) ;; *) [ "$_gpumesh_kind" = all ] || _gpumesh_first=$_gpumesh_status; continue ;; esac;
    case $_gpumesh_kind:$_gpumesh_told in all:*"<$_gpumesh_status>"*)
      _gpumesh_told=\${_gpumesh_told%%"<$_gpumesh_status>"*}\${_gpumesh_told#*"<$_gpumesh_status>"}; continue ;;
    esac;
    case $_gpumesh_kind:$_gpumesh_state:$_gpumesh_status in *:0) ;;
      ${passes}) echo "gpumesh: process $_gpumesh_pid was stopped, which is no failure; to make it one, write: wait PID || exit" >&2 ;;
      *) [ "$_gpumesh_first" != 0 ] || ${isForgotten} || _gpumesh_first=$_gpumesh_status ;;
    esac;
  done;
  [ "$_gpumesh_kind" = named ] || { _gpumesh_children= _gpumesh_told=; command wait || return; };
  return "$_gpumesh_first";
};`;

/** Other shells than bash forget a child that `jobs` has listed as ended. */
const FORGOTTEN = '[ "$_gpumesh_kind:$_gpumesh_status:${BASH_VERSION-}" = all:127: ]';
const SENDS_SIGNALS = /(?:^|\/)p?kill(?:all)?$/;
const BEFORE_SIGNAL = "_gpumesh_any && :; ";

/**
 * Makes `wait` wait for all its children, and then fail with the exit code of the first that has failed without a signal
 * from the command. The definitions take one line.
 *
 * @param nodes all of the script
 */
export function checkWait(nodes: readonly SyntaxNode[]): { definitions: string; edits: readonly Edit[] } {
  const calls = nodes.flatMap((node) => [node, ...nodesOfTrap(node)]).map(callOf);
  if (!calls.some(([program]) => program === "wait")) return { definitions: "", edits: [] };
  const sends = findSenders(nodes);
  const passes = [
    nodes.some(readsCodeOfChild) ? "all:stopped:*" : "*:stopped:*",
    "all:signalled:*",
    // A watchdog may stop children that start after it.
    ...(nodes.some((node) => isBackground(node) && nodesOf(node).some(sends))
      ? ["all:*:143", "all:*:137"]
      : []),
  ];
  const listsJobs = calls.some(([program, option]) => program === "jobs" && option !== "-p");
  const wait = defineWait(passes.join(" | "), listsJobs ? FORGOTTEN : "false");
  return {
    definitions: `${CHILDREN} ${KILL} ${wait} `.replaceAll(/\n */g, " "),
    edits: [
      ...nodes.filter(isBackground).map(({ end }) => ({ pos: end, text: " _gpumesh_child;" })),
      ...noteSignals(nodes),
      ...nodes.flatMap((node) =>
        node.type === "Command" && noteSignals(nodesOfTrap(node)).length > 0
          ? node.args.slice(0, 1).map(({ pos }) => ({ pos, text: `'${BEFORE_SIGNAL}'` }))
          : [],
      ),
    ],
  };
}

/** Tells whether a command sends a signal, by itself or in a function of the script. */
function findSenders(nodes: readonly SyntaxNode[]): (node: SyntaxNode) => boolean {
  const functions = new Set<string>();
  const sends = (node: SyntaxNode): boolean =>
    functions.has(callOf(node)[0] ?? "") ||
    callOf(node).some((word, nth, words) => SENDS_SIGNALS.test(word) && words[nth + 1] !== "-0");
  for (const node of nodes)
    if (node.type === "Function" && nodesOf(node).some(sends)) functions.add(node.name.value);
  return sends;
}

/**
 * Calls `_gpumesh_any` right before each command that sends a signal past `KILL`: by a program, as `pkill` and `xargs kill`
 * do, or in a subshell. In a list the command's operator is repeated, so both run or neither. What runs in the background
 * gets no note, because it signals at an unknown time. Nor does what reads `PIPESTATUS`, which any call erases.
 */
function noteSignals(nodes: readonly SyntaxNode[]): readonly Edit[] {
  const sends = findSenders(nodes);
  const seen = new Set(["kill", ...nodes.flatMap((one) => (one.type === "Function" ? one.name.value : []))]);
  const needsNote = (node: SyntaxNode): boolean => {
    // `! pkill` and `time pkill` are pipes of one command.
    if (node.type === "Pipeline" && node.commands.length === 1) return node.commands.some(needsNote);
    if (node.type !== "Command" && !startsSubshell(node)) return false;
    const parts = nodesOf(node, (one) => !isBackground(one));
    const unseen = seen.has(callOf(node)[0] ?? "") ? parts.slice(1) : parts;
    return unseen.some(sends) && !parts.some(readsPipeStatus);
  };
  return nodes.flatMap((node) => {
    if (node.type !== "Statement" || node.background) return [];
    const { commands, operators } =
      node.command.type === "AndOr" ? node.command : { commands: [node.command], operators: [] };
    return commands.flatMap((one, nth) =>
      needsNote(one)
        ? { pos: one.pos, text: nth === 0 ? BEFORE_SIGNAL : `_gpumesh_any ${operators[nth - 1]} ` }
        : [],
    );
  });
}

function readsPipeStatus(node: SyntaxNode): boolean {
  return node.type === "Word" && node.text.includes("PIPESTATUS");
}

function nodesOfTrap(node: SyntaxNode): readonly SyntaxNode[] {
  const [program, action = ""] = callOf(node);
  return program === "trap" ? nodesOf(parseShell(action)) : [];
}

function isBackground(node: SyntaxNode): boolean {
  return node.type === "Statement" && node.background === true;
}

function startsSubshell(node: SyntaxNode): boolean {
  if (node.type === "Pipeline") return node.commands.length > 1 || node.commands.some(startsSubshell);
  return node.type === "Subshell";
}

/** A command that asks how a child has ended, as in `wait $pid || echo stopped`, must get the truth. */
function readsCodeOfChild(node: SyntaxNode): boolean {
  const namesChild = (part: SyntaxNode): boolean =>
    nodesOf(part).some((one) => callOf(one)[0] === "wait" && callOf(one).length > 1);
  if (node.type === "AndOr") return node.commands.slice(0, -1).some(namesChild);
  if (node.type === "SimpleExpansion") return node.text === "$?";
  if (node.type === "ParameterExpansion") return node.parameter === "?";
  return (node.type === "If" || node.type === "While") && namesChild(node.clause);
}
