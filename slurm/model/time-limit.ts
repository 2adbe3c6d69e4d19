export const TIME_FORMATS = "M, M:S, H:M:S, D-H, D-H:M or D-H:M:S";

/** The seconds of a time limit, rounded up to minutes (sbatch(1), `--time`). Infinity for none; null for other text. */
export function parseTimeLimit(text: string): number | null {
  if (/^(?:infinite|unlimited|-1)$/i.test(text)) return Infinity;
  const [, days, clock] = /^(?:(\d{1,9})-)?(\d{1,9}(?::\d{1,9}){0,2})$/.exec(text) ?? [];
  if (clock === undefined) return null;
  const fields = clock.split(":").map(Number);
  const [hours = 0, minutes = 0, seconds = 0] =
    days === undefined && fields.length < 3 ? [0, ...fields] : fields;
  return 60 * ((Number(days ?? 0) * 24 + hours) * 60 + minutes + Math.ceil(seconds / 60)) || Infinity;
}
