/** The format of the last release. Only its daemons and attempts work together with today's. */
export const ROLLING_FORMAT = 9;

/** Whether a mesh or an attempt is too old for a rolling upgrade. */
export function isTooOldToRoll({ format = 0 }: { readonly format?: number | undefined }): boolean {
  return format < ROLLING_FORMAT;
}
