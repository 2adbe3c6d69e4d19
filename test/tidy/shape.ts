import { isCode, isModule, lineAt, type Complaint, type SourceFile } from "./source-file.ts";
import { parseModule, walk } from "./syntax.ts";

/**
 * Names that are not in kebab-case (Python modules may use snake_case), and names that describe a kind of code
 * instead of its subject. Modules that replace those of other tools keep their names.
 */
export function nameComplaints({ path }: SourceFile): readonly Complaint[] {
  if (!isCode(path) || path.includes("/stand-ins/modules/")) return [];
  return path.split("/").flatMap((name) => {
    const parts = name.replace(/^\./, "").split(".");
    const style = path.endsWith(".py") ? SNAKE_OR_KEBAB_CASE : KEBAB_CASE;
    if (!parts.every((part) => style.test(part))) {
      return [
        { path, what: `"${name}" is not kebab-case`, remedy: "Name it like raft-log.ts or raft-log.test.ts" },
      ];
    }
    if (!VAGUE_NAMES.has(parts[0] ?? "")) return [];
    return [
      {
        path,
        what: `"${name}" names a kind of code, not a subject`,
        remedy: "Name the file or folder after what it knows, or move the code to its only user",
      },
    ];
  });
}

/**
 * Default exports, because every importer could give them another name. Tools require one in their configuration
 * files.
 */
export function defaultExportComplaints(file: SourceFile): readonly Complaint[] {
  if (!isModule(file.path) || /^[\w-]+\.config\.ts$|^site\/\.vitepress\//.test(file.path)) return [];
  // Most files do not contain the word, so they need not be parsed.
  if (!/\bdefault\b/.test(file.text)) return [];
  const complaints: Complaint[] = [];
  walk(parseModule(file.path, file.text), (node) => {
    const exported = node.type === "ExportSpecifier" && /\bas\s+default\b/.test(sourceOf(file, node));
    if (node.type !== "ExportDefaultDeclaration" && !exported) return;
    complaints.push({
      path: file.path,
      line: lineAt(file.text, node.start),
      what: "a default export",
      remedy: "Export it by its name",
    });
  });
  return complaints;
}

const KEBAB_CASE = /^[a-z0-9]+(-[a-z0-9]+)*$/;
const SNAKE_OR_KEBAB_CASE = /^[a-z0-9]+([_-][a-z0-9]+)*$/;
const VAGUE_NAMES = new Set([
  "common",
  "helper",
  "helpers",
  "manager",
  "managers",
  "misc",
  "services",
  "shared",
  "types",
  "util",
  "utils",
]);

function sourceOf(
  { text }: SourceFile,
  node: { readonly start: number; readonly [field: string]: unknown },
): string {
  return text.slice(node.start, typeof node["end"] === "number" ? node["end"] : node.start);
}
