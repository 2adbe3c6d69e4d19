import {
  callOf,
  childrenOf,
  commandsOf,
  hasSteps,
  nodesOf,
  parseShell,
  withEdits,
  type AndOr,
  type Command,
  type Edit,
  type Pipeline,
  type PipelineNode,
  type Statement,
  type SyntaxNode,
} from "../model/command-line/shell-syntax.ts";
import { runsInBash, type ShellChoice } from "../model/job/bash-lines.ts";
import { OPTIONAL_DIRECTORY } from "../model/job/describe-command.ts";
import type { JobSpec } from "../model/job/job.ts";
import { checkWait } from "./checked-wait.ts";
import { nameSteps } from "./failed-step.ts";
import { CHECK_SUBSTITUTIONS, userLine } from "./shell.ts";

/** The failure of these calls is an answer. */
const CONDITION = /^(?:test|\[|command -v|which|type|grep)(?: |$)/;
const QUIET_GREP = /^grep(?: .*)? (?:-[a-zA-Z]*q|--quiet)/s;
const LEAVES = /^(?:break|continue|exit|return)(?: |$)/;
const RUNS_SHELL_TEXT = ["eval", ".", "source"];
/** The conditions of `trap` that are no signals. */
const NO_SIGNAL = /^(?:0|EXIT|ERR|DEBUG|RETURN)$/i;

const SIGPIPE_CODE = 141;
const CHECK = "; (exit $?)";
/** Only the first part of these runs before any other command. */
const SEQUENCES: ReadonlySet<SyntaxNode["type"]> = new Set([
  "Script",
  "CompoundList",
  "AndOr",
  "If",
  "Case",
  "Function",
] as const);
const LOOPS: ReadonlySet<SyntaxNode["type"]> = new Set(["For", "ArithmeticFor", "Select", "While"] as const);

/**
 * The shell ignores `set -e` in all that stands before `&&` or `||`, also in the functions that are called there. So a
 * failed step there leaves its subshell, its function or its block by itself. A block is a loop that runs once: unlike
 * a subshell, it keeps the variables, the folder and the traps.
 */
interface Scope {
  /** Absent where `set -e` works, and in a block. */
  readonly leave?: "exit" | "return";
  /** The loops around the step, innermost first. */
  readonly loops: readonly ("block" | "user's")[];
}

const PLAIN: Scope = { loops: [] };
const SUBSHELL: Scope = { leave: "exit", loops: [] };
const FUNCTION: Scope = { leave: "return", loops: [] };

/**
 * The functions that the edits call. `pipefail` holds only for one pipeline at a time, so conditions keep their meaning.
 * It adds no process, so a stop meets the same processes as without it. `_gpumesh_piped CODE HARMLESS` restores the
 * options, and returns the code unless it is the harmless one. `_gpumesh_stops` tells whether a failure ends its scope,
 * and keeps its code for `_gpumesh_result`.
 */
const FUNCTIONS = {
  _gpumesh_pipe:
    "set -- $?; _gpumesh_e=; case $- in *e*) _gpumesh_e=1; set +e -o pipefail ;; esac; return $1",
  _gpumesh_piped: '[ -z "$_gpumesh_e" ] || set -e +o pipefail; [ "${1-}" = "${2-}" ] || return $1',
  _gpumesh_signal: "set -- $?; _gpumesh_e= _gpumesh_waits=; set +e; return $1",
  _gpumesh_stops: "set -- $?; case $- in *e*) _gpumesh_code=$1 ;; *) return $1 ;; esac",
  _gpumesh_result: 'set -- "${_gpumesh_code:-$?}"; _gpumesh_code=; return $1',
};

type Choices = ShellChoice & Pick<JobSpec, "failFast">;

/** The job's command as the shell gets it. A single command gets no checks. */
export function checkedLine(spec: Choices, line: string): string {
  const [entersFolder = ""] = OPTIONAL_DIRECTORY.exec(line) ?? [];
  const own = withPosixRedirects(line.slice(entersFolder.length));
  return entersFolder + (spec.failFast && hasSteps(own) ? failFast(own, spec) : userLine(spec, own));
}

/** dash reads `train &> log` as `train &` and `> log`, which succeeds at once. */
function withPosixRedirects(script: string): string {
  const tree = script.includes("&>") ? parseShell(script) : null;
  if (tree === null || tree.errors?.length) return script;
  const edits = nodesOf(tree).flatMap((node): Edit[] =>
    node.type === "Redirect" && node.operator.startsWith("&>")
      ? [
          { pos: node.pos, end: node.pos + 1, text: " " },
          { pos: node.end, text: " 2>&1" },
        ]
      : [],
  );
  return withEdits(script, edits);
}

/**
 * Makes a shell script end at its first failed step, with that step's exit code. Its lines keep their numbers. Pipes count
 * only with the job's `failFast`.
 */
export function failFast(script: string, spec: Choices): string {
  const tree = parseShell(script);
  // The shell reports the error.
  if (tree.errors?.length) return userLine(spec, `set -e; ${script}`);
  const nodes = nodesOf(tree);
  const edits = new StepChecks(
    nodes,
    tree.commands.at(-1)?.command,
    spec.failFast === true && !nodes.some(handlesPipes),
  ).ofScript(tree);
  const calls = (name: string): boolean => edits.some(({ text }) => text.includes(name));
  const functions = Object.entries(FUNCTIONS).map(([name, body]) =>
    calls(name) ? `${name}() { ${body}; }; ` : "",
  );
  const named = spec.commandShell ? nameSteps(script, tree, edits) : { definitions: "", edits };
  const wait = checkWait(spec.commandShell ? nodes : []);
  const options = spec.failFast && runsInBash(spec, script) ? CHECK_SUBSTITUTIONS : "";
  const start = options + functions.join("") + wait.definitions + named.definitions;
  const checked = `${start}set -e; ${withEdits(script, [...wait.edits, ...named.edits])}`;
  return userLine(spec, script, checked, calls("_gpumesh_pipe") || nodes.some(setsPipefail));
}

/** Finds the edits for all that `set -e` alone gets wrong (POSIX, "set"). */
class StepChecks {
  /** The programs that the shell runs itself. */
  readonly #shellText: ReadonlySet<string>;
  /** The script ends with its exit code anyway, and the shell may replace itself by its last program. */
  readonly #last: SyntaxNode | undefined;
  readonly #checksPipes: boolean;
  readonly #trapsSignal: boolean;
  /** The position of the last `exit` or `return` that may pass a failure on; -1 for none. */
  readonly #lastExitAt: number;
  /** The programs that are called where the shell ignores `set -e`. */
  readonly #calledUnchecked = new Set<string>();

  constructor(nodes: readonly SyntaxNode[], last: SyntaxNode | undefined, checksPipes: boolean) {
    const functions = nodes.flatMap((node) => (node.type === "Function" ? node.name.value : []));
    this.#shellText = new Set([...RUNS_SHELL_TEXT, ...functions]);
    this.#last = last;
    this.#checksPipes = checksPipes;
    this.#trapsSignal = nodes.some(isSignalTrap);
    this.#lastExitAt =
      nodes.findLast((node) => /^(?:exit|return)(?! 0$)(?: |$)/.test(callOf(node).join(" ")))?.pos ?? -1;
  }

  /** The edits of a function depend on its calls, and those may stand anywhere. */
  ofScript(tree: SyntaxNode): readonly Edit[] {
    for (;;) {
      const { size } = this.#calledUnchecked;
      const edits = this.#of(tree, PLAIN);
      if (this.#calledUnchecked.size === size) return edits;
    }
  }

  #of(node: SyntaxNode, scope: Scope): readonly Edit[] {
    switch (node.type) {
      case "Word":
        return [];
      case "Script":
      case "CompoundList":
        return node.commands.flatMap((one, nth) => this.#ofStatement(one, node.commands[nth + 1], scope));
      case "AndOr":
        return this.#ofList(node, scope);
      case "Function":
        return this.#of(node.body, this.#calledUnchecked.has(node.name.value) ? FUNCTION : PLAIN);
      case "Command":
      case "Pipeline":
      case "Subshell":
      case "TestCommand":
      case "ArithmeticCommand": {
        const escape = escapeFrom(scope);
        if (escape === "" || isNegated(node)) return this.#ofStep(node, scope);
        return around(node, "{ ", this.#ofMember(node, scope), `${escape}; }`);
      }
      default: {
        const condition = "clause" in node ? node.clause : null;
        const inner: Scope = LOOPS.has(node.type) ? { ...scope, loops: ["user's", ...scope.loops] } : scope;
        return childrenOf(node).flatMap((child) => (child === condition ? [] : this.#of(child, inner)));
      }
    }
  }

  #ofStatement(
    { command, background }: Statement,
    next: Statement | undefined,
    scope: Scope,
  ): readonly Edit[] {
    // Its `$!` must stay the program that a trap sends signals to.
    if (background) return [];
    if (next === undefined || !this.#isHandled(command, next)) return this.#of(command, scope);
    const members = command.type === "AndOr" ? command.commands : [command];
    return [...this.#ofMembers(members, scope), { pos: command.end, text: " && :" }];
  }

  /** Whether the next statement reads the step's exit code, and may act on a failure. Otherwise the job would succeed. */
  #isHandled(step: Statement["command"], next: Statement): boolean {
    if (!readsExitCode(next) || nodesOf(next).some(handlesPipes)) return false;
    return this.#lastExitAt >= next.pos || (step.type !== "AndOr" && isCondition(step));
  }

  #ofMembers(members: readonly PipelineNode[], scope: Scope): readonly Edit[] {
    return members.flatMap((one) => (isCondition(one) ? [] : this.#ofMember(one, scope)));
  }

  /** For what stands before `&&` or `||`. It ends at its first failed step, and the list decides what follows. */
  #ofMember(node: PipelineNode, scope: Scope): readonly Edit[] {
    if (node.type === "Function" || node.type === "TestCommand" || node.type === "ArithmeticCommand")
      return [];
    if (node.type === "Pipeline") return this.#ofPipeline(node, (one) => this.#ofMember(one, PLAIN));
    if (node.type === "Subshell") return this.#of(node.body, SUBSHELL);
    if (node.type === "Command") {
      if (!this.#isProgram(node)) this.#calledUnchecked.add(callOf(node)[0] ?? "");
      return this.#ofCommand(node, scope);
    }
    const inner = this.#of(node, { loops: ["block", ...scope.loops] });
    return around(node, "{ for _gpumesh_once in 1; do ", inner, "; done; _gpumesh_result; }");
  }

  /** For what stands before `|| true`. As in any shell, a loop there does all its rounds. */
  #ofForgiven(node: PipelineNode, scope: Scope): readonly Edit[] {
    if (node.type === "Command") return this.#ofCommand(node, scope);
    return node.type === "Pipeline" && !isCondition(node) ? this.#ofPipeline(node, () => []) : [];
  }

  /** For a step whose failure `set -e` notices. */
  #ofStep(node: PipelineNode, scope: Scope): readonly Edit[] {
    if (node.type === "Command") return this.#ofCommand(node, scope);
    if (node.type === "Pipeline") return this.#ofPipeline(node, (one) => this.#of(one, PLAIN));
    return node.type === "Subshell" ? this.#of(node.body, PLAIN) : [];
  }

  /**
   * A signal makes `wait` and `sleep` fail. A script that traps it must go on, because it may save next. bash would
   * decide to exit before it runs the trap, so the failure is repeated after that.
   */
  #ofCommand(command: Command, scope: Scope): readonly Edit[] {
    const { args, end } = command;
    if (isSignalTrap(command)) return [{ pos: args[0]?.pos ?? end, text: "'_gpumesh_signal; '" }];
    const inner = countBlocks(command, scope);
    return this.#trapsSignal && this.#isProgram(command)
      ? around(command, "{ ", inner, " || (exit $?); }")
      : inner;
  }

  #isProgram(node: SyntaxNode): boolean {
    return node.type === "Command" && !this.#shellText.has(callOf(node)[0] ?? "");
  }

  /** `set -e` goes on after `a && b` when `a` fails. That is right for a condition, as in `test -e a && b` and `a && break`. */
  #ofList(list: AndOr, scope: Scope): readonly Edit[] {
    const { commands, operators, end } = list;
    const inner = commands.flatMap((one, nth) => {
      if (nth === operators.length) return this.#of(one, scope);
      const goesOn = isForgiven(list, nth) && !scope.loops.includes("block");
      return goesOn ? this.#ofForgiven(one, scope) : this.#ofMembers([one], scope);
    });
    if (list === this.#last) return inner;
    const first = commands.findIndex((one) => !isCondition(one));
    const [step, ...later] = first === -1 ? [] : commands.slice(first);
    const last = later.at(-1);
    if (step === undefined || last === undefined || LEAVES.test(callOf(last).join(" "))) return inner;
    const joints = operators.slice(first);
    if (joints.at(-1) === "||") return inner;
    const check = CHECK + escapeFrom(scope);
    if (!operators.slice(0, first).includes("&&")) return [...inner, { pos: end, text: check }];
    if (joints.includes("||")) return inner;
    return [{ pos: step.pos, text: "{ " }, ...inner, { pos: end, text: `${check}; }` }];
  }

  #ofPipeline(pipeline: Pipeline, ofPart: (part: PipelineNode) => readonly Edit[]): readonly Edit[] {
    const { commands } = pipeline;
    if (isNegated(pipeline)) return [];
    if (!this.#checksPipes || commands.length < 2) return commands.flatMap(ofPart);
    const inner = commands.flatMap((one) =>
      this.#isProgram(one) ? [] : around(one, "{ _gpumesh_piped; ", ofPart(one), "; }"),
    );
    // SIGPIPE is no failure in `ls | head`. But tee reads all of its input, so there it has another cause.
    const harmless = commands.slice(1).every((one) => callOf(one)[0] === "tee") ? 0 : SIGPIPE_CODE;
    return around(pipeline, "{ _gpumesh_pipe; ", inner, `; _gpumesh_piped $? ${harmless}; }`);
  }
}

function around(
  { pos, end }: SyntaxNode,
  before: string,
  inner: readonly Edit[],
  after: string,
): readonly Edit[] {
  return [{ pos, text: before }, ...inner, { pos: end, text: after }];
}

/** The text after a step that ends the scope if the step fails; empty where `set -e` does that. */
function escapeFrom({ leave, loops }: Scope): string {
  const block = loops.indexOf("block");
  const escape = block === -1 ? leave && `_gpumesh_result; ${leave} $?` : `break ${block + 1}`;
  return escape ? ` || if _gpumesh_stops; then ${escape}; else (exit $?); fi` : "";
}

/** Makes a `break` or `continue` reach the loop that the user meant. */
function countBlocks(command: Command, { loops }: Scope): readonly Edit[] {
  const [program = "", count = "1"] = callOf(command);
  if (!/^(?:break|continue)$/.test(program) || !loops.includes("block")) return [];
  const depths = loops.flatMap((kind, nth) => (kind === "block" ? [] : nth + 1));
  const depth = depths[Math.min(Number(count), depths.length) - 1];
  return depth === undefined ? [] : [{ pos: command.pos, end: command.end, text: `${program} ${depth}` }];
}

/** Whether it reads the `$?` of the statement before it. To print it is not to handle it. */
function readsExitCode(node: SyntaxNode): boolean {
  if (/^(?:echo|printf)$/.test(callOf(node)[0] ?? "")) return false;
  if (node.type === "SimpleExpansion") return node.text === "$?";
  if (node.type === "ParameterExpansion" && node.parameter === "?") return true;
  const isSequence = SEQUENCES.has(node.type) || LOOPS.has(node.type);
  return childrenOf(node)
    .slice(0, isSequence ? 1 : undefined)
    .some(readsExitCode);
}

/** Whether the member of the list stands before `|| true`. */
function isForgiven({ commands, operators }: AndOr, nth: number): boolean {
  const [branch = []] = commands.slice(nth + 1).map(callOf);
  return operators[nth] === "||" && /^(?:true|:)$/.test(branch.join(" "));
}

function isNegated(node: SyntaxNode): boolean {
  return node.type === "Pipeline" && node.prefixes.some(({ type }) => type === "Negation");
}

function isSignalTrap(node: SyntaxNode): boolean {
  const [program, action = "", ...conditions] = callOf(node);
  return program === "trap" && /^[^-]/.test(action) && conditions.some((one) => !NO_SIGNAL.test(one));
}

function isCondition(node: PipelineNode): boolean {
  if (node.type === "TestCommand" || node.type === "ArithmeticCommand") return true;
  if (node.type !== "Pipeline") return CONDITION.test(callOf(node).join(" "));
  const [reader = []] = commandsOf(node).slice(-1).map(callOf);
  return isNegated(node) || QUIET_GREP.test(reader.join(" "));
}

/** A script with `set -o pipefail`, `set +o pipefail` or `PIPESTATUS` has chosen. */
function handlesPipes(node: SyntaxNode): boolean {
  return setsPipefail(node) || (node.type === "ParameterExpansion" && node.parameter === "PIPESTATUS");
}

function setsPipefail(node: SyntaxNode): boolean {
  const [program, ...words] = callOf(node);
  return program === "set" && words.includes("pipefail");
}
