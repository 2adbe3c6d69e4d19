export interface FileVersion {
  readonly size: number;
  /** Unix ms. */
  readonly changedAtMs: number;
}

/** Listed in place of the version of a file whose save is not over. No file ever has this version. */
export const SAVING = "saving";

/** find(1), stat(2) and a copy each round a file's time in their own way. */
export const ROUNDING_MS = 2;

export function isSameVersion(one: FileVersion, other: FileVersion): boolean {
  return one.size === other.size && Math.abs(one.changedAtMs - other.changedAtMs) <= ROUNDING_MS;
}

/** True also if the caller has asked for no version. */
export function hasVersion(found: FileVersion, version: string): boolean {
  const wanted = parseVersion(version);
  return version === "" || (wanted !== null && isSameVersion(wanted, found));
}

/** Whether the file was listed while the job wrote it. Only its node's daemon waits for a whole version. */
export function isUnsettled(version: string | undefined): boolean {
  return version === SAVING || version === "";
}

/** As the API has it. */
export function formatVersion({ size, changedAtMs }: FileVersion): string {
  return `${size}@${Math.floor(changedAtMs)}`;
}

/** Null for `SAVING`, and for any other text that is no version. */
export function parseVersion(text: string): FileVersion | null {
  const [, size, changedAtMs] = /^(\d+)@(-?\d+)$/.exec(text) ?? [];
  return size === undefined ? null : { size: Number(size), changedAtMs: Number(changedAtMs) };
}
