import { cpSync, existsSync, globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The .proto files are the reference for other clients. */
const FILES = ["*.md", "docs/**", "examples/**", "proto/gpumesh/**"];
/** Code, in which nothing is a link, or else a relative link with its text and its path. */
const CODE_OR_LINK = /(`+)[^]*?\1|\[([^[\]]+)\]\(([^\s#:)]+)(?:#[^\s)]*)?\)/g;

/** Copies the manual and the examples of a checkout. Links to source files that stay behind become plain text. */
export function copyManual(checkout: string, folder: string): void {
  const files = globSync(FILES, { cwd: checkout, exclude: ["**/__pycache__"] }).filter((path) =>
    statSync(join(checkout, path)).isFile(),
  );
  for (const path of files) cpSync(join(checkout, path), join(folder, path), { dereference: true });
  for (const page of files.filter((path) => path.endsWith(".md"))) {
    const staysBehind = (target: string): boolean =>
      existsSync(join(checkout, dirname(page), target)) && !existsSync(join(folder, dirname(page), target));
    const text = readFileSync(join(checkout, page), "utf8").replaceAll(
      CODE_OR_LINK,
      (whole, _ticks, label: string, target?: string) =>
        target !== undefined && staysBehind(target) ? label : whole,
    );
    writeFileSync(join(folder, page), text);
  }
}
