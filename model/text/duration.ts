const SECONDS = { w: 604_800, d: 86_400, h: 3_600, m: 60, s: 1 } as const;

const count = String.raw`(\d{1,9}(?:\.\d{1,3})?)`;
/** Go's form, which Kubernetes and Docker also accept, extended by days, weeks and units in words. */
const inUnits = new RegExp(
  String.raw`${count} ?(w(?:eeks?)?|d(?:ays?)?|h(?:rs?|ours?)?|m(?:ins?|inutes?)?|s(?:ecs?|econds?)?)(?:,? |(?=\d)|$)`,
  "giy",
);
/** ISO 8601 without years and months, which have no fixed length. */
const iso = new RegExp(
  `^P(?=\\d|T\\d)(?:${count}W)?(?:${count}D)?(?:T(?=\\d)(?:${count}H)?(?:${count}M)?(?:${count}S)?)?$`,
);
/**
 * .NET's TimeSpan, `[d.]hh:mm:ss`, and Slurm's `d-hh:mm:ss`. Batch AI wrote a TimeSpan in files, and its command line
 * printed it as `7 days, 0:00:00`. `24:00:00` means 24 hours, as in Slurm and unlike .NET.
 */
const CLOCK = /^(?:(\d{1,7})(?:[-.:]| days?, ))?(\d{1,4}):(\d{1,2}):(\d{1,2})$/;
/** The usual form of a grace period, which the scheduler reads for each job that it might preempt. */
const PLAIN_SECONDS = /^\d{1,9}s$/;

/** Whole seconds of a duration in any of these forms; null for any other text, and for fractions of a second. */
export function durationSeconds(text: string): number | null {
  if (PLAIN_SECONDS.test(text)) return Number.parseInt(text, 10);
  const word = text.trim().replaceAll(/\s/g, " ");
  const [, ...isoCounts] = iso.exec(word) ?? [];
  const [, ...clockCounts] = CLOCK.exec(word) ?? [];
  // Some tools read 3M as three months.
  const parts = /\dM\b/.test(word) ? [] : [...word.matchAll(inUnits)];
  const isWhole = parts.reduce((length, [part]) => length + part.length, 0) === word.length;
  const counts = [
    ...isoCounts.map((number, nth) => [number, "wdhms"[nth]] as const),
    ...clockCounts.map((number, nth) => [number, "dhms"[nth]] as const),
    ...(isWhole ? parts.map(([, number, unit]) => [number, unit?.[0]?.toLowerCase()] as const) : []),
  ];
  if (counts.length === 0) return null;
  const seconds = counts.reduce(
    (sum, [number = "0", unit]) => sum + Number(number) * SECONDS[unit as keyof typeof SECONDS],
    0,
  );
  const rounded = Math.round(seconds * 1_000) / 1_000;
  return Number.isInteger(rounded) ? rounded : null;
}

/** What to write in place of a text that is no duration. For an ambiguous text it names both meanings. */
export function durationAllowed(text: string): string {
  const [, first, second] = /^(\d+):(\d+)$/.exec(text.trim()) ?? [];
  if (second !== undefined)
    return `${first}h${second}m or ${first}m${second}s, because ${first}:${second} is ambiguous`;
  if (/^0*[1-9]\d*$/.test(text.trim()))
    return `a number with a unit, such as ${text.trim()}s or ${text.trim()}m`;
  return "a duration such as 90m, 12h, PT12H, 12:00:00 or 1.00:00:00";
}

/** The ISO 8601 form of a duration, e.g. `P7D` or `PT1H30M`. */
export function isoDuration(totalSeconds: number): string {
  const days = Math.floor(totalSeconds / 86_400);
  const parts = [
    [Math.floor(totalSeconds / 3_600) % 24, "H"],
    [Math.floor(totalSeconds / 60) % 60, "M"],
    [totalSeconds % 60, "S"],
  ] as const;
  const time = parts.map(([amount, unit]) => (amount === 0 ? "" : `${amount}${unit}`)).join("");
  return `P${days === 0 ? "" : `${days}D`}${time === "" ? "" : `T${time}`}`;
}
