import type { Fault } from "../../model/fault.ts";

/** Texts that users give in place of a job file, recognised by how they begin. */
const KINDS: readonly (readonly [begin: RegExp, found: string, allowed: string])[] = [
  [/^#!/, "a script", "YAML or JSON; to submit a batch script, run: gpumesh job submit SCRIPT"],
  [/^\s*<(?:!doctype|html|\?xml)/i, "a web page", "the file itself; on GitHub, follow the Raw link"],
  [/^\s*```/, "a Markdown fence, ```", "only the text between the two fences"],
  [/^\{\\rtf/, "rich text (RTF)", "plain text"],
];

/**
 * The fault of a text that contains no object; null if its kind is unknown.
 *
 * @param value the value that the text contains; undefined if it is no YAML
 */
export function otherText(text: string, value: unknown): Fault | null {
  const kind = KINDS.find(([begin]) => begin.test(text));
  if (kind !== undefined) return { path: "", found: kind[1], allowed: kind[2] };
  if (value !== null) return null;
  return { path: "", found: text.trim() === "" ? "an empty file" : "no properties", allowed: "YAML or JSON" };
}
