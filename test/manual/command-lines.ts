import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../machine.ts";

/** Every line of the manual's code blocks that calls `gpumesh`, without its prompt and its comment, in the order of the pages. */
export function commandLines(): readonly (readonly [page: string, line: string])[] {
  const pages = ["README.md", ...globSync("docs/*.md", { cwd: repositoryRoot }).toSorted()];
  return pages.flatMap((page) =>
    readFileSync(join(repositoryRoot, page), "utf8")
      .split(/^ *```.*$/m)
      .filter((_, nth) => nth % 2 === 1)
      .flatMap((block) => block.replaceAll(/\\\n */g, "").split("\n"))
      .map((line) =>
        line
          .trim()
          .replace(/^(?:[$#] |sudo )/, "")
          .replace(/ +# .*/, ""),
      )
      .filter((line) => line.startsWith("gpumesh "))
      .map((line) => [page, line] as const),
  );
}
