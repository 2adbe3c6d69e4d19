import { expect } from "vitest";
import type { Page } from "../docs/page.ts";

/** A command of the manual, and the lines of its output that the page shows. */
export interface Step {
  readonly command: string;
  readonly shown: readonly string[];
}

/** The steps of each block of the language `console`. `...` stands for lines that are left out. */
export function transcripts({ blocks }: Page): readonly (readonly Step[])[] {
  return blocks
    .filter(({ language }) => language === "console")
    .map(({ code }) =>
      code
        .replaceAll(/\\\n */g, "")
        .split(/^\$ /m)
        .slice(1)
        .map(parseStep),
    );
}

/** The output must have each line that the page shows, apart from numbers. */
export function expectShown({ command, shown }: Step, output: string): void {
  expect
    .soft(output.split("\n").map(comparable), `$ ${command}\n${output}`)
    .toEqual(expect.arrayContaining(shown.map(comparable)));
}

function parseStep(text: string): Step {
  const [command = "", ...lines] = text.trimEnd().split("\n");
  return { command, shown: lines.filter((line) => line !== "...") };
}

function comparable(line: string): string {
  return line
    .replaceAll(/\d[\d.]*(?: ?m?s\b|-dev)?/g, "N")
    .replaceAll(/\s+/g, " ")
    .trim();
}
