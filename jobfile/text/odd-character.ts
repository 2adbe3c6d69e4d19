import { placeIn } from "./document-path.ts";

/** Characters that editors, web pages and keyboards write in place of those that YAML, JSON and shells know. */
export const ODD_KINDS = [
  { pattern: /\0/g, name: "a NUL character", instead: "nothing in its place", plain: () => "" },
  {
    pattern: /[\u00A0\u2000-\u200A\u202F\u205F\u3000]/g,
    name: "a non-breaking space",
    instead: "a plain space",
    plain: () => " ",
  },
  {
    pattern: /[\u00AD\u200B-\u200F\u2028\u2029\u2060\uFEFF]/g,
    name: "an invisible character",
    instead: "nothing in its place",
    plain: () => "",
  },
  {
    pattern: /[\u2018-\u201F\u00AB\u00BB]/g,
    name: "a typographic quotation mark",
    instead: `" or '`,
    plain: () => '"',
  },
  { pattern: /[\u2010-\u2015\u2212]/g, name: "a typographic dash", instead: "-", plain: () => "-" },
  {
    pattern: /[\uFF01-\uFF5E]/g,
    name: "a full-width character",
    instead: "a plain one",
    // A full-width character is as wide as a plain one followed by a space, so many users leave that space out.
    plain: (found: string) => `${String.fromCharCode(found.charCodeAt(0) - 0xfee0)} `,
  },
] as const;

interface OddCharacter {
  readonly index: number;
  readonly name: string;
  readonly instead: string;
}

type Kinds = readonly (typeof ODD_KINDS)[number][];

/** The first odd character; null if there is none. */
export function oddCharacter(text: string, kinds: Kinds = ODD_KINDS): OddCharacter | null {
  const found = kinds.flatMap(({ pattern, name, instead }) => {
    const index = text.search(pattern);
    const code = text.charCodeAt(index).toString(16).toUpperCase().padStart(4, "0");
    return index < 0 ? [] : [{ index, name: `${name} (U+${code})`, instead }];
  });
  return found.toSorted((a, b) => a.index - b.index)[0] ?? null;
}

/** A value as a fault shows it. It names characters that are invisible. */
export function shownText(value: string): string {
  const cut = value.length > SHOWN_LENGTH_MAX ? `${value.slice(0, SHOWN_LENGTH_MAX)}...` : value;
  // Each block of YAML ends with a line break.
  const isPadded = value.trim() !== "" && value.trim() !== value.replace(/\n$/, "");
  return `${JSON.stringify(cut)}${oddIn(value) || (isPadded ? " with a space before or after it" : "")}`;
}

const SHOWN_LENGTH_MAX = 60;

/** ` with a non-breaking space (U+00A0)`, or nothing. */
export function oddIn(text: string): string {
  const odd = oddCharacter(text);
  return odd === null ? "" : ` with ${odd.name}`;
}

/** The text with YAML's comments replaced by spaces. */
export function withoutComments(text: string): string {
  return text.replaceAll(/(?<=^|\s)#.*/gm, (comment) => " ".repeat(comment.length));
}

/** The text with each odd character replaced by the plain one that was meant. */
export function withPlainCharacters(text: string, kinds: Kinds): string {
  return kinds.reduce((plainer, { pattern, plain }) => plainer.replaceAll(pattern, plain), text);
}

/**
 * Matches odd spaces and invisible characters anywhere, but odd quotation marks and dashes only at the start of a
 * word. Elsewhere these are normal text: `it’s`, `1 – 2`.
 */
const ODD_IN_COMMAND =
  /[\u00A0\u00AD\u2000-\u200B\u202F\u205F\u2060\u3000]|(?<=[\s=(])[\u2010-\u2015\u2018-\u201F\u2212\u00AB](?=\S)/;

/**
 * Matches a shell's \ at the end of a line that YAML joins with the next one. YAML joins all lines except those below
 * | and in double quotes.
 */
const JOINED_LINE = /^[- ]*\w+: +(?:[^|">\s].*|>[-+\d]*\s*\n.*)\\$/m;

/**
 * The first character outside comments that a shell reads as a letter although it looks different; null if there is
 * none.
 */
export function oddLetter(text: string): { readonly place: string; readonly name: string } | null {
  const plain = withoutComments(text);
  const index = plain.search(ODD_IN_COMMAND);
  const name = oddCharacter(text.charAt(index))?.name;
  if (name !== undefined) return { place: placeIn(text, index), name };
  const joined = JOINED_LINE.exec(plain);
  if (joined === null) return null;
  const place = placeIn(text, joined.index + joined[0].length - 1);
  return {
    place,
    name: "a \\ at the end of a line that YAML joins with the next line (a | block keeps line breaks)",
  };
}
