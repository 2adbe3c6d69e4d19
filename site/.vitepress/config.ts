import { join } from "node:path";
import { defineConfig } from "vitepress";
import { findBrokenLinks } from "../links.ts";
import { markdownOptions } from "../markdown.ts";
import { REPOSITORY, writePages } from "../pages.ts";
import { searchOptions } from "../search.ts";
import { readSidebar } from "../sidebar.ts";

const base = `${process.env["SITE_BASE"] ?? ""}/`.replace(/\/+$/, "/");
writePages(join(REPOSITORY, "site/pages"));

export default defineConfig({
  title: "gpumesh",
  description: "One batch system out of your own GPU VMs",
  base,
  srcDir: "pages",
  outDir: "dist",
  // Without an icon, browsers ask for /favicon.ico.
  head: [["link", { rel: "icon", href: "data:," }]],
  // Otherwise each page carries the sidebar and the names of all scripts.
  metaChunk: true,
  markdown: markdownOptions,
  // `buildEnd` checks the links instead, with their anchors.
  ignoreDeadLinks: true,
  buildEnd({ outDir }) {
    const broken = findBrokenLinks(outDir, base);
    if (broken.length > 0) throw new Error(broken.join("\n"));
  },
  // The search's index is one large file, which loads at the first search.
  vite: { build: { chunkSizeWarningLimit: 3_000 } },
  themeConfig: {
    sidebar: readSidebar(),
    outline: [2, 3],
    search: { provider: "local", options: searchOptions },
  },
});
