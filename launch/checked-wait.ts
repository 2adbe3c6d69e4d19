/* The `wait` of a job's command. The shell's own returns 0, or the exit code of only the last child that it is given. */
import {
  callOf,
  nodesOf,
  parseShell,
  type Edit,
  type SyntaxNode,
} from "../model/command-line/shell-syntax.ts";

/**
 * No shell lists its ended children, so `_gpumesh_child` notes each. `_gpumesh_child_PID` is `new`, `signalled`, or empty
 * once the command has waited for it. `_gpumesh_own` drops the list that a subshell has inherited. `_gpumesh_find` turns
 * `%1` into a process id, and fails for a word that is none.
 */
const CHILDREN = `_gpumesh_own() {
  { IFS=' ' read -r _gpumesh_self _gpumesh_rest </proc/self/stat; } 2>/dev/null || _gpumesh_self=$$;
  [ "$_gpumesh_self" = "\${_gpumesh_parent-}" ] || _gpumesh_parent=$_gpumesh_self _gpumesh_children=;
};
_gpumesh_child() { _gpumesh_own; _gpumesh_children="$_gpumesh_children $!"; eval "_gpumesh_child_$!=new"; };
_gpumesh_find() {
  _gpumesh_pid=$1;
  case $1 in %*) _gpumesh_pid=$(jobs -p "$1" 2>/dev/null) || return ;; esac;
  case $_gpumesh_pid in '' | *[!0-9]*) return 1 ;; esac;
  eval "_gpumesh_state=\\\${_gpumesh_child_$_gpumesh_pid-}";
};`;

/** Only a request to end counts, and only for a child that still runs. */
const KILL = `kill() {
  _gpumesh_asks=$*;
  case \${1-} in -s | -n) _gpumesh_asks=-\${2-} ;; --) _gpumesh_asks= ;; -*) _gpumesh_asks=$1 ;; esac;
  case $_gpumesh_asks in -2 | -9 | -15 | -*INT | -*KILL | -*TERM | [!-]* | '')
    for _gpumesh_word; do
      if _gpumesh_find "$_gpumesh_word" && [ "$_gpumesh_state" = new ] && command kill -0 "$_gpumesh_pid" 2>/dev/null;
      then eval "_gpumesh_child_$_gpumesh_pid=signalled"; fi;
    done ;;
  esac;
  command kill "$@";
};`;

/**
 * Without `set -e`, which a trapped signal ends too, it is the shell's own. So is `wait -n`.
 *
 * @param passes a pattern for the `KIND:STATE:CODE` that are no failures. The kind is `all` for a `wait` without arguments.
 */
const defineWait = (passes: string): string => `wait() {
  _gpumesh_own; _gpumesh_kind=named _gpumesh_first=0;
  case \${1-} in -*) command wait "$@" && return || return ;; esac;
  [ $# != 0 ] || { _gpumesh_kind=all; eval "set -- $_gpumesh_children"; };
  for _gpumesh_word; do
    _gpumesh_find "$_gpumesh_word" || _gpumesh_pid=0 _gpumesh_state=;
    eval "_gpumesh_child_$_gpumesh_pid=";
    case $_gpumesh_kind:$_gpumesh_state:$- in all:?*:*e* | named:*:*e*) ;; *) continue ;; esac;
    command wait "$_gpumesh_word" && _gpumesh_status=0 || _gpumesh_status=$?;
    case $- in *e*) ;; *) return "$_gpumesh_status" ;; esac;
    case $_gpumesh_kind:$_gpumesh_state:$_gpumesh_status in *:0) ;;
      ${passes}) echo "gpumesh: process $_gpumesh_pid was stopped, which is no failure; to make it one, write: wait PID || exit" >&2 ;;
      *) [ "$_gpumesh_first" != 0 ] || _gpumesh_first=$_gpumesh_status ;;
    esac;
  done;
  case $_gpumesh_kind:$- in
    all:*) _gpumesh_children=; command wait || return ;;
    *:*e*) ;;
    *) command wait "$@" || return ;;
  esac;
  return "$_gpumesh_first";
};`;

/** These send signals that `KILL` does not see, also as `xargs kill` or in a subshell. */
const SIGNALS = /(?:^|\/)p?kill(?:all)?$/;

/**
 * Makes `wait` wait for all its children, and then fail with the exit code of the first that has failed without a signal
 * from the command. The definitions take one line.
 *
 * @param nodes all of the script
 */
export function checkWait(nodes: readonly SyntaxNode[]): { definitions: string; edits: readonly Edit[] } {
  const calls = nodes.map(callOf).flatMap((call) => {
    const [program, action = ""] = call;
    return program === "trap" ? nodesOf(parseShell(action)).map(callOf) : [call];
  });
  if (!calls.some(([program]) => program === "wait")) return { definitions: "", edits: [] };
  const passes = [
    nodes.some(readsCodeOfChild) ? "all:signalled:*" : "*:signalled:*",
    ...(calls.flat().some((word) => SIGNALS.test(word)) ? ["all:*:143", "all:*:137"] : []),
  ];
  return {
    definitions: `${CHILDREN} ${KILL} ${defineWait(passes.join(" | "))} `.replaceAll(/\n */g, " "),
    edits: nodes.flatMap((node) =>
      node.type === "Statement" && node.background ? { pos: node.end, text: " _gpumesh_child;" } : [],
    ),
  };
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
