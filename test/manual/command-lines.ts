import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { repositoryRoot } from "../machine.ts";

type Found = readonly (readonly [page: string, text: string])[];

/** Every line of the manual's code blocks that calls `gpumesh`, without its prompt and its comment, in the order of the pages. */
export function commandLines(): Found {
  return inPages("code blocks", (block) =>
    block
      .replaceAll(/\\\n */g, "")
      .split("\n")
      .map((line) =>
        line
          .trim()
          .replace(/^(?:[$#] |sudo )/, "")
          .replace(/ +# .*/, ""),
      )
      .filter((line) => line.startsWith("gpumesh ")),
  );
}

/** Everything that the manual's running text has in backticks. */
export function codeSpans(): Found {
  return inPages("running text", (text) =>
    [...text.matchAll(/`([^`]+)`/g)].map(([, code = ""]) => code.replaceAll(/\s+/g, " ")),
  );
}

function inPages(where: "code blocks" | "running text", find: (text: string) => readonly string[]): Found {
  const pages = ["README.md", ...globSync("docs/*.md", { cwd: repositoryRoot }).toSorted()];
  return pages.flatMap((page) =>
    readFileSync(join(repositoryRoot, page), "utf8")
      .split(/^ *```.*$/m)
      .filter((_, nth) => (nth % 2 === 1) === (where === "code blocks"))
      .flatMap(find)
      .map((text) => [page, text] as const),
  );
}
