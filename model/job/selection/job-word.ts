import { jobId } from "../../ids.ts";
import { nameMatcher } from "../../text/pattern.ts";
import { NAME_PATTERN } from "../../text/resource-name.ts";
import { memberId } from "../job-array.ts";

/** What a word for jobs means. A word of digits, `-` and `_` alone is always made of numbers. */
export type JobWord =
  | { readonly kind: "number"; readonly id: number }
  | { readonly kind: "task"; readonly id: number; readonly array: number }
  /** Jobs by their numbers. */
  | { readonly kind: "range"; readonly first: number; readonly last: number }
  /** Tasks of an array by their indexes. */
  | { readonly kind: "tasks"; readonly array: number; readonly first: number; readonly last: number }
  | { readonly kind: "name" }
  /** `job` is a number or a name. */
  | { readonly kind: "component"; readonly job: string; readonly name: string }
  | { readonly kind: "pattern" }
  | { readonly kind: "fault"; readonly message: string };

/** Twice as long as a name may be. The time of a match grows with it. */
const PATTERN_LENGTH_MAX = 128;

export function parseJobWord(text: string): JobWord {
  const refuse = (message: string): JobWord => ({ kind: "fault", message });
  const [, job, name] = /^([^+]+)\+(\w+)$/.exec(text) ?? [];
  if (job !== undefined && name !== undefined)
    return ["number", "name"].includes(parseJobWord(job).kind)
      ? { kind: "component", job, name }
      : refuse(`${JSON.stringify(text)} is not a component: give one job before the +, e.g. 12+${name}`);
  if (/[^-\d_]/.test(text)) {
    if (NAME_PATTERN.test(text)) return { kind: "name" };
    if (isNamePattern(text)) return { kind: "pattern" };
    return refuse(`${JSON.stringify(text)} is not a job: give its number, e.g. 12, or its name`);
  }
  const parts = /^(?:(\d{1,15})_(?=\d{1,9}(?:-|$)))?(\d{1,15})(?:-(\d{1,15}))?$/.exec(text) ?? [];
  const [array, first, last] = [1, 2, 3].map((nth) =>
    parts[nth] === undefined ? undefined : Number(parts[nth]),
  );
  if (first === undefined || (array ?? last ?? first) === 0)
    return refuse(
      `${JSON.stringify(text)} is not a job id: give its number, e.g. 12, or 12_7 for task 7 of array 12`,
    );
  if (last === undefined)
    return array === undefined
      ? { kind: "number", id: first }
      : { kind: "task", id: memberId(jobId(array), first), array };
  if (first > last) return refuse(`${text}: give the lower number first`);
  return array === undefined ? { kind: "range", first, last } : { kind: "tasks", array, first, last };
}

/** Whether the word names one job, component, array or sweep. */
export function namesOne({ kind }: JobWord): boolean {
  return kind === "number" || kind === "task" || kind === "name" || kind === "component";
}

/** For a command that takes only whole jobs; null if the word names no component. */
export function whyNotWhole(word: JobWord): string | null {
  if (word.kind !== "component") return null;
  return `${word.job}+${word.name} is one component, but this command acts on the whole job: give ${word.job}`;
}

/** Whether a user and states may narrow the word. A range of tasks names its array, so it is no filter. */
export function isFilterWord({ kind }: JobWord): boolean {
  return kind === "range" || kind === "pattern";
}

/** Whether the text is a name with `*` or `?` in it. */
export function isNamePattern(text: string): boolean {
  return text.length <= PATTERN_LENGTH_MAX && /^[-.\w*?]+$/.test(text) && /[*?]/.test(text);
}

/** A test for names, from names and patterns. Without any, all names pass. */
export function matchNames(words: readonly string[] = []): (name: string) => boolean {
  const [names, patterns] = [new Set(words), words.filter(isNamePattern).map(nameMatcher)];
  return (name) => names.size === 0 || names.has(name) || patterns.some((matches) => matches(name));
}
