export const INSTANT_FORMATS =
  "YYYY-MM-DD[THH:MM[:SS]], MM/DD[/YY], HH:MM[:SS], today, tomorrow or now[{+|-}COUNT[minutes|hours|days|weeks]]";

const UNIT_SECONDS = Object.entries({ seconds: 1, minutes: 60, hours: 3_600, days: 86_400, weeks: 604_800 });
const NAMED_TIMES = new Map(
  Object.entries({ midnight: "0:00", elevenses: "11:00", noon: "12:00", fika: "15:00", teatime: "16:00" }),
);

/**
 * Unix ms of a local time as in sbatch(1), `--begin`, and sacct(1), `--starttime`; null for other text.
 *
 * @param day of a time without a date: with `next`, one that has passed is tomorrow's
 */
export function parseSlurmInstant(text: string, now: number, day: "next" | "today" = "next"): number | null {
  const word = text.trim().toLowerCase();
  if (word.startsWith("now")) {
    const [whole, count = 0, unit = ""] = /^now(?:([+-]\d{1,7}) ?([a-z]*))?$/.exec(word) ?? [];
    const [, seconds] = UNIT_SECONDS.find(([name]) => name.startsWith(unit)) ?? [];
    return whole === undefined || seconds === undefined ? null : now + Number(count) * seconds * 1_000;
  }
  const [, date, rest = word] =
    /^(today|tomorrow|\d{4}-\d\d-\d\d|\d\d[/.]?\d\d(?:[/.]?\d\d)?)[-t ]?(.*)$/.exec(word) ?? [];
  const clock = date !== undefined && rest === "" ? "0:00" : (NAMED_TIMES.get(rest) ?? rest);
  const [, hour, minute, second = 0, half] =
    /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))? ?([ap]m)?$/.exec(clock) ?? [];
  const at = parseDay(date ?? "today", new Date(now));
  if (hour === undefined || at === null) return null;
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === "pm" ? 12 : 0);
  at.setHours(hours, Number(minute), Number(second), 0);
  return date === undefined && day === "next" && at.getTime() < now
    ? at.setDate(at.getDate() + 1)
    : at.getTime();
}

function parseDay(text: string, today: Date): Date | null {
  if (text === "today") return today;
  if (text === "tomorrow") return new Date(today.getFullYear(), today.getMonth(), today.getDate() + 1);
  const [first, second, third = today.getFullYear() - 2000] =
    text.match(/\d{4}(?=-)|\d\d/g)?.map(Number) ?? [];
  const [year = 0, month = 0, day] = text.includes("-")
    ? [first, second, third]
    : [2000 + third, first, second];
  const date = new Date(year, month - 1, day);
  return date.getMonth() === month - 1 ? date : null;
}

/** Local time, as `2026-01-20T12:34:00`. */
export function formatSlurmInstant(ms: number): string {
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
}
