import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../machine.ts";
import type { SourceFile } from "../tidy/source-file.ts";

export interface Page extends SourceFile {
  /** The text outside of code blocks. */
  readonly prose: string;
  readonly blocks: readonly { readonly language: string; readonly code: string }[];
}

const CODE_BLOCK = /^( *)```(.*)\n([^]*?)^ *```$/gm;

export function parsePage({ path, text }: SourceFile): Page {
  const blocks = [...text.matchAll(CODE_BLOCK)].map(([, indent = "", language = "", code = ""]) => ({
    language,
    code: code.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
  }));
  return { path, text, prose: text.replaceAll(CODE_BLOCK, ""), blocks };
}

/** README and the pages in docs. */
export function readManual(): readonly Page[] {
  return globSync(["README.md", "docs/**/*.md"], { cwd: repositoryRoot })
    .toSorted()
    .map((path) => parsePage({ path, text: readFileSync(join(repositoryRoot, path), "utf8") }));
}

export function isReference({ path }: SourceFile): boolean {
  return path.startsWith("docs/reference/");
}
