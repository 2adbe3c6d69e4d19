import { dirname, join } from "node:path";
import type { SourceFile } from "../tidy/source-file.ts";
import { anchor } from "./markdown.ts";
import { parsePage, type Page } from "./page.ts";

const LINK = /(?<=\]\(|^\[[^\]]+\]: |\b(?:src|href)=")[^\s)"]+/gm;

/** The targets of a page's links and images within the project, as `PATH` or `PATH#ANCHOR` from its root. */
export function findLinks({ path, prose }: Page): readonly string[] {
  return (prose.replaceAll(/`[^`]*`/g, "").match(LINK) ?? [])
    .filter((target) => !/^[a-z]+:/.test(target))
    .map((target) =>
      target.startsWith("#") ? path + target : join(dirname(path), target).replace(/\/$/, ""),
    );
}

/** The pages that messages and comments name by their path. */
export function findPagePaths({ text }: SourceFile): readonly string[] {
  return text.match(/(?<![\w/])docs\/[a-z][\w/-]*\.md(?:#[\w-]+)?/g) ?? [];
}

/** All files, folders and headings, in the form of `findLinks`. */
export function linkTargets(files: readonly SourceFile[]): ReadonlySet<string> {
  const targets = new Set<string>();
  for (const file of files) {
    for (let path = file.path; !targets.has(path); path = dirname(path)) targets.add(path);
    if (!file.path.endsWith(".md")) continue;
    for (const [, heading = ""] of parsePage(file).prose.matchAll(/^#+ (.*)/gm)) {
      const first = `${file.path}#${anchor(heading)}`;
      let target = first;
      for (let nth = 1; targets.has(target); nth++) target = `${first}-${nth}`;
      targets.add(target);
    }
  }
  return targets;
}
