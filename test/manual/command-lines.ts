import type { Page } from "../docs/page.ts";

/** Every line of a page's code blocks that calls `gpumesh`, without its prompt and its comment. */
export function commandLines({ blocks }: Page): readonly string[] {
  return blocks
    .flatMap(({ code }) => code.replaceAll(/\\\n */g, "").split("\n"))
    .map((line) =>
      line
        .trim()
        .replace(/^(?:[$#] |sudo )/, "")
        .replace(/ +# .*/, ""),
    )
    .filter((line) => line.startsWith("gpumesh "));
}
