import { indexSet } from "../model/index-set.ts";
import { ARRAY_INDEX_MAX } from "../model/job/job-array.ts";
import type { ArrayShape } from "../model/job/job.ts";

/** Slurm's syntax: indexes and ranges, optionally with a step, and after `%` how many run at the same time. */
const ARRAY_PATTERN = /^\d+(?:-\d+(?::\d+)?)?(?:,\d+(?:-\d+(?::\d+)?)?)*(?:%\d+)?$/;
export const ARRAY_TEXT_LENGTH_MAX = 4_096;
const ALLOWED = `indexes from 0 to ${ARRAY_INDEX_MAX} such as 0-999, 0-90:10 or 1,4,7-9; append %50 to run at most 50 at a time`;

export type ParsedArray =
  | { readonly kind: "array"; readonly array: ArrayShape }
  | { readonly kind: "fault"; readonly allowed: string };

export function parseArray(text: string): ParsedArray {
  const fault = (what: string): ParsedArray => ({ kind: "fault", allowed: what });
  if (text.length > ARRAY_TEXT_LENGTH_MAX || !ARRAY_PATTERN.test(text)) return fault(ALLOWED);
  const [list = "", limit] = text.split("%");
  const indexes = new Set<number>();
  for (const part of list.split(",")) {
    const [range = "", step = "1"] = part.split(":");
    const [first = 0, last = first] = range.split("-").map(Number);
    if (Math.max(first, last) > ARRAY_INDEX_MAX) return fault(ALLOWED);
    if (last < first) return fault(`${last}-${first}: the lower index first`);
    if (Number(step) === 0) return fault(`a step of 1 or more in ${part}`);
    for (let index = first; index <= last; index += Number(step)) {
      if (indexes.has(index)) return fault(`each index once; ${index} occurs twice`);
      indexes.add(index);
    }
  }
  const atOnce = limit === undefined ? null : Number(limit);
  if (atOnce === 0) return fault("1 or more after the %");
  return {
    kind: "array",
    array: { indexes: indexSet([...indexes].toSorted((a, b) => a - b)), atOnce },
  };
}
