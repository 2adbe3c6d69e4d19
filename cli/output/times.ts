import { durationSeconds } from "../../model/text/duration.ts";
import { formatInstant } from "../../model/text/instant.ts";

export { span } from "../../model/text/span.ts";

/** An instant in UTC, e.g. `2026-05-01T12:00:00Z`; `-` for one that is not set (0). */
export function instant(unixMs: number): string {
  return unixMs === 0 ? "-" : formatInstant(unixMs);
}

/** The milliseconds of a duration, in any form that a job file may have; null for any other text. */
export function parseSpan(text: string): number | null {
  const seconds = durationSeconds(text);
  return seconds === null ? null : seconds * 1_000;
}
