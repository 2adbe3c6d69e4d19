import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { blake3Package } from "./node-package.ts";

/** The files in `licences` for the packages that are published without their licence text. */
const SUPPLIED_LICENCES = new Map([
  // From github.com/Brooooooklyn/blake-hash at v1.3.4.
  [blake3Package("x64"), "blake-hash.txt"],
  [blake3Package("arm64"), "blake-hash.txt"],
  // From github.com/nodable/val-parsers at dd90153.
  ["@nodable/entities", "nodable-entities.txt"],
  // Its repository has no text either.
  ["split-ca", "split-ca.txt"],
]);

/**
 * The project's NOTICE, and the licences of the packages in these folders, as their terms ask for with each copy. Throws
 * if one has no text.
 */
export function noticesOf(packages: readonly string[]): string {
  const notice = readFileSync(join(import.meta.dirname, "../NOTICE"), "utf8");
  const intro = `${notice}\ngpumesh contains the software below, each part under its own licence.\n`;
  return [intro, ...packages.map(noticeOf)].join(`\n${"=".repeat(80)}\n\n`);
}

function noticeOf(folder: string): string {
  const description = readFileSync(join(folder, "package.json"), "utf8");
  const { name, version } = JSON.parse(description) as { name: string; version: string };
  const texts = licenceFiles(name, folder).map((file) => readFileSync(file, "utf8").trim());
  return [`${name} ${version}`, ...texts, ""].join("\n\n");
}

function licenceFiles(name: string, folder: string): readonly string[] {
  // classic-level is compiled with the code in `deps`.
  const own = globSync("{,deps/**/}{LICEN[CS]E,[Ll]icen[cs]e,COPYING,NOTICE}*", { cwd: folder });
  if (own.length > 0) return own.toSorted().map((file) => join(folder, file));
  const supplied = SUPPLIED_LICENCES.get(name);
  if (supplied === undefined)
    throw new Error(
      `${name} has no licence text; copy it from its repository to package/licences, and name the file in package/notices.ts`,
    );
  return [join(import.meta.dirname, "licences", supplied)];
}
