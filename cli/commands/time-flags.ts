import { durationAllowed } from "../../model/text/duration.ts";
import { instantAllowed, parseInstant } from "../../model/text/instant.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { parseSpan } from "../output/times.ts";

/** The milliseconds of a flag that takes a time span. Throws a usage error for other text. */
export function spanOf(flag: string, text: string): number {
  return parseSpan(text) ?? fault(flag, text, durationAllowed(text));
}

/** The Unix milliseconds of a flag that takes a point in time. Throws a usage error for other text. */
export function instantOf(flag: string, text: string): number {
  return parseInstant(text) ?? fault(flag, text, instantAllowed(text));
}

/**
 * As `instantOf`, but also takes a day, which begins at midnight UTC, and a time span, which counts back from `now` (Unix
 * ms).
 */
export function beginOf(flag: string, text: string, now: number): number {
  const agoMs = parseSpan(text.replace(/ ago$/, ""));
  if (agoMs !== null) return now - agoMs;
  const next = `${instantAllowed(text)}, a day such as 2026-12-24, or how long ago, such as 10m`;
  return parseInstant(text) ?? parseInstant(`${text.trim()}T00:00:00Z`) ?? fault(flag, text, next);
}

/** As `instantOf`, but also takes a time span, which counts from `from` (Unix ms). */
export function endOf(flag: string, text: string, from: number): number {
  const lastsMs = parseSpan(text);
  const next = `${instantAllowed(text)}, or a duration such as 8h`;
  return lastsMs === null ? (parseInstant(text) ?? fault(flag, text, next)) : from + lastsMs;
}

function fault(flag: string, text: string, next: string): never {
  throw new CliError(`${flag} ${JSON.stringify(text)}: give ${next}`, EXIT.usage);
}
