import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import type { Trial__Output as Trial } from "../proto/gen/gpumesh/v1/Trial.ts";

const UNITS = [
  ["d", 86_400],
  ["h", 3_600],
  ["m", 60],
  ["s", 1],
] as const;

/** A time span in its two largest units, e.g. `2h 5m`; never negative. */
export function span(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const first = UNITS.findIndex(([, size]) => seconds >= size);
  if (first < 0) return "0s";
  return UNITS.slice(first, first + 2)
    .map(([unit, size], index) => [
      Math.floor((index === 0 ? seconds : seconds % (UNITS[first]?.[1] ?? 1)) / size),
      unit,
    ])
    .filter(([count]) => count !== 0)
    .map((part) => part.join(""))
    .join(" ");
}

/** Its number, or `12_7` for task 7 of array 12. */
export function jobNumber({ id, member, component }: Pick<Job, "id" | "member" | "component">): string {
  return member === null ? (component?.label ?? String(id)) : `${member.arrayId}_${member.index}`;
}

export function hasEnded({ state }: Pick<Job, "state">): boolean {
  return ["succeeded", "failed", "cancelled"].includes(state);
}

/** What makes a trial differ from the others of its sweep, e.g. `LR=0.1 BATCH=32`. */
export function parametersOf({ parameters }: Pick<Trial, "parameters">): string {
  return Object.entries(parameters)
    .map((pair) => pair.join("="))
    .join(" ");
}

/** A number with its noun, e.g. `1 node`, `3 nodes`. */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? "" : "s"}`;
}

/** A number with at most four significant digits. */
export function short(value: number): string {
  return String(Number(value.toPrecision(4)));
}

/** A size in its unit, e.g. `1.5 kB`. */
export function size(bytes: number): string {
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  const value = bytes / 1_000 ** power;
  return `${power === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

/** An amount of memory; empty for 0, which stands for an unknown one. */
export function memory(mebibytes: number): string {
  if (mebibytes === 0) return "";
  return mebibytes < 1_024 ? `${mebibytes} MiB` : `${Math.round(mebibytes / 1_024)} GiB`;
}

/** A moment in the user's own time zone; empty for 0. */
export function time(ms: number): string {
  return ms === 0 ? "" : new Date(ms).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });
}

/** Whether the text contains each word of the query, in any case and order. */
export function hasWords(text: string, query: string): boolean {
  const lower = text.toLowerCase();
  return query
    .toLowerCase()
    .split(/\s+/)
    .every((word) => lower.includes(word));
}

/** The distance to a moment. Seconds count only in the first minute, so that lists stand still. */
export function relativeTime(aheadMs: number): string {
  const ms = Math.abs(aheadMs);
  const text = span(ms < 60_000 ? ms : ms - (ms % 60_000));
  return aheadMs >= 1_000 ? `in ${text}` : `${text} ago`;
}

/** A text of the mesh with its times in the user's time zone. A program's error stays as it was printed. */
export function withLocalTimes(text: string): string {
  return text.replaceAll(/exited with code .*|([\d-]{10}T[\d:]{8}Z)/gs, (match, instant?: string) => {
    const ms = Date.parse(instant ?? "");
    return ms > 0 ? time(ms) : match;
  });
}
