import { callOf, nodesOf, parseShell, type SyntaxNode } from "./shell-syntax.ts";
import { withoutWrappers } from "./wrappers.ts";

/** "Shell Variables" in bash(1): those that bash sets by itself, and that commands read. */
const VARIABLE =
  /^(?:S?RANDOM|(?:EPOCH)?SECONDS|EPOCHREALTIME|HOSTNAME|E?UID|OSTYPE|PIPESTATUS|FUNCNAME|BASH(?:PID|_VERSION|_SOURCE)?)$/;

/** The builtins, and the options of builtins, that dash(1) lacks. Each is for the words of a call, joined by spaces. */
const CALLS = [
  /^(?:source|declare|typeset|let|shopt|pushd|popd|mapfile|readarray|disown|builtin|compgen)(?: |$)/,
  /^(?:\[|test) (?:(?:! )?-v |.* == )/s,
  /^echo (?:-n )?-n?[eE]n?(?: |$)/,
  /^printf (?:-v |\S*%q)/,
  /^read(?: -r)?(?:$| -r?[adnNstu])/,
  /^(?:wait -n|exec -a|export -[fn]|local -[aAinr])/,
];
/** A Python program may read braces itself, as WebDataset and Hydra do. */
const PYTHON = /(?:^|\/)(?:python[\d.]*|torchrun|accelerate|deepspeed|uv)$|\.py$/;
/** Any program may start these, if a script or module follows. Otherwise they may be packages. */
const INTERPRETER = /(?:^|\/)(?:python[\d.]*|torchrun)$/;
const TRAP_CONDITION = /^(?:ERR|DEBUG|RETURN|SIG\w+)$/;

/** Whether a POSIX shell such as dash would refuse the text, or read it in another way than bash. */
export function hasBashSyntax(text: string): boolean {
  const nodes = nodesOf(parseShell(text));
  const words = nodes.flatMap((node) =>
    node.type === "Command" && mayTakeText(callOf(node)) ? node.args : [],
  );
  const parts = words.flatMap((word) =>
    nodesOf(word, ({ type }) => type === "Word" || type === "Assignment"),
  );
  const maybeText = new Set(parts.filter(({ type }) => type === "BraceExpansion"));
  return nodes.some((node) => isOnlyInBash(node) && !maybeText.has(node));
}

/**
 * Whether bash would spoil what a POSIX shell gets right: it keeps variables for itself, `time` is its keyword, and an alias
 * would not reach the lines of its group. At a syntax error bash would print the line, with the values of its variables.
 *
 * @param variables the names of those that the text gets from outside
 */
export function needsPosixShell(text: string, variables: readonly string[]): boolean {
  const tree = parseShell(text);
  const nodes = nodesOf(tree);
  const assigned = nodes.flatMap((node) => (node.type === "Assignment" ? node.name : []));
  return (
    Boolean(tree.errors?.length) ||
    nodes.some((node) => node.type === "Time" || callOf(node)[0] === "alias") ||
    [...assigned, ...variables].some((name) => VARIABLE.test(name))
  );
}

/** Of several values, `export` would keep only the last. */
function mayTakeText([program = "", ...args]: readonly string[]): boolean {
  if (program === "export") return args.every((word) => /^\w+(?:=|$)/.test(word));
  const [started = ""] = withoutWrappers([program, ...args]);
  const wraps = /^(?:mpirun|\$.*)$/.test(started) || args[0] === "run";
  if ([program, started, ...(wraps ? args : [])].some((word) => PYTHON.test(word))) return true;
  const at = args.findIndex((word) => INTERPRETER.test(word));
  return at !== -1 && args.slice(at + 1).some((word) => word === "-m" || word.endsWith(".py"));
}

function isOnlyInBash(node: SyntaxNode): boolean {
  switch (node.type) {
    case "TestCommand":
    case "ArithmeticCommand":
    case "ArithmeticFor":
    case "Select":
    case "Coproc":
    case "BraceExpansion":
    case "ProcessSubstitution":
    case "AnsiCQuoted":
    case "ArrayValue":
    case "HereString":
    case "FileDescriptorVariable":
      return true;
    case "Command": {
      const words = callOf(node);
      if (words[0] === "trap") return words.slice(2).some((word) => TRAP_CONDITION.test(word));
      const call = words.join(" ");
      return CALLS.some((pattern) => pattern.test(call));
    }
    case "Pipeline": {
      // With options, as in `time -v`, the user means the program of that name.
      const [program = ""] = node.commands.slice(0, 1).flatMap(callOf);
      const isTimed = node.prefixes.some(({ type }) => type === "Time") && !program.startsWith("-");
      return isTimed || node.operators.includes("|&");
    }
    case "Function":
      // The word `function` stands before the name.
      return node.pos < node.name.pos;
    case "CaseItem":
      return node.terminator?.includes("&") === true;
    case "Redirect":
      return node.operator === ">&"
        ? !/^(?:\d+|-|\$.*)$/.test(node.target?.value ?? "-")
        : node.operator.startsWith("&>");
    case "Assignment":
      return node.append === true || node.index !== undefined;
    case "SimpleExpansion":
      return VARIABLE.test(node.text.slice(1));
    case "ParameterExpansion":
      return (
        VARIABLE.test(node.parameter) ||
        node.prefix === "!" ||
        node.index !== undefined ||
        /^(?:Replace|Slice|CaseModification|Transform)$/.test(node.operation?.type ?? "")
      );
    case "ArithmeticWord":
      return VARIABLE.test(node.value);
    case "ArithmeticUnary":
    case "ArithmeticBinary":
      return ["++", "--", "**", ","].includes(node.operator);
    default:
      return false;
  }
}
