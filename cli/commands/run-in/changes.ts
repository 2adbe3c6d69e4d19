import { parseUploads, type Upload } from "../../../model/job/upload-list.ts";

/** A file system or `utimes` may round a time by so much. */
const ROUNDING_MS = 1.01;

/** An entry of the user's folder. As for rsync, a file is unchanged while it has its size and its modification time. */
export type Version =
  | {
      readonly kind: "file";
      readonly size: number;
      readonly changedAtMs: number;
      readonly isExecutable: boolean;
    }
  | { readonly kind: "link"; readonly target: string }
  /** An empty one. */
  | { readonly kind: "folder" };

/** By relative path. */
export type Versions = ReadonlyMap<string, Version>;

/** The version that a node has got of an entry. An interrupted change may have left any version, or none. */
export type SentVersion = Version & { readonly isInDoubt?: true };

export type SentVersions = ReadonlyMap<string, SentVersion>;

export interface Changes {
  /** New, or with another content. */
  readonly written: Versions;
  /** Files of which only the permission to execute has changed. The job's edits to them stay. */
  readonly chmodded: Versions;
  /** Each with the version that was sent. */
  readonly removed: Versions;
}

/**
 * The versions that a node has got from the user. The job's own changes do not count, so nothing undoes them.
 *
 * @param list of the job's upload. It lacks modes and empty folders.
 * @param journal the lines of `formatJournal` since then
 */
export function parseSent(list: string, journal: string): SentVersions {
  const sent = new Map<string, SentVersion>();
  for (const [path, upload] of parseUploads(list)) sent.set(path, toVersion(upload));
  for (const [path, version] of journal.split("\n").flatMap(parseLine))
    if (version === null) sent.delete(path);
    else sent.set(path, version);
  return sent;
}

export function findChanges(sent: SentVersions, present: Versions): Changes {
  const [written, chmodded] = [new Map<string, Version>(), new Map<string, Version>()];
  for (const [path, version] of present) {
    const before = sent.get(path);
    if (before === undefined || before.isInDoubt || !hasSameContent(before, version))
      written.set(path, version);
    else if (isExecutable(before) !== isExecutable(version)) chmodded.set(path, version);
  }
  const removed = new Map(sent.entries().filter(([path]) => !present.has(path)));
  return { written, chmodded, removed };
}

/** The lines to append to the journal before the changes are made, and after. */
export function formatJournal({ written, chmodded, removed }: Changes): { before: string; after: string } {
  const format = (entries: readonly (readonly [string, SentVersion | null])[]): string =>
    entries.map((entry) => `\n${JSON.stringify(entry)}`).join("");
  return {
    before: format(
      [...written, ...removed].map(([path, version]) => [path, { ...version, isInDoubt: true }]),
    ),
    after: format([...written, ...chmodded, ...removed.keys().map((path) => [path, null] as const)]),
  };
}

export function isExecutable(version: Version): boolean {
  return version.kind === "file" && version.isExecutable;
}

function toVersion({ size, changedAtMs, link }: Upload): Version {
  return link === ""
    ? { kind: "file", size, changedAtMs, isExecutable: false }
    : { kind: "link", target: link };
}

/** A full disk may have cut a line off. Its change was then not begun, or is still in doubt. */
function parseLine(line: string): readonly (readonly [string, SentVersion | null])[] {
  try {
    return [JSON.parse(line) as [string, SentVersion | null]];
  } catch {
    return [];
  }
}

function hasSameContent(one: Version, other: Version): boolean {
  if (one.kind === "file" && other.kind === "file")
    return one.size === other.size && Math.abs(one.changedAtMs - other.changedAtMs) <= ROUNDING_MS;
  if (one.kind === "link" && other.kind === "link") return one.target === other.target;
  return one.kind === other.kind;
}
