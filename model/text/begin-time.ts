import { durationSeconds } from "./duration.ts";
import { instantAllowed, parseInstant } from "./instant.ts";

/** The end of the year 9999, after which an instant has no text. */
const INSTANT_MS_MAX = 253_402_300_799_000;

/** Unix ms of an instant, of `now`, or of a duration from now: `2h`, `+2h` or Slurm's `now+2hours`. Null for other text. */
export function parseBeginTime(text: string, now: number): number | null {
  const word = text.trim();
  const seconds = /^now$/i.test(word) ? 0 : durationSeconds(word.replace(/^(?:now ?)?\+/i, ""));
  if (seconds === null) return parseInstant(word);
  const at = now + seconds * 1_000;
  return at <= INSTANT_MS_MAX ? at : null;
}

export function beginTimeAllowed(text: string): string {
  return `${instantAllowed(text)}, or a delay from now, such as 2h`;
}
