const MS_PER_DAY = 86_400_000;

/**
 * Formats Unix milliseconds as `2026-05-01T12:00:00Z`, cut to the second, for texts that pure code writes for users.
 * The calendar arithmetic is Howard Hinnant's `civil_from_days` (chrono-compatible low-level date algorithms).
 */
export function formatInstant(unixMs: number): string {
  const days = Math.floor(unixMs / MS_PER_DAY);
  const seconds = Math.floor((unixMs - days * MS_PER_DAY) / 1000);
  const { year, month, day } = civilFromDays(days);
  const time = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60]
    .map(twoDigits)
    .join(":");
  return `${String(year).padStart(4, "0")}-${twoDigits(month)}-${twoDigits(day)}T${time}Z`;
}

/**
 * ISO 8601 and RFC 3339, and the forms that `date`, Python and JavaScript write: with a space, with fractions of a
 * second, with a zone such as `+0100`.
 */
const INSTANT_PATTERN =
  /^(\d{4}-\d\d-\d\d)(?:T|\s+)(\d\d):(\d\d)(?::(\d\d)(?:[.,]\d+)?)?\s?(Z|UTC|GMT|[-+]\d\d(?::?\d\d)?)?$/i;

/** Unix milliseconds of a date and time with its zone, cut to the second; null for any other text. */
export function parseInstant(text: string): number | null {
  const [, date = "", hours, minutes, seconds = 0, zone] = INSTANT_PATTERN.exec(text.trim()) ?? [];
  // Without a zone, the instant would depend on the reader's own zone.
  if (zone === undefined) return null;
  const [year = 0, month = 0, day = 0] = date.split("-").map(Number);
  const midnight = daysFromCivil(year, month, day) * MS_PER_DAY;
  const [zoneHours = 0, zoneMinutes = 0] = (zone.match(/\d\d/g) ?? []).map(Number);
  // Without this check, 30 February would be 2 March.
  const isDay = formatInstant(midnight).startsWith(date);
  const time = (Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds);
  // 24:00 is the end of its day.
  if (!isDay || time * 1_000 > MS_PER_DAY || zoneHours > 23) return null;
  if (Math.max(Number(minutes), Number(seconds), zoneMinutes) > 59) return null;
  const ahead = (zoneHours * 60 + zoneMinutes) * (zone.startsWith("-") ? -1 : 1);
  return midnight + (time - ahead * 60) * 1_000;
}

/** What to write in place of a text that is no instant. */
export function instantAllowed(text: string): string {
  const word = text.trim();
  if (parseInstant(`${word}Z`) !== null) return `a time with a time zone, such as ${word}Z or ${word}+01:00`;
  return "a date and time with its zone, such as 2026-12-24T18:00:00Z or 2026-12-24 19:00+01:00";
}

function daysFromCivil(year: number, month: number, day: number): number {
  const marchYear = month <= 2 ? year - 1 : year;
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const leapDays = Math.floor(marchYear / 4) - Math.floor(marchYear / 100) + Math.floor(marchYear / 400);
  return marchYear * 365 + leapDays + dayOfYear - 719_468;
}

/** Years are counted from 1 March, so that the leap day is the last of its year; an era is 400 such years. */
function civilFromDays(days: number): { year: number; month: number; day: number } {
  const shifted = days + 719_468;
  const era = Math.floor(shifted / 146_097);
  const dayOfEra = shifted - era * 146_097;
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / 146_096)) /
      365,
  );
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const marchMonth = Math.floor((5 * dayOfYear + 2) / 153);
  const month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9;
  return {
    year: yearOfEra + era * 400 + (month <= 2 ? 1 : 0),
    month,
    day: dayOfYear - Math.floor((153 * marchMonth + 2) / 5) + 1,
  };
}

function twoDigits(value: number): string {
  return String(value).padStart(2, "0");
}
