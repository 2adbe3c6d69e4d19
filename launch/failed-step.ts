/* Names the step at which `set -e` ends a job's command, which may have printed nothing. */
import {
  callOf,
  childrenOf,
  commandsOf,
  nodesOf,
  withEdits,
  type Edit,
  type SyntaxNode,
} from "../model/command-line/shell-syntax.ts";
import { describeFailedStep } from "../runtime/failure-reason.ts";
import { quoteWord } from "./shell.ts";

/** The names of more could make the command too long for one argument. */
const STEPS_MAX = 200;
const NAME_LENGTH_MAX = 60;

const STEPS: ReadonlySet<SyntaxNode["type"]> = new Set([
  "Command",
  "Pipeline",
  "AndOr",
  "Subshell",
  "TestCommand",
  "ArithmeticCommand",
] as const);

/** bash would catch SIGTERM for a trap on EXIT, and so count as a program that saves. dash has no trap on ERR. */
const SET_TRAP =
  "_gpumesh_on=EXIT; ! command -v shopt >/dev/null || { set -E; _gpumesh_on=ERR; }; trap _gpumesh_failed $_gpumesh_on; ";

/**
 * Each step notes its number in the word of a `case`, which leaves `$?`, `$_` and `set -e` as they are.
 *
 * @param edits other edits of the script, which stay inside their steps
 */
export function nameSteps(
  script: string,
  tree: SyntaxNode,
  edits: readonly Edit[],
): { definitions: string; edits: readonly Edit[] } {
  const nodes = nodesOf(tree);
  const steps = listSteps(tree);
  if (steps.length > STEPS_MAX) return { definitions: "", edits };
  const last = childrenOf(tree).flatMap(childrenOf).at(-1);
  const functions = new Set([
    "wait",
    ...nodes.flatMap((one) => (one.type === "Function" ? one.name.value : [])),
  ]);
  const names = steps.flatMap((step, nth) => {
    const programs = commandsOf(step).map((one) => callOf(one)[0] ?? "");
    // The command would end at these anyway.
    if (programs.includes("exit") || (step === last && !programs.some((one) => functions.has(one))))
      return [];
    const line = script.slice(0, step.pos).split("\n").length;
    return `${nth + 1}) set -- ${quoteWord(nameOf(script, step))} ${line} ;;`;
  });
  const trapsErrors = nodes.map(callOf).some((words) => words[0] === "trap" && words.includes("ERR"));
  if (names.length === 0 || trapsErrors) return { definitions: "", edits };
  const print = `printf '${describeFailedStep("%s", "%s")}\\n' "$@" >&2`;
  const endsCommand = "case $?:${BASH_SUBSHELL:-0}:$- in [1-9]*:0:*e*) ;; *) return 0 ;; esac";
  return {
    definitions: `_gpumesh_failed() { ${endsCommand}; case \${_gpumesh_step-} in ${names.join(" ")} *) return 0 ;; esac; ${print} || :; }; ${SET_TRAP}`,
    edits: [
      ...steps.map(({ pos }, nth) => ({ pos, text: `case $((_gpumesh_step=${nth + 1})) in *) ` })),
      ...edits,
      ...steps.map(({ end }) => ({ pos: end, text: " ;; esac" })),
    ],
  };
}

/**
 * All that `|| true` could follow, also in loops and branches. These are steps too, because their redirections can fail.
 * A function counts as one step, at its call.
 */
function listSteps(node: SyntaxNode): readonly SyntaxNode[] {
  if (STEPS.has(node.type)) return [node];
  if (node.type === "Statement" && node.background) return [];
  if (["Word", "Redirect", "Function", "Coproc"].includes(node.type)) return [];
  const condition = "clause" in node ? node.clause : null;
  const inner = childrenOf(node).flatMap((child) => (child === condition ? [] : listSteps(child)));
  const isBlock = node.type === "Statement" && inner.length > 0 && !STEPS.has(node.command.type);
  return isBlock ? [node.command, ...inner] : inner;
}

/** Its beginning, without the values of variables: other users read a job's log and its reason. */
function nameOf(script: string, step: SyntaxNode): string {
  const isWord = ({ type }: SyntaxNode): boolean => type === "Word" || type === "Assignment";
  const values = nodesOf(step, (one) => !isWord(one))
    .filter((one) => isWord(one) && one.end <= step.end)
    .flatMap(({ pos, end }): Edit[] => {
      const at = script.slice(pos, end).search(/(?<=\S)=/);
      return at === -1 ? [] : [{ pos: pos + at + 1, end, text: "..." }];
    });
  const text = withEdits(script.slice(0, step.end), values).slice(step.pos);
  const [first = ""] = text.replaceAll(/\s*\\\n\s*/g, " ").split("\n");
  return first.length > NAME_LENGTH_MAX ? `${first.slice(0, NAME_LENGTH_MAX).toWellFormed()}...` : first;
}
