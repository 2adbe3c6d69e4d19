// A shell line as other users see it: with the names of its variables, but not their long values.
import { quote, shellWord } from "../text/shell-word.ts";
import {
  callOf,
  nodesOf,
  parseShell,
  readShellCall,
  unquoted,
  withEdits,
  type Command,
  type Edit,
  type SyntaxNode,
} from "./shell-syntax.ts";
import { fileNameOf, withoutWrappers } from "./wrappers.ts";

/** Stands for a value of any length. */
export const STARS = "********";

export const ASSIGNMENT = /^[A-Za-z_]\w*(?:\[\w*\])?\+?=/;
const HIDDEN_BYTES_MIN = 8;
const NUMBER = /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d{1,3})?$/i;
const DECLARES = new Set(["export", "declare", "typeset", "local", "readonly"]);

/** The value if it is a number or short, and otherwise stars. */
export function maskValue(value: string): string {
  return NUMBER.test(value) || new TextEncoder().encode(value).length < HIDDEN_BYTES_MIN ? value : STARS;
}

/** `typed` has the assignments that the edit masks, as they are written and as `set -x` prints them. */
type Masking = Edit & { readonly typed: readonly string[] };

/** Masks the values of assignments, also those of `export`, `env` and `bash -c`. A program's arguments stay. */
export function maskAssignments(line: string): string {
  if (!line.includes("=")) return line;
  const tree = parseShell(line);
  // The parser may have stopped at the error.
  if (tree.errors?.length) return maskUnparsed(line);
  const edits: Edit[] = [];
  const found = nodesOf(tree).flatMap(listEdits);
  for (const edit of found.toSorted((a, b) => a.pos - b.pos))
    if (edit.pos >= (edits.at(-1)?.end ?? 0)) edits.push(edit);
  return withEdits(line, edits);
}

/**
 * The assignments that `maskAssignments` masks, as bash prints them at a syntax error, under `set -x`, or if a signal ends
 * their program. They are cut where bash would spell them in its own way.
 */
export function listMaskedAssignments(line: string): readonly string[] {
  if (!line.includes("=")) return [];
  const tree = parseShell(line);
  const found = nodesOf(tree).flatMap(listEdits);
  const unparsed = tree.errors?.length ? (line.match(/\w+\+?=(?:"[^"]*"|'[^']*'|\S){8,}/g) ?? []) : [];
  return [...found.flatMap(({ typed }) => typed), ...unparsed].flatMap((text) => text.split(/\$[('"]|\\\n/));
}

/**
 * For a text that has lost its line breaks or its end, so that any word with `=` may be an assignment. Where the end of a
 * value is not plain, the rest of the text goes too.
 */
export function maskUnparsed(text: string): string {
  return text.replaceAll(
    /(?<![\w.-])(?:(["']\w+\+?=).*|([A-Za-z_]\w*(?:\[\w*\])?\+?=)(?:([^\s"'`\\({]*)(?=\s)|.*))/gs,
    (_, quoted?: string, name?: string, plain?: string) =>
      `${quoted ?? name}${plain === undefined ? STARS : maskValue(plain)}`,
  );
}

function listEdits(node: SyntaxNode): readonly Masking[] {
  if (node.type === "Command") return [...maskWords(node), ...maskScripts(node)];
  if (node.type !== "Assignment") return [];
  const { value, text } = node;
  const plain = value.type === "Word" ? value.value : text.slice(value.pos - node.pos);
  if (maskValue(plain) === plain) return [];
  const typed = listSpellings(text, text.slice(0, value.pos - node.pos), plain);
  return [{ pos: value.pos, end: node.end, text: STARS, typed }];
}

/** @param name with its `=` */
function listSpellings(typed: string, name: string, value: string): readonly string[] {
  return [...new Set([typed, name + value, name + quote(value)])];
}

/** The words that the parser takes for arguments, although they set variables. */
function maskWords(command: Command): readonly Masking[] {
  const words = command.name ? [command.name, ...command.args] : [];
  const call = callOf(command);
  const programAt = call.length - withoutWrappers(call).length;
  const isDeclared = DECLARES.has(call[0] ?? "");
  // A quoted assignment stands in the place of the program.
  let isBeforeProgram = true;
  return words.flatMap((word, nth) => {
    const text = unquoted(word);
    const [name] = ASSIGNMENT.exec(text) ?? [];
    if (name === undefined) {
      const isOption = text.startsWith("-") || /^-[uC]$/.test(call[nth - 1] ?? "");
      isBeforeProgram = fileNameOf(text) === "env" || (isBeforeProgram && isOption);
      return [];
    }
    const value = text.slice(name.length);
    const isSet = word.type === "Word" && (isDeclared || isBeforeProgram || nth < programAt);
    if (!isSet || maskValue(value) === value) return [];
    return { pos: word.pos, end: word.end, text: name + STARS, typed: listSpellings(word.text, name, value) };
  });
}

/** The script that the command gives to a shell: after `-c`, or as a here-document. */
function maskScripts(command: Command): readonly Masking[] {
  const call = callOf(command);
  return call.flatMap((_, start): readonly Masking[] => {
    const shell = readShellCall(call, start);
    if (shell === undefined) return [];
    const script = shell.hasScript ? command.args[shell.operandAt - 1] : undefined;
    if (script !== undefined) return maskScript(script, unquoted(script), shellWord);
    return command.redirects.flatMap((one) =>
      one.type === "HereDoc" ? maskScript(one.body, one.body.text, String) : [],
    );
  });
}

function maskScript(
  { pos, end }: SyntaxNode,
  script: string,
  write: (text: string) => string,
): readonly Masking[] {
  const masked = maskAssignments(script);
  return masked === script ? [] : [{ pos, end, text: write(masked), typed: listMaskedAssignments(script) }];
}
