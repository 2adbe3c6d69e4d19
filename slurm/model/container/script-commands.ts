import type { Environment } from "../batch-script.ts";

/** Stands for text that only running the script would show. No word of a shell can hold this character. */
export const UNKNOWN = "\0";
/** Marks the white space of an unquoted variable, at which a word is split. */
const SPLIT = "\uFFFF";
/** Beyond these, values are unknown: `A=$A$A` doubles with each line. */
const EXPANDED_LENGTH_MAX = 1_000_000;
const NESTING_MAX = 32;

export interface Word {
  readonly text: string;
  readonly line: number;
}

export interface ScriptCommand {
  /** Those of an assignment are the words of its value. */
  readonly words: readonly Word[];
  readonly isAssignment: boolean;
  /** It is in a branch, a loop or a function, so it may never run. */
  readonly isConditional: boolean;
}

/**
 * The commands of a shell script, with the variables that plain assignments and defaults give. Nothing is executed, so
 * this is a forecast: it follows no sourced file, `cd` or call of a function.
 */
export function readCommands(text: string, variables: Environment): readonly ScriptCommand[] {
  return [...new ScriptReader(text, variables).commands()];
}

class ScriptReader {
  readonly #text: string;
  readonly #values: Map<string, string | undefined>;
  /** For each open block, the variables that it has assigned. They are unknown after it. */
  readonly #blocks: string[][] = [];
  readonly #hereDocumentEnds: string[] = [];
  #at = 0;
  #line = 1;
  #expandedLength = 0;

  constructor(text: string, variables: Environment) {
    this.#text = text;
    this.#values = new Map(Object.entries(variables));
  }

  *commands(): Generator<ScriptCommand> {
    while (this.#at < this.#text.length) {
      const separator = this.#take(/(?:&&|\|\|)\s*|[\n;&|()]/y);
      if (separator === "\n") this.#skipHereDocuments();
      const isChained = separator.length > 1;
      if (this.#takeKeyword()) continue;
      if (isChained) this.#blocks.push([]);
      yield* this.#command();
      if (isChained) this.#leaveBlock();
    }
  }

  #takeKeyword(): boolean {
    this.#skipSpace();
    const keyword = this.#take(
      /(?:then|elif|else|fi|case|esac|do|done|(?:function +[\w-]+ +)?\{|\})(?![^\s;&|)])/y,
    );
    if (/^(?:fi|esac|done|\}|else|elif)$/.test(keyword)) this.#leaveBlock();
    if (/(?:then|else|case|do|\{)$/.test(keyword)) this.#blocks.push([]);
    return keyword !== "";
  }

  #leaveBlock(): void {
    for (const name of this.#blocks.pop() ?? []) this.#values.set(name, UNKNOWN);
  }

  *#command(): Generator<ScriptCommand> {
    const isConditional = this.#blocks.length > 0;
    this.#take(/(?:export|declare|local|readonly)(?: +-\w+)* +/y);
    for (let start; (start = this.#take(/\w+\+?=\(?/y)) !== ""; this.#skipSpace())
      yield { words: this.#assignment(start), isAssignment: true, isConditional };
    const words = this.#words();
    if (words.slice(0, 2).some(({ text }) => text === "for" || text === "read"))
      for (const { text } of words) this.#assign(text, UNKNOWN);
    yield { words, isAssignment: false, isConditional };
  }

  /** @param start `NAME=` or `NAME+=`, and `(` for an array */
  #assignment(start: string): readonly Word[] {
    const name = start.replace(/\W+/, "");
    if (start.endsWith("(")) {
      const lines = [this.#words()];
      while (this.#take(/\n/y)) lines.push(this.#words());
      this.#assign(name, UNKNOWN);
      return lines.flat();
    }
    const line = this.#line;
    const value = this.#word().replaceAll(SPLIT, " ");
    this.#assign(name, (start.includes("+") ? (this.#values.get(name) ?? "") : "") + value);
    return value.split(/\s+/).map((text) => ({ text: text.replaceAll(/["']/g, ""), line }));
  }

  #assign(name: string, value: string): void {
    this.#values.set(name, value);
    this.#blocks.at(-1)?.push(name);
  }

  #words(): readonly Word[] {
    const words: Word[] = [];
    for (this.#skipSpace(); /[^\n;&|()]/.test(this.#text.charAt(this.#at)); this.#skipSpace()) {
      const line = this.#line;
      if (this.#take(/<<-? *(?=["'\\A-Za-z_])/y)) this.#hereDocumentEnds.push(this.#word());
      else if (!this.#take(/[<>]+&?/y))
        for (const text of this.#word().split(SPLIT)) words.push({ text, line });
    }
    return words;
  }

  #word(): string {
    const home = this.#take(/~(?=\/)/y) && (this.#lookUp("HOME") ?? "");
    return home + this.#readUntil(" \t\n;&|()<>", 0);
  }

  /** Removes quotes and expands variables, up to one of these characters. */
  #readUntil(ends: string, depth: number): string {
    if (depth > NESTING_MAX) return UNKNOWN;
    const isQuoted = ends === '"';
    let text = "";
    while (!ends.includes(this.#text.charAt(this.#at))) {
      const next = this.#take(isQuoted ? /\\?[^]/y : /'[^']*'|\\?[^]/y);
      if (next === "$")
        text += this.#expansion(depth).replaceAll(/\s+/g, isQuoted || depth > 0 ? "$&" : SPLIT);
      else if (next === '"') text += this.#enclosed('"', depth);
      else if (next === "`") text += this.#output("`", depth);
      else if (next === "(" && ends === ")") text += this.#enclosed(")", depth);
      else text += next.replace(/^'(.*)'$|^\\\n|^\\/s, "$1");
    }
    return text;
  }

  #enclosed(end: string, depth: number): string {
    const text = this.#readUntil(end, depth + 1);
    this.#take(/[^]/y);
    return text;
  }

  #output(end: string, depth: number): string {
    return this.#enclosed(end, depth) === "pwd" ? (this.#lookUp("PWD") ?? UNKNOWN) : UNKNOWN;
  }

  /** Reads on after a `$`. */
  #expansion(depth: number): string {
    if (this.#take(/\(/y)) return this.#output(")", depth);
    const isBraced = this.#take(/\{/y) !== "";
    const name = this.#take(/\w+/y);
    const value = name === "" ? UNKNOWN : this.#lookUp(name);
    if (!isBraced) return value ?? "";
    const operator = this.#take(/:?[-=+?]/y);
    const operand = this.#enclosed("}", depth);
    if (operator === "") return operand === "" ? (value ?? "") : UNKNOWN;
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith("+")) return isSet ? operand : "";
    if (isSet) return value;
    if (operator.endsWith("=")) this.#assign(name, operand);
    return operator.endsWith("?") ? UNKNOWN : operand;
  }

  #lookUp(name: string): string | undefined {
    const value = this.#values.get(name) ?? (name.startsWith("SLURM") ? UNKNOWN : undefined);
    this.#expandedLength += value?.length ?? 0;
    return this.#expandedLength > EXPANDED_LENGTH_MAX ? UNKNOWN : value;
  }

  #skipSpace(): void {
    this.#take(/(?:[ \t]|\\\n)*(?:#.*)?/y);
  }

  #skipHereDocuments(): void {
    for (const end of this.#hereDocumentEnds.splice(0)) {
      let line = this.#take(/[^\n]*\n?/y);
      while (line !== "" && line.trim() !== end) line = this.#take(/[^\n]*\n?/y);
    }
  }

  /** Moves past the match of a sticky pattern, and returns it; empty if there is none. */
  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const [found] = pattern.exec(this.#text) ?? [""];
    this.#at += found.length;
    this.#line += found.split("\n").length - 1;
    return found;
  }
}
