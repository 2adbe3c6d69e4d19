import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, extname, join } from "node:path";
import { fileURLToPath } from "node:url";
import MarkdownIt from "markdown-it";
import type { MarkdownEnv } from "vitepress";

// Vite bundles this file into the configuration, where only `import.meta.url` keeps its value.
export const REPOSITORY = join(dirname(fileURLToPath(import.meta.url)), "..");
export const CONTENTS = "docs/README.md";

export const parser = new MarkdownIt();
export type Token = ReturnType<MarkdownIt["parse"]>[number];
type Link = { readonly token: Token; readonly attribute: string; readonly target: string };

/**
 * Fills `folder` with the generator's input: the contents, and every file of the repository that links lead to from
 * there. A source file or a folder becomes a page too, so the site needs no address of the repository.
 */
export function writePages(folder: string): void {
  rmSync(folder, { recursive: true, force: true });
  const paths = new Set([CONTENTS]);
  for (const path of paths) {
    const copy = join(folder, sitePath(path));
    mkdirSync(dirname(copy), { recursive: true });
    if (isImage(path)) {
      cpSync(join(REPOSITORY, path), copy);
      continue;
    }
    const text = readAsMarkdown(path);
    writeFileSync(copy, `---\nsource: ${JSON.stringify(path)}\n---\n\n${text}`);
    for (const { target } of findLinks(parser.parse(text, {}))) paths.add(resolveLink(path, target).path);
  }
}

/** The repository's file from which `writePages` made the page that is being rendered. */
export function sourceOf({ frontmatter }: MarkdownEnv): string | undefined {
  return frontmatter?.["source"] as string | undefined;
}

/** The links and images among markdown-it's tokens that point into the repository. */
export function findLinks(tokens: readonly Token[]): readonly Link[] {
  return tokens
    .flatMap(({ children }) => children ?? [])
    .filter(({ type }) => type === "link_open" || type === "image")
    .map((token) => ({ token, attribute: token.type === "image" ? "src" : "href" }))
    .map(({ token, attribute }) => ({ token, attribute, target: token.attrGet(attribute) ?? "" }))
    .filter(({ target }) => !/^(?:[a-z]+:|#)/.test(target));
}

/** The file that a link of `from` names. As on GitHub, a folder stands for its README. Throws if there is none. */
export function resolveLink(from: string, link: string): { readonly path: string; readonly hash: string } {
  const [, name = "", hash = ""] = /^([^#]*)(.*)/.exec(link) ?? [];
  const path = join(isFolder(from) ? from : dirname(from), decodeURI(name)).replace(/\/$/, "");
  if (path.startsWith("..") || !existsSync(join(REPOSITORY, path)))
    throw new Error(`${from} links to ${link}, which is not in the repository`);
  const readme = join(path, "README.md");
  return { path: existsSync(join(REPOSITORY, readme)) ? readme : path, hash };
}

/** The place of a repository's file among the pages. The manual is at the top, and all else under `repository`. */
export function sitePath(path: string): string {
  const name = path.startsWith("docs/") ? path.slice("docs/".length) : `repository/${path}`;
  // Pages does not publish names that begin with a dot.
  const place = name.replaceAll("/.", "/dot-");
  if (isFolder(path)) return `${place}/index.md`;
  if (isImage(path)) return place;
  return path.endsWith(".md") ? place.replace(/README\.md$/, "index.md") : `${place}.md`;
}

function readAsMarkdown(path: string): string {
  const file = join(REPOSITORY, path);
  if (isFolder(path)) {
    const names = readdirSync(file).filter((name) => !/^(?:\.|__pycache__$|node_modules$)/.test(name));
    // The files of examples are for users. Linking those of other folders would draw in the whole source.
    const entry = (name: string): string =>
      path.startsWith("examples/") ? `- [\`${name}\`](${name})` : `- \`${name}\``;
    return `# \`${path}/\`\n\n${names.map(entry).join("\n")}\n`;
  }
  const text = readFileSync(file, "utf8");
  if (path.endsWith(".md")) return text.replaceAll(/^<!--.*-->$/gm, "");
  const fence = "`".repeat(Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length)) + 1);
  const language = path.startsWith("examples/") ? (LANGUAGES[extname(path)] ?? "text") : "text";
  return `# \`${path}\`\n\n${fence}${language}\n${text.trimEnd()}\n${fence}\n`;
}

const LANGUAGES: Readonly<Record<string, string>> = {
  ".json": "json",
  ".mjs": "js",
  ".py": "python",
  ".sh": "sh",
  ".yaml": "yaml",
  ".yml": "yaml",
};

function isFolder(path: string): boolean {
  return statSync(join(REPOSITORY, path)).isDirectory();
}

function isImage(path: string): boolean {
  return /\.(?:png|jpg|svg)$/.test(path);
}
