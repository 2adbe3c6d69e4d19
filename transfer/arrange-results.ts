import { dirname, join } from "node:path";

const CODE = "code/";
const USAGE = "usage/";

interface Writer {
  readonly node: string;
  /** The name of its component, unless that is the main one. */
  readonly sidecar?: string;
}

/** A file that a job has written, as it is listed. */
interface JobFile extends Writer {
  readonly path: string;
  readonly size: number;
  readonly changedAtMs: number;
  readonly link: string;
  readonly checkpoint?: string;
}

interface PlacedFile<File = JobFile> {
  readonly file: File;
  readonly path: string;
}

export interface Arrangement {
  /** Only the usage logs stay apart, and files may get the same place: see `resolveConflicts`. */
  readonly merge: boolean;
  /** As in `JobFiles`. */
  readonly startedEmpty?: boolean | undefined;
}

/**
 * Gives each file of a job a relative path of its own. If the files come from several nodes, each node has a
 * folder. What the job wrote beside its code has the place that it has there, unless other files of the job are in a folder
 * of that name. A job that started empty shares such folders, unless two files would collide. Each sidecar is arranged
 * in the same way, in a folder such as `+gen`.
 *
 * @param writers all that have files, or may have
 */
export function arrangeResults<File extends JobFile>(
  files: readonly File[],
  how: Arrangement,
  writers: readonly Writer[] = files,
): readonly PlacedFile<File>[] {
  return [...Map.groupBy(files, ({ sidecar }) => sidecar)].flatMap(([sidecar, own]) => {
    const nodes = new Set(writers.flatMap((one) => (one.sidecar === sidecar ? one.node : [])));
    const placed = arrangeComponent(own, how, nodes.size === 1);
    return sidecar === undefined
      ? placed
      : placed.map(({ file, path }) => ({ file, path: `+${sidecar}/${path}` }));
  });
}

function arrangeComponent<File extends JobFile>(
  files: readonly File[],
  { merge, startedEmpty }: Arrangement,
  isOneNode: boolean,
): readonly PlacedFile<File>[] {
  const paths = files.map(({ path }) => path);
  const own = paths.filter((path) => path.startsWith(CODE)).map((path) => path.slice(CODE.length));
  const others = paths.filter((path) => !path.startsWith(CODE));
  const cut = (all: readonly string[]): readonly string[] =>
    startedEmpty ? all : all.map((path) => path.split("/", 1)[0] ?? "");
  const isTaken = liesWithin(cut(own), cut(others)) || liesWithin(cut(others), cut(own));
  return files.map((file) => {
    const isBesideCode = !isTaken && file.checkpoint === undefined && file.path.startsWith(CODE);
    const below = isBesideCode ? file.path.slice(CODE.length) : file.path;
    const merged = file.path.startsWith(USAGE) ? join(USAGE, file.node, below.slice(USAGE.length)) : below;
    return { file, path: isOneNode ? below : merge ? merged : join(file.node, below) };
  });
}

/** Whether one of the paths is among the others, or below one. */
function liesWithin(paths: readonly string[], others: readonly string[]): boolean {
  const places = new Set(others);
  const isBelow = (path: string): boolean =>
    places.has(path) || (dirname(path) !== path && isBelow(dirname(path)));
  return paths.some(isBelow);
}

/**
 * Leaves one file at each place: the newest, or none where another node has a folder. Each conflict is a line for
 * the user. Equal links are no conflict, nor are files of equal size and time, such as those of a restored checkpoint.
 */
export function resolveConflicts<Placed extends PlacedFile>(
  all: readonly Placed[],
): {
  readonly placed: readonly Placed[];
  readonly conflicts: readonly string[];
} {
  const folders = new Set<string>();
  for (const { path } of all)
    for (let up = dirname(path); !folders.has(up); up = dirname(up)) folders.add(up);
  const placed: Placed[] = [];
  const conflicts: string[] = [];
  for (const [path, versions] of Map.groupBy(all, (one) => one.path)) {
    const newest = versions.reduce((a, b) => (b.file.changedAtMs > a.file.changedAtMs ? b : a));
    const { file } = newest;
    if (folders.has(path)) {
      conflicts.push(
        `${file.path}: kept the folder of that name, and skipped the file from ${nodeNames(versions)}`,
      );
      continue;
    }
    placed.push(newest);
    const others = versions.filter((other) => version(other.file) !== version(file));
    if (others.length > 0)
      conflicts.push(
        `${file.path}: kept the newest version, from ${file.node}, and skipped the version from ${nodeNames(others)}`,
      );
  }
  return { placed, conflicts };
}

const version = ({ link, size, changedAtMs }: JobFile): string => link || `${size} ${changedAtMs}`;

const nodeNames = (versions: readonly PlacedFile[]): string =>
  versions.map(({ file }) => file.node).join(", ");
