import { describe, expect, it } from "vitest";
import { exampleFaults } from "./docs/example-files.ts";
import { findAdvice, whyRefused } from "./docs/advice.ts";
import { readHelp, type Help } from "./docs/help.ts";
import { findLinks, findPagePaths, linkTargets } from "./docs/links.ts";
import { findMentions, unknownWords } from "./docs/mentions.ts";
import { parsePage, readManual, type Page } from "./docs/page.ts";
import { REFERENCE_PAGES } from "./docs/reference.ts";
import { repositoryRoot } from "./machine.ts";
import { isCode, isTestCode, readProject, type SourceFile } from "./tidy/source-file.ts";

// Checks of the documentation that need no daemon. test/manual runs its commands.

const files = readProject(repositoryRoot);
const pages = files.filter(({ path }) => path.endsWith(".md")).map(parsePage);
const targets = linkTargets(files);
const isMissing = (target: string): boolean => !targets.has(target);

describe("the documentation", () => {
  it.each(Object.entries(REFERENCE_PAGES))("has an up-to-date %s", async (path, render) => {
    expect(pageAt(path).text, "run npm run docs").toBe(await render());
  });

  it("names each argument and option under its command, or under the short form", async () => {
    const sections = pageAt("docs/reference/cli.md").prose.split(/^#+ /m);
    const textOf = (command: string): string => {
      const text = sections.find((section) => section.startsWith(`${command}\n`)) ?? "";
      const [, shortForm] = /^The same as \[`(.*)`\]/m.exec(text) ?? [];
      return shortForm === undefined ? text : textOf(shortForm);
    };
    const missing = ({ command, parameters, subcommands }: Help): readonly string[] => {
      const words = new Set((textOf(command) + textOf("Global options")).match(/(?<=`|, )[\w-]+/g));
      const names = parameters.map(([term]) => /--[\w-]+/.exec(term)?.[0] ?? term);
      return [
        ...names.filter((name) => !words.has(name)).map((name) => `${command} ${name}`),
        ...subcommands.flatMap(missing),
      ];
    };
    expect(missing(await readHelp())).toEqual([]);
  });

  it("links only to files, images and headings that exist", () => {
    expect(collect(pages, (page) => findLinks(page).filter(isMissing))).toEqual([]);
  });

  it("has each page that a message or a comment names", () => {
    // The tests in test/tidy make up projects.
    const sources = files.filter(({ path }) => !/^test\/tidy\/.*\.test\.ts$/.test(path));
    expect(collect(sources, (file) => findPagePaths(file).filter(isMissing))).toEqual([]);
  });

  it("lists each page in its contents", () => {
    const contents = pageAt("docs/README.md");
    const listed = new Set([contents.path, ...findLinks(contents).map((link) => link.replace(/#.*/, ""))]);
    expect(
      pages.map(({ path }) => path).filter((path) => path.startsWith("docs/") && !listed.has(path)),
    ).toEqual([]);
  });

  it("gives properties their short names in the guides", () => {
    const longNames = /\b(?:maxWallClockTime|nodeCount|gpusPerNode)\b/g;
    const guides = pages.filter(({ path }) => /^docs\/(?:jobs|operating|slurm)\//.test(path));
    expect(collect(guides, ({ prose }) => prose.match(longNames) ?? [])).toEqual([]);
  });

  it("names releases only in the changelog and on the page on upgrades", () => {
    const others = pages.filter(
      ({ path }) => /^(?:docs\/|README)/.test(path) && path !== "docs/operating/upgrade.md",
    );
    expect(
      collect(others, ({ prose }) => prose.match(/(?<![\d.]|jobqueue |JAX )0\.\d\.0(?!\.?\d)/g) ?? []),
    ).toEqual([]);
  });

  it("shows only valid job, sweep and pool files", async () => {
    for (const { path, blocks } of pages)
      for (const { code } of blocks.filter(({ language }) => language === "yaml"))
        expect.soft(await exampleFaults(code), path).toEqual([]);
  });

  it("names only commands and options that exist", async () => {
    const [help, manual] = [await readHelp(), readManual()];
    expect(manual.flatMap((page) => findMentions(page, help)).length).toBeGreaterThan(100);
    const unknown = collect(manual, (page) =>
      findMentions(page, help).flatMap((code) =>
        unknownWords(code, help).map((word) => `${word} in ${code}`),
      ),
    );
    expect(unknown).toEqual([]);
  });
});

it("the CLI's parser takes each command that a message advises", async () => {
  const help = await readHelp();
  const sources = files.filter(({ path }) => isCode(path) && !isTestCode(path));
  expect(sources.flatMap((file) => findAdvice(file, help)).length).toBeGreaterThan(100);
  const refused = [];
  for (const file of sources)
    for (const advice of findAdvice(file, help)) {
      const why = await whyRefused(advice, help);
      if (why !== null) refused.push(`${file.path}: ${advice}: ${why}`);
    }
  expect(refused).toEqual([]);
});

describe("the checks notice", () => {
  it.each([
    ["to see it: gpumesh job show ${id}, or gpumesh doctor says why", null],
    ["gpumesh job resume ${id}", "unknown command"],
    ["gpumesh job cancel ${id} --force", "unknown option"],
    ["gpumesh job rerun ${id} --failed --resume", "cannot be used with"],
    ["gpumesh job files cat ${id}", "missing required argument"],
    ["gpumesh job show ${id} --output yml", "is invalid"],
  ])("advice that the CLI refuses: %s", async (text, fault) => {
    const help = await readHelp();
    const [advice = ""] = findAdvice({ path: "a.ts", text }, help);
    expect(await whyRefused(advice, help)).toEqual(fault && expect.stringContaining(fault));
  });

  it("a broken link, anchor or image, but none in code", () => {
    const page = parsePage({
      path: "a/b.md",
      text: [
        "# The `job`'s end\n## Again\n## Again",
        "[1](#the-jobs-end) [2](../a/b.md#again-1) [3](../a/) [4](https://example.com) `[5](code.md)`",
        "```sh\n# comment\n[6](block.md)\n```",
        "[7](#comment) [8](../c.md) ![9](d.png)",
      ].join("\n"),
    });
    const known = linkTargets([page]);
    expect(findLinks(page).filter((link) => !known.has(link))).toEqual(["a/b.md#comment", "c.md", "a/d.png"]);
  });

  it.each([
    "gpus: 1\nnodse: 2",
    "command: x\ntime: soon",
    "order: size",
    "name: s\nparameters: {A: {values: [1]}}\njob: {}",
    "a: [",
  ])("the fault of %j", async (text) => {
    expect(await exampleFaults(text)).not.toEqual([]);
  });

  it("a wrong command or option", async () => {
    const help = await readHelp();
    expect(unknownWords("gpumesh job cancle 12", help)).toEqual(["cancle"]);
    expect(unknownWords("job cancel 12 --no", help)).toEqual(["--no"]);
  });
});

function pageAt(path: string): Page {
  const page = pages.find((each) => each.path === path);
  if (page === undefined) throw new Error(`${path} is missing`);
  return page;
}

function collect<File extends SourceFile>(
  all: readonly File[],
  find: (file: File) => readonly string[],
): readonly string[] {
  return all.flatMap((file) => find(file).map((finding) => `${file.path}: ${finding}`));
}
