import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { repositoryRoot } from "../../machine.ts";

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/**
 * Tests that a page has each phrase. Build the phrases from the code's constants, so that a changed constant names the
 * pages to change. Line breaks, bold type and the targets of links do not count.
 */
export function itStates(path: string, phrases: readonly string[]): void {
  it(`${path} states the numbers of the code`, () => {
    const markdown = readFileSync(join(repositoryRoot, path), "utf8");
    expect(missingPhrases(markdown, phrases)).toEqual([]);
  });
}

export function missingPhrases(markdown: string, phrases: readonly string[]): readonly string[] {
  const text = markdown
    .replaceAll(/\[([^[\]]*)\]\([^)]*\)/g, "$1")
    .replaceAll("**", "")
    .replaceAll(/\s+/g, " ");
  return phrases.filter((phrase) => !standingAlone(phrase).test(text));
}

/** "5 minutes" must not be found in "15 minutes" or in "1.5 minutes", nor "at most 1" in "at most 1,000". */
function standingAlone(phrase: string): RegExp {
  const escaped = phrase.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  return new RegExp(String.raw`(?<!\d[.,]?)${escaped}(?![.,]?\d)`);
}

export const count = (amount: number): string => amount.toLocaleString("en-US");
export const percent = (share: number): string => `${count(share * 100)} %`;
export const seconds = (ms: number): string => `${count(ms / 1_000)} s`;
export const minutes = (ms: number): string => withUnit(ms / MINUTE_MS, "minute");
export const hours = (ms: number): string => withUnit(ms / HOUR_MS, "hour");
export const days = (ms: number): string => withUnit(ms / DAY_MS, "day");
export const mebibytes = (bytes: number): string => `${count(bytes / 2 ** 20)} MiB`;
export const gibibytes = (bytes: number): string => `${count(bytes / 2 ** 30)} GiB`;

function withUnit(amount: number, unit: string): string {
  return `${count(amount)} ${unit}${amount === 1 ? "" : "s"}`;
}
