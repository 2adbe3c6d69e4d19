import { ROLLING_FORMAT } from "../../migration/rolling.ts";
import { isCode, isTestCode, lineAt, type Complaint, type SourceFile } from "./source-file.ts";

/** A comparison of a format with a number, a table of flags, or a comment on what came with a format. */
const FLAG =
  /\bformat(?:Of\([^()]*\))?(?: \?\? \d+\))? (?:[<>]=?|[=!]==) (\d+)\b|\b(?:need)?[sS]upports?\(|\b[fF]ormats? (\d+)\b/g;

/** Each place outside the migration where source code asks for a format that all meshes have, or speaks of one. */
export function oldFormatComplaints({ path, text }: SourceFile): readonly Complaint[] {
  if (!isCode(path) || isTestCode(path) || path.startsWith("migration/")) return [];
  return [...text.matchAll(FLAG)]
    .filter(([, compared, named]) => Number(compared ?? named ?? 0) <= ROLLING_FORMAT)
    .map((found) => ({
      path,
      line: lineAt(text, found.index),
      what: `a flag of an old format: ${found[0]}`,
      remedy: "Assume today's behaviour; if stored data differs, upgrade it in migration/",
    }));
}
