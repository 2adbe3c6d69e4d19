import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { DefaultTheme } from "vitepress";
import { CONTENTS, findLinks, parser, REPOSITORY, resolveLink, sitePath, type Token } from "./pages.ts";

/** One group for each section of the contents, with the pages that it links. A page stands where it is first linked. */
export function readSidebar(): DefaultTheme.SidebarItem[] {
  const blocks = parser.parse(readFileSync(join(REPOSITORY, CONTENTS), "utf8"), {});
  const groups: DefaultTheme.SidebarItem[] = [];
  const listed = new Set<string>();
  for (const [index, block] of blocks.entries()) {
    if (blocks[index - 1]?.tag === "h2" && block.type === "inline")
      groups.push({ text: block.content, collapsed: groups.length > 0, items: [] });
    const group = groups.at(-1)?.items;
    if (group === undefined) continue;
    const items = findLinks([block]).flatMap(({ token, target }) => {
      const { path } = resolveLink(CONTENTS, target);
      if (listed.has(path)) return [];
      listed.add(path);
      return [{ text: readLinkText(block.children ?? [], token), link: `/${sitePath(path)}` }];
    });
    // A line such as "Slurm: [batch scripts], [srun]" becomes a group of its own.
    const label = /^([^[:]+): \[/.exec(block.content)?.[1];
    group.push(...(label === undefined ? items : [{ text: label, collapsed: true, items }]));
  }
  return groups;
}

function readLinkText(tokens: readonly Token[], opening: Token): string {
  const rest = tokens.slice(tokens.indexOf(opening) + 1);
  const end = rest.findIndex(({ type }) => type === "link_close");
  const html = parser.renderer.renderInline(rest.slice(0, end), parser.options, {});
  // These programs write their names in lower case.
  return html.replace(/^(?!dstack|srun)[a-z]/, (letter) => letter.toUpperCase());
}
