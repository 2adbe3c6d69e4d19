import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The links, anchors and images in the built site that lead nowhere. `base` is the site's path on its server. */
export function findBrokenLinks(folder: string, base: string): readonly string[] {
  const pages = new Map(
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".html"))
      .map((path) => [path, readFileSync(join(folder, path), "utf8")]),
  );
  const leadsSomewhere = (from: string, link: string): boolean => {
    const { pathname, hash } = new URL(link, `file://${base}${from}`);
    if (!pathname.startsWith(base)) return false;
    const path = decodeURI(pathname).replace(/\/$/, "/index.html").slice(base.length);
    if (hash === "") return existsSync(join(folder, path));
    return pages.get(path)?.includes(` id="${decodeURIComponent(hash.slice(1))}"`) ?? false;
  };
  return [...pages].flatMap(([path, html]) =>
    [...html.matchAll(/<(?:a|img|link|script)\b[^>]*? (?:href|src)="(?![a-z]+:)([^"]*)"/g)]
      .filter(([, link = ""]) => !leadsSomewhere(path, link))
      .map(([, link]) => `${path} has a broken link: ${link}`),
  );
}
