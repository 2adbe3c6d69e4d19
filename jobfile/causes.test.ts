import { expect, it } from "vitest";
import { describeFault, type Fault } from "../model/fault.ts";
import { parseJobFile } from "./parse-job-file.ts";
import { parsePoolFile } from "./pool-file.ts";
import { fileToKeep } from "./sweep/sweep-file.ts";

const toolkit = "customToolkitSettings: {commandLine: x}\n";

/** Texts that users save or type instead of YAML or JSON, each with its first fault. */
it.each([
  [`name:\u00A0a\nnodeCount: 2\n${toolkit}`, "line 1, column 6: found a non-breaking space (U+00A0)"],
  [`name: a\n\u00A0\u00A0nodeCount: 2\n${toolkit}`, "an unknown property with a non-breaking space"],
  [`name: a\nnodeCount：2\n${toolkit}`, "line 2, column 10: found a full-width character (U+FF1A)"],
  [`environmentVariables:\n– name: A\n  value: b\n${toolkit}`, "line 2, column 1: found a typographic dash"],
  [`name: “a”\n${toolkit}`, 'name: found "“a”" with a typographic quotation mark (U+201C)'],
  [`{“name”: "a", ${toolkit}}`, "“name”: found an unknown property with a typographic quotation mark"],
  [`na\u200Bme: a\n${toolkit}`, "an unknown property with an invisible character (U+200B)"],
  [
    "customToolkitSettings:\n\tcommandLine: x",
    "line 2, column 1: found a tab in the indentation; allowed: spaces",
  ],
  [`nodeCount = 2\n${toolkit}`, "line 1, column 1: found a line that does not start with NAME:"],
  [`name: a: b\n${toolkit}`, "line 1, column 7: found a second colon"],
  ["", "job file: found an empty file"],
  ["# nothing yet\n", "job file: found no properties"],
  [`// mine\n${toolkit}`, "line 1, column 1: found a line that begins with //; allowed: # before a comment"],
  [`{ // mine\n${toolkit}}`, "found a comment of JSON in YAML; allowed: # before a comment"],
  ['customToolkitSettings: {commandLine: "a b" -c}', "column 44: found more text after a closing quote"],
  ['customToolkitSettings: {commandLine: "a\\d"}', "found Invalid escape sequence \\d; allowed: \\\\ for a"],
  [`{"nodeCount": 2 "name": "a"}`, "line 1, column 15: found two properties without a comma"],
  [`{${toolkit}}}`, "line 2, column 2: found a closing bracket without an opening one"],
  [`{name: a,, ${toolkit}}`, "column 10: found an extra comma"],
  [`{"name": -, ${toolkit}}`, "column 10: found a - that begins a list"],
  [`hangAfter: -\n${toolkit}`, "column 12: found a - that begins a list"],
  [
    "customToolkitSettings: {commandLine: echo a[1]}",
    "found a bracket inside an unquoted value; allowed: quotes",
  ],
  ["customToolkitSettings:\n  commandLine: > a\n   b", "column 18: found text after | or >"],
  [
    "customToolkitSettings:\n  commandLine: |\n  a\n",
    "line 3, column 3: found a line that does not fit the structure",
  ],
  [`${JSON.stringify({ name: "a" })}\n{}`, "line 2, column 1: found more text after a closing"],
  [`nodeCount: {{ nodes }}\n${toolkit}`, "line 1, column 13: found an unfilled template placeholder, {{"],
  [`name: "a "\n${toolkit}`, 'name: found "a " with a space before or after it'],
  [`command: |\n  ${"a".repeat(33_000)}\n`, 'aaa..."; allowed: a command line: 1 to 32768 characters'],
  [`name: "${"a".repeat(61)} "\n${toolkit}`, 'aaa..." with a space before or after it'],
  [`array: 0–9\n${toolkit}`, 'array: found "0–9" with a typographic dash (U+2013)'],
  [`${toolkit}---\n${toolkit}`, "job file: found 2 documents, with --- between them; allowed: one"],
  ["<!DOCTYPE html>\n<html>", "job file: found a web page"],
  [`\`\`\`yaml\n${toolkit}\`\`\`\n`, "job file: found a Markdown fence"],
  [`name: "${"a".repeat(80)}\\0"\n${toolkit}`, 'aaa..." with a NUL character (U+0000)'],
  ["{\\rtf1\\ansi\n{\\fonttbl}}", "job file: found rich text (RTF)"],
  [`name: Z\uFFFDrich\n${toolkit}`, "line 1, column 8: found a character that could not be decoded"],
  ["\uFFFD\uFFFDn\0a\0", "line 1, column 1: found a character that could not be decoded"],
  [`# \0\n${toolkit}`, "line 1, column 3: found a NUL character"],
  [
    `name: a\nparameters: {}\njob: {}`,
    "job file: found a sweep file; allowed: a job file; for this file, use: gpumesh sweep create",
  ],
  [
    "healthChecks: []",
    "job file: found a pool file; allowed: a job file; for this file, use: gpumesh pool set",
  ],
])("names the cause: %j", (text, fault) => {
  const parsed = parseJobFile(text);
  const [first = ""] = parsed.kind === "faults" ? parsed.faults.map(describeFault) : [];
  expect(first).toContain(fault);
});

it("does not mention odd characters beside a fault with another cause", () => {
  const says = (text: string): readonly string[] => {
    const parsed = parseJobFile(text);
    return parsed.kind === "faults" ? parsed.faults.map(describeFault) : [];
  };
  expect(says(`# It’s “mine”\nname: a: b\n${toolkit}`)).toEqual([
    expect.stringMatching(/^line 2, column 7: found a second colon/),
  ]);
  expect(says(`# It’s mine\nname:\u00A0a\nnodeCount: 2\n${toolkit}`)).toEqual([
    expect.stringMatching(/^line 2, column 6: found a non-breaking space/),
  ]);
});

it("reports the first of many faults, also for sweeps and pools", () => {
  const twice = "a: 1\n".repeat(5_000);
  for (const read of [parseJobFile, parsePoolFile, fileToKeep]) {
    const { faults } = read(twice) as { readonly faults: readonly Fault[] };
    expect(faults).toHaveLength(101);
    expect(faults.at(-1)?.found).toBe("4899 more faults");
  }
});

it.each([
  ["with a byte order mark", `\uFEFFname: a\n${toolkit}`],
  ["with the ends of lines of Windows", `name: a\r\n${toolkit.replace("\n", "\r\n")}`],
  ["with those of old Macs", `name: a\r${toolkit.replace("\n", "\r")}`],
  ["with those of Windows made twice", `name: a # b\r\r\n${toolkit.replace("\n", "\r\r\n")}`],
  ["with a single one of old Macs", `name: a # b\r${toolkit}`],
  ["with --- before and after it", `---\nname: a\n${toolkit}---\n`],
  ["with a tab in JSON", `{\n\t"name": "a",\n\t${toolkit}}`],
])("takes a file %s", (_, text) => {
  expect(parseJobFile(text)).toMatchObject({
    job: { name: "a", customToolkitSettings: { commandLine: "x" } },
  });
});

it("tells sweeps, pools and jobs apart", () => {
  expect(fileToKeep(toolkit)).toMatchObject({ faults: [{ found: "a job file" }] });
  expect(parsePoolFile(toolkit)).toMatchObject({ faults: [{ found: "a job file" }] });
  expect(parsePoolFile("{}")).toMatchObject({ kind: "pool" });
});
