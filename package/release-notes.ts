import { readFileSync } from "node:fs";
import { join } from "node:path";

/**
 * One version's section of the changelog, without its heading. Links lead to the files of that version's tag.
 * Throws if the section is missing or empty.
 */
export function extractReleaseNotes(changelog: string, version: string, repositoryUrl: string): string {
  const sections = changelog.split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${version} (`));
  const notes = section?.replace(/.*/, "").trim();
  if (notes === undefined || notes === "")
    throw new Error(`CHANGELOG.md has no notes for ${version}. Put them under "## ${version} (DATE)"`);
  const changelogUrl = `${repositoryUrl}/blob/v${version}/CHANGELOG.md`;
  return notes.replaceAll(LINK_TARGET, (target) => new URL(target, changelogUrl).href);
}

const LINK_TARGET = /(?<=\]\()[^\s)]+(?=\))/g;

if (import.meta.main) {
  const [version, repositoryUrl] = process.argv.slice(2);
  if (version === undefined || repositoryUrl === undefined)
    throw new Error("usage: node package/release-notes.ts VERSION REPOSITORY_URL");
  const changelog = readFileSync(join(import.meta.dirname, "../CHANGELOG.md"), "utf8");
  process.stdout.write(`${extractReleaseNotes(changelog, version, repositoryUrl)}\n`);
}
