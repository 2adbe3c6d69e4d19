/** A user's text, with its references to variables read. */
export type Template = readonly (string | Reference)[];

export interface Reference {
  readonly name: string;
  /** `$NAME` where a password could have it too, as in `pa$word`. */
  readonly isDoubtful?: true;
  /** The default of `${NAME-default}`. With `:-`, it replaces an empty value too. */
  readonly fallback?: { readonly template: Template; readonly ifEmpty: boolean };
}

/** In a text that a node expands, this variable stands for a `$` that begins no reference. */
export const DOLLAR = { name: "DOLLAR", value: "$" };

const TOKEN = /\$\{(?<braced>[A-Za-z_]\w*)(?<operator>\}|:?-)|\$(?<bare>[A-Za-z_]\w*)|\$\{|\}|\\[^]/g;
const NESTING_MAX = 32;

/**
 * Reads `$NAME`, `${NAME}`, `${NAME:-default}` and `${NAME-default}` as a shell does. Any other `$` is text.
 * Null if a `${` begins none of these.
 *
 * @param escapes the characters that a backslash and a key stand for; any other backslash is text
 */
export function readTemplate(text: string, escapes: Readonly<Record<string, string>> = {}): Template | null {
  const outer: (string | Reference)[][] = [];
  let pieces: (string | Reference)[] = [];
  let end = 0;
  const token = new RegExp(TOKEN);
  for (let match = token.exec(text); match !== null; match = token.exec(text)) {
    const [written] = match;
    const { braced, operator, bare } = match.groups ?? {};
    const escaped = written.startsWith("\\") ? escapes[written.slice(1)] : "";
    if (escaped === undefined) token.lastIndex--;
    if (escaped === undefined || (written === "}" && outer.length === 0)) continue;
    if (written === "${" || outer.length > NESTING_MAX) return null;
    pieces.push(text.slice(end, match.index) + escaped);
    end = token.lastIndex;
    if (written === "}") pieces = outer.pop() ?? pieces;
    else if (bare !== undefined) {
      const isClear = outer.length > 0 || looksLikeReference(text[match.index - 1], bare, text[end]);
      pieces.push({ name: bare, ...(!isClear && { isDoubtful: true }) });
    } else if (braced !== undefined && operator === "}") pieces.push({ name: braced });
    else if (braced !== undefined) {
      const template: (string | Reference)[] = [];
      pieces.push({ name: braced, fallback: { template, ifEmpty: operator === ":-" } });
      outer.push(pieces);
      pieces = template;
    }
  }
  return outer.length > 0 ? null : [...pieces, text.slice(end)];
}

/** A name in capitals that is a whole word, or a whole part of a path or list. */
function looksLikeReference(before: string | undefined, name: string, after: string | undefined): boolean {
  return (
    /^[A-Z][A-Z\d_]+$/.test(name) && /^[\s/:=,]?$/.test(before ?? "") && /^[\s/:.,-]?$/.test(after ?? "")
  );
}

/** The names that the template refers to, also in defaults. */
export function listNames(template: Template): readonly string[] {
  return template.flatMap((piece) =>
    typeof piece === "string" ? [] : [piece.name, ...listNames(piece.fallback?.template ?? [])],
  );
}
