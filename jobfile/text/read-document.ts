import { Composer, Lexer, LineCounter, Parser, isScalar } from "yaml";
import type { CST } from "yaml";
import type { Fault } from "../../model/fault.ts";
import { JOB_FILE_BYTES_MAX, JOB_FILE_DEPTH_MAX, JOB_FILE_TOKENS_MAX } from "../limits.ts";
import { placeIn } from "./document-path.ts";
import { withoutJsonComments } from "./json-comments.ts";
import { otherText } from "./other-text.ts";
import { plainValue, type Reading } from "./plain-value.ts";
import { atOnce, type Pausable } from "./pausable.ts";
import { faultsOfSyntax } from "./syntax-faults.ts";

export type ReadDocument =
  | { readonly kind: "document"; readonly value: unknown }
  | { readonly kind: "faults"; readonly faults: readonly Fault[] };

/**
 * Reads one YAML 1.2 (or JSON) document into plain values. Any text gives a value, or faults with line and column.
 * The function never throws, and the limits in `limits.ts` limit its work.
 */
export function readDocument(text: string, reading: Reading = "typed"): ReadDocument {
  return atOnce(readDocumentInSteps(text, reading));
}

export function* readDocumentInSteps(text: string, reading: Reading = "typed"): Pausable<ReadDocument> {
  if (reading === "kept") return yield* readYaml(text, reading);
  const lines = withPlainLineEnds(text);
  const lost = lostCharacter(lines);
  if (lost !== null) return { kind: "faults", faults: [lost] };
  const written = fromProgram(lines);
  if (written !== null) return { kind: "document", value: written };
  const read = yield* readYaml(withoutJsonComments(lines), reading);
  if (read.kind === "document" && typeof read.value === "object" && read.value !== null) return read;
  const other = otherText(lines, read.kind === "document" ? read.value : undefined);
  return other === null ? read : { kind: "faults", faults: [other] };
}

/** A text of this length cannot have too many tokens. */
const FROM_PROGRAM_LENGTH_MAX = JOB_FILE_TOKENS_MAX / 4;

/**
 * The value of a short text that is exactly what `JSON.stringify` writes; null for any other text. Such a text has no name
 * twice, and no number in a form that matters. So the leader needs no YAML parser for the submits of programs.
 */
function fromProgram(text: string): object | null {
  if (!text.startsWith('{"') || text.length > FROM_PROGRAM_LENGTH_MAX) return null;
  if (text.split(/[[{]/).length > JOB_FILE_DEPTH_MAX) return null;
  try {
    const value = JSON.parse(text) as object;
    return JSON.stringify(value) === text ? value : null;
  } catch {
    return null;
  }
}

/**
 * Old Macs and some spreadsheets end a line with a single CR. YAML allows this (yaml.org/spec/1.2.2, 5.4), but the
 * package does not know it. CR before CR LF comes from a program that converted Windows line ends twice.
 */
function withPlainLineEnds(text: string): string {
  return text.replaceAll(/\r+\n?/g, (ends) => (ends.endsWith("\n") ? "\n" : "\n".repeat(ends.length)));
}

const TOKENS_PER_STEP = 1_000;

function* readYaml(text: string, reading: Reading): Pausable<ReadDocument> {
  const tokens = checkSize(text) ?? (yield* tokensOf(text));
  if (!Array.isArray(tokens)) return { kind: "faults", faults: [tokens] };

  const lines = new LineCounter();
  const trees = yield* syntaxTrees(tokens, lines);
  // `plainValue` finds duplicate keys, because the package compares every key of a map with every other.
  const options = {
    schema: "core",
    resolveKnownTags: false,
    uniqueKeys: false,
  } as const;
  const all = [...new Composer(options).compose(trees)];
  yield;
  // A --- at the end begins another document, which is empty.
  const documents = all.filter(({ contents, errors }) => errors.length > 0 || !isBlank(contents));
  const [document] = documents;
  if (document === undefined) return { kind: "document", value: null };
  if (documents.length > 1) {
    const found = `${documents.length} documents, with --- between them`;
    return { kind: "faults", faults: [{ path: "", found, allowed: "one document per file" }] };
  }

  const faults = faultsOfSyntax(text, document, lines);
  if (faults.length > 0) return { kind: "faults", faults };

  const plain = plainValue(document.contents, lines, reading);
  if (plain.faults.length > 0) return { kind: "faults", faults: plain.faults };
  return { kind: "document", value: plain.value };
}

/** As the package's `Parser.parse`, from tokens that are already there. */
function* syntaxTrees(tokens: readonly string[], lines: LineCounter): Pausable<CST.Token[]> {
  const parser = new Parser(lines.addNewLine);
  const trees: CST.Token[] = [];
  lines.addNewLine(0);
  for (const [nth, token] of tokens.entries()) {
    trees.push(...parser.next(token));
    if (nth % TOKENS_PER_STEP === 0) yield;
  }
  return [...trees, ...parser.end()];
}

const isBlank = (contents: unknown): boolean =>
  contents === null || (isScalar(contents) && contents.source === "" && contents.type === "PLAIN");

/** Finds the characters that remain when a program has read a file in the wrong encoding. */
function lostCharacter(text: string): Fault | null {
  const index = text.search(/[\0\uFFFD]/);
  if (index < 0) return null;
  const path = placeIn(text, index);
  if (text[index] === "\0")
    return { path, found: "a NUL character", allowed: "text; a UTF-16 file must be read as UTF-16" };
  const allowed = "text decoded with the file's actual encoding";
  return { path, found: "a character that could not be decoded (U+FFFD)", allowed };
}

/** UTF-8 has at least one byte for each UTF-16 unit. So a text with too many units needs no exact count. */
function checkSize(text: string): Fault | null {
  const bytes = text.length > JOB_FILE_BYTES_MAX ? text.length : utf8Length(text);
  if (bytes <= JOB_FILE_BYTES_MAX) return null;
  return {
    path: "",
    found: `more than ${JOB_FILE_BYTES_MAX} bytes`,
    allowed: `at most ${JOB_FILE_BYTES_MAX} bytes`,
  };
}

function utf8Length(text: string): number {
  let bytes = 0;
  for (const character of text) {
    const point = character.codePointAt(0) ?? 0;
    bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
  }
  return bytes;
}

const isLineEnd = (token: string): boolean => token === "\n" || token === "\r\n";

/**
 * Refuses texts that are costly to parse before they are parsed, because the parser recurses into nested collections.
 * For nesting by indentation this check is rough, because lines of other depths may stand between. `plainValue`
 * checks it exactly.
 */
function* tokensOf(text: string): Pausable<string[] | Fault> {
  const tooDeep = {
    path: "",
    found: "too many nested levels",
    allowed: `at most ${JOB_FILE_DEPTH_MAX} levels`,
  };
  const tokens: string[] = [];
  let flowDepth = 0;
  let indicatorsOfLine = 0;
  let last = "";
  const indents = [0];
  for (const token of new Lexer().lex(text)) {
    if (tokens.push(token) % TOKENS_PER_STEP === 0) yield;
    if (isLineEnd(last) && /^ +$/.test(token)) {
      while ((indents.at(-1) ?? 0) >= token.length) indents.pop();
      indents.push(token.length);
    }
    last = token;
    if (tokens.length > JOB_FILE_TOKENS_MAX) {
      return {
        path: "",
        found: `more than ${JOB_FILE_TOKENS_MAX} tokens`,
        allowed: `at most ${JOB_FILE_TOKENS_MAX}`,
      };
    }
    if (token === "[" || token === "{") flowDepth++;
    else if (token === "]" || token === "}") flowDepth = Math.max(0, flowDepth - 1);
    else if (token === "-" || token === "?") indicatorsOfLine++;
    else if (isLineEnd(token)) indicatorsOfLine = 0;
    if (Math.max(flowDepth, indicatorsOfLine, indents.length / 2) > JOB_FILE_DEPTH_MAX) return tooDeep;
  }
  return tokens;
}
