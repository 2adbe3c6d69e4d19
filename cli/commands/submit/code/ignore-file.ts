import { readFileSync, statSync } from "node:fs";
import ignore, { type Ignore } from "ignore";
import { textOfBytes } from "../../../../runtime/text-of-bytes.ts";
import { CliError, EXIT } from "../../../exit-code.ts";

/** No file has this name, so only a pattern for all names matches it. */
const UNSPELLED_NAME = "\0".repeat(256);
/** A `!pattern` that holds at any depth. */
const INCLUDES_ANYWHERE = /^!(?:\/?\*\*\/|[^/]+\/?\s*$)/;
/** A matcher of the library remembers each path that it has tested. */
const MATCHES_REMEMBERED_MAX = 10_000;

/** The patterns of one file in the form of gitignore(5). Paths are absolute, and those of folders end with a slash. */
export class IgnoreFile {
  readonly #path: string;
  readonly #base: string;
  readonly #ignoreCase: boolean;
  #lines: readonly string[];
  /** The base's path in the patterns. */
  #prefix = "";
  readonly #byDepth: Ignore[] = [];
  #matches = 0;

  /** @param base the folder to which the patterns are relative */
  constructor(path: string, base: string, ignoreCase = false) {
    this.#path = path;
    this.#base = base;
    this.#ignoreCase = ignoreCase;
    this.#lines = statSync(path).isFile() ? readLines(path) : [];
  }

  /**
   * The patterns for the inside of a folder, without those that exclude all of it, as `data/` and `data/*` do.
   *
   * @param real where the folder is, since it may be a link
   */
  inside(folder: string, real: string): IgnoreFile {
    const file = new IgnoreFile(this.#path, real);
    file.#prefix = folder.slice(this.#base.length);
    const anyEntry = bytewise(file.#prefix + UNSPELLED_NAME);
    const excludesAll = (line: string) => ignore({ ignoreCase: false }).add(bytewise(line)).ignores(anyEntry);
    file.#lines = this.#lines.map((line) => (excludesAll(line) ? "" : line));
    return file;
  }

  /** Names the rule that excludes the path itself. Null if a `!pattern` includes it, undefined if no pattern matches. */
  match(path: string): string | null | undefined {
    if (++this.#matches % MATCHES_REMEMBERED_MAX === 0) this.#byDepth.length = 0;
    const below = this.#prefix + path.slice(this.#base.length);
    const { rule, unignored } = this.#matcher(segments(below).length).test(bytewise(below));
    if (rule !== undefined) return this.#describe(Number(rule.mark));
    return unignored ? null : undefined;
  }

  /** Whether a `!pattern` spells out a path through the folder, as `!data/small.csv` does for `data/`. */
  reachesInto(folder: string, lines = this.#lines): boolean {
    const below = folder.slice(this.#base.length);
    const depth = segments(below).length;
    const prefixes = lines
      .filter((line) => line.startsWith("!"))
      .map((line) => segments(line.slice(1)))
      .filter((names) => names[0] !== "**" && (names.length > depth || names.includes("**")))
      .map((names) => bytewise(`/${names.slice(0, Math.min(depth, names.length - 1)).join("/")}/`));
    return ignore({ ignoreCase: false }).add(prefixes).ignores(bytewise(below));
  }

  /** True if every entry of the folder is excluded, as by `data/*`. False if a `!pattern` may include one, else undefined. */
  excludesAllIn(folder: string): boolean | undefined {
    const entry = this.#prefix + folder.slice(this.#base.length) + UNSPELLED_NAME;
    const matcher = this.#matcher(segments(entry).length);
    const marks = [entry, `${entry}/`].map((path) => Number(matcher.test(bytewise(path)).rule?.mark ?? -1));
    const excluding = Math.min(...marks);
    const later = this.#lines.slice(excluding + 1);
    if (later.some((line) => INCLUDES_ANYWHERE.test(line)) || this.reachesInto(folder, later)) return false;
    return excluding >= 0 ? true : undefined;
  }

  /** Git takes these characters as part of a name, which their author seldom means. */
  warnings(): readonly string[] {
    return this.#lines.flatMap((line, index) =>
      /^\s*(?:#|$)/.test(line) || !/^\s|\t *$|[\u00A0\u200B\u202F\u3000]/.test(line)
        ? []
        : [`${this.#describe(index)} has white space that counts as part of the name: remove it`],
    );
  }

  #describe(index: number): string {
    return `${JSON.stringify(this.#lines[index])} (${this.#path}:${index + 1})`;
  }

  /** The library also tests a path's parents, which another file may have included again. So all parents are included. */
  #matcher(depth: number): Ignore {
    return (this.#byDepth[depth] ??= ignore({ ignoreCase: this.#ignoreCase })
      .add(this.#lines.map((line, index) => ({ pattern: bytewise(line), mark: String(index) })))
      .add(Array.from({ length: depth - 1 }, (_, nth) => `!/${"*/".repeat(nth + 1)}`)));
  }
}

function readLines(path: string): readonly string[] {
  const read = textOfBytes(readFileSync(path), /^#.*/gm);
  if (read.kind === "unreadable") throw new CliError(`${path} ${read.reason}`, EXIT.failed);
  const text = read.text.replaceAll("\uFEFF", "");
  // Between line feeds, a carriage return can be part of a name: macOS has "Icon\r".
  return text.split(text.trimEnd().includes("\n") ? /\r?\n/ : /[\r\n]/);
}

function segments(path: string): readonly string[] {
  return path.split("/").filter(Boolean);
}

/** Git matches bytes: `?` does not match `é`. */
function bytewise(text: string): string {
  return Buffer.from(text).toString("latin1");
}
