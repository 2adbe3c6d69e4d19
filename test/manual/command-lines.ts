import type { Page } from "../docs/page.ts";

/** Every line of a page's code blocks that calls `gpumesh`, without its prompt and its comment. Transcripts have their own test. */
export function commandLines({ blocks }: Page): readonly string[] {
  return blocks
    .filter(({ language }) => language !== "console")
    .flatMap(({ code }) => code.replaceAll(/\\\n */g, "").split("\n"))
    .map((line) =>
      line
        .trim()
        .replace(/^(?:[$#] |sudo )/, "")
        .replace(/ +# .*/, ""),
    )
    .filter((line) => line.startsWith("gpumesh "));
}
