import type { MarkdownEnv, MarkdownOptions, MarkdownRenderer } from "vitepress";
import { findLinks, resolveLink, sitePath, sourceOf } from "./pages.ts";

/** Makes VitePress read Markdown as GitHub does, without its own additions. */
export const markdownOptions: MarkdownOptions = {
  // `<name>` is text.
  html: false,
  attrs: { disable: true },
  anchor: { slugify },
  languageAlias: { gitignore: "ini" },
  config(markdown) {
    markdown.disable("emoji");
    markdown.use(rewriteLinks).use(escapeBraces).use(markDiagrams);
  },
};

/** GitHub's anchor of a heading. */
function slugify(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, "")
    .replaceAll(" ", "-");
}

function rewriteLinks(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("repository-links", ({ tokens, env }) => {
    const source = sourceOf(env as MarkdownEnv);
    if (source === undefined) return;
    for (const { token, attribute, target } of findLinks(tokens)) {
      const { path, hash } = resolveLink(source, target);
      token.attrSet(attribute, `/${sitePath(path)}${hash}`);
    }
  });
}

/** Vue would evaluate `{{ x }}`. */
function escapeBraces({ renderer: { rules } }: MarkdownRenderer): void {
  for (const name of ["text", "code_inline"]) {
    const render = rules[name];
    if (render) rules[name] = (...parts) => render(...parts).replaceAll("{{", "&#123;&#123;");
  }
}

/** Leaves mermaid blocks for the theme, which draws them in the browser. */
function markDiagrams({ renderer: { rules }, utils }: MarkdownRenderer): void {
  const render = rules.fence;
  if (!render) return;
  rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token?.info !== "mermaid") return render(tokens, index, ...rest);
    return `<pre class="mermaid" v-pre>${utils.escapeHtml(token.content)}</pre>`;
  };
}
