import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { cliProgram } from "../programs.ts";
import { codeSpans } from "./command-lines.ts";

// Running text names commands in parts, as in `job cancel --now`. These cannot be run, but their words must exist.

const helps = new Map<string, string>();
const groups = subcommandsOf([]);
/** These also name commands of `az batchai` and of Node, so only what begins with `gpumesh` counts. */
const mixedPages = ["docs/from-batch-ai.md", "docs/benchmarks.md"];
const mentions = codeSpans().filter(([page, code]) => {
  const [first = "", second] = code.split(" ");
  return (
    second !== undefined && (first === "gpumesh" || (groups.includes(first) && !mixedPages.includes(page)))
  );
});

it("the commands and options that running text names exist", () => {
  expect(mentions.length).toBeGreaterThan(100);
  expect(
    mentions.flatMap(([page, code]) => unknownIn(code).map((word) => `${page}: ${word} in ${code}`)),
  ).toEqual([]);
});

it("a wrong command or option is noticed", () => {
  expect(["gpumesh job cancle 12", "job cancel 12 --no"].map(unknownIn)).toEqual([["cancle"], ["--no"]]);
});

function unknownIn(code: string): readonly string[] {
  const words = code
    .replace(/^gpumesh | (?:--|\|) .*/g, "")
    .replace(/^-o json /, "")
    .split(" ");
  const path: string[] = [];
  for (const word of words) {
    const known = subcommandsOf(path);
    if (known.length === 0 || !/^[a-z][a-z-]*$/.test(word)) break;
    if (!known.includes(word)) return [word];
    path.push(word);
  }
  const options: readonly string[] = helpOf(path).match(/(?<=^ {2}(?:-\w, )?)--?[\w-]+/gm) ?? [];
  return words.filter((word) => /^--?[a-z][a-z-]*$/.test(word) && !options.includes(word));
}

function subcommandsOf(path: readonly string[]): readonly string[] {
  const [listed = ""] = /^(?:\w+ )?commands:$.*/ims.exec(helpOf(path)) ?? [];
  return listed.match(/(?<=^ {2})[a-z][a-z-]*/gm) ?? [];
}

function helpOf(path: readonly string[]): string {
  const help =
    helps.get(path.join(" ")) ??
    execFileSync(process.execPath, [cliProgram, ...path, "--help"], { encoding: "utf8" });
  helps.set(path.join(" "), help);
  return help;
}
