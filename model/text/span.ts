const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const UNITS = [
  ["d", DAY],
  ["h", HOUR],
  ["m", MINUTE],
  ["s", SECOND],
] as const;

/** A time span in its two largest units, e.g. `2h05m`, `3d4h`, `12s`; never negative. */
export function span(ms: number): string {
  const whole = Math.max(0, ms);
  const index = UNITS.findIndex(([, size]) => whole >= size);
  if (index === -1) return "0s";
  const [unit, size] = UNITS[index] ?? UNITS[3];
  const major = `${Math.floor(whole / size)}${unit}`;
  const next = UNITS[index + 1];
  if (next === undefined) return major;
  const minor = Math.floor((whole % size) / next[1]);
  return minor === 0 ? major : `${major}${minor}${next[0]}`;
}
