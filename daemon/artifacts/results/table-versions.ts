// The rows of a table add up. So if writers that did not see each other have left different rows, all versions arrive.
import { contains } from "../../../model/index-set.ts";
import type { JobInput } from "../../../model/job/inputs.ts";
import { withLabel } from "./choose-among-nodes.ts";

/** One node's version of a table. */
export interface TableWrite<File> {
  readonly input: JobInput;
  /** That of the input, as in `missed`. */
  readonly position: number;
  readonly part: JobInput["parts"][number];
  /** The node's place in its gang. */
  readonly node: number;
  /** Absent for a deletion. */
  readonly file?: File;
}

export interface TableVersions<File> {
  /** The one version that keeps the path, or several that have lost it, or none. */
  readonly last: readonly TableWrite<File>[];
  /** A version that is left out, with the rows of that one in another order. */
  readonly reordered: TableWrite<File> | undefined;
  /** The names of those several, and of the versions that an earlier job has got under a number. */
  readonly names: ReadonlyMap<TableWrite<File>, string>;
}

interface Options<File> {
  readonly isEqual: (one: File, other: File) => Promise<boolean>;
  readonly hasSameRows: (one: File, other: File) => Promise<boolean>;
  /** Whether an input up to that position has a file of its own at the path. */
  readonly isTaken: (path: string, position: number) => boolean;
}

/** Replays the writes in the order of their inputs. A write replaces the version that its job had at the path. */
export async function replayTable<File extends { readonly changedAtMs: number }>(
  path: string,
  writes: readonly TableWrite<File>[],
  { isEqual, hasSameRows, isTaken }: Options<File>,
): Promise<TableVersions<File>> {
  type Write = TableWrite<File>;
  const names = new Map<Write, string>();
  const taken = new Set<string>();
  /** For each write, those that its job had. */
  const had = new Map<Write, readonly Write[]>();
  const isSame = async ({ file: one }: Write, { file: other }: Write): Promise<boolean> =>
    one !== undefined && other !== undefined && (await isEqual(one, other));

  const number = (rivals: readonly Write[]): void => {
    const position = rivals.at(-1)?.position ?? 0;
    const isUsed = ([write, name]: [Write, string]): boolean =>
      !names.has(write) && (taken.has(name) || isTaken(name, position));
    const short = nameVersions(path, rivals, false);
    for (const [write, name] of short.entries().some(isUsed) ? nameVersions(path, rivals, true) : short)
      taken.add(names.getOrInsert(write, name));
  };

  /** The versions that a job gets after these writes. */
  const receive = async (seen: readonly Write[]): Promise<Omit<TableVersions<File>, "names">> => {
    const replaced = new Set([...new Set(seen.map((write) => had.get(write)))].flat());
    const writers = new Set(seen.flatMap(({ file, part }) => (file ? (part.sidecar?.main ?? part.job) : [])));
    const isRewritten = ({ part: { rerunAs } }: Write): boolean =>
      rerunAs !== undefined && writers.has(rerunAs);
    const live = seen.filter((write) => !replaced.has(write) && !isRewritten(write));
    const deletedAt = live.findLast(({ file }) => file === undefined)?.position ?? 0;
    const files = live.filter(({ file, position }) => file !== undefined && position >= deletedAt);
    const timeOf = ({ file }: Write): number => (file as File).changedAtMs;
    const last = files.toSorted((a, b) => a.position - b.position || timeOf(a) - timeOf(b)).slice(-1);
    const newest = last[0] as Write;
    let reordered: Write | undefined;
    for (const other of files) {
      if (other === newest || (await isSame(other, newest))) continue;
      if (!(await hasSameRows(other.file as File, newest.file as File)))
        return (number(files), { last: files, reordered: undefined });
      reordered ??= other;
    }
    return { last, reordered };
  };

  const stages: Stage<Write>[] = [];
  const inOrder = writes.toSorted((a, b) => a.position - b.position);
  for (const [position, ofInput] of Map.groupBy(inOrder, (write) => write.position)) {
    const changes: Write[] = [];
    for (const alike of Map.groupBy(ofInput, ({ input, part }) => input.gotByTask && part.index).values()) {
      const seen = listSeen(stages, alike[0] as Write);
      const [version, rival] = (await receive(seen)).last;
      for (const write of alike)
        if (version === undefined || rival !== undefined || !(await isSame(version, write))) {
          had.set(write, seen);
          changes.push(write);
        }
    }
    stages.push({ position, all: changes, byIndex: Map.groupBy(changes, ({ part }) => part.index) });
  }
  return { ...(await receive(stages.flatMap(({ all }) => all))), names };
}

/** The writes of one input. */
interface Stage<Write> {
  readonly position: number;
  readonly all: readonly Write[];
  readonly byIndex: ReadonlyMap<number | undefined, readonly Write[]>;
}

function listSeen<Write extends TableWrite<unknown>>(
  stages: readonly Stage<Write>[],
  { input: { missed = [], gotByTask = [], missedTasks = [] }, part: { index } }: Write,
): readonly Write[] {
  return stages
    .filter(({ position }) => !contains(missed, position))
    .flatMap(({ position, all, byIndex }) =>
      contains(gotByTask, position) ? (byIndex.get(index) ?? []) : all,
    )
    .filter(({ part }) => !contains(missedTasks, part.sidecar?.main ?? part.job));
}

/** A label has the numbers of the job, the task and the node, as far as they differ. */
function nameVersions<Write extends TableWrite<unknown>>(
  path: string,
  rivals: readonly Write[],
  needsJob: boolean,
): ReadonlyMap<Write, string> {
  const toNumbers = ({ input, part, node }: Write) => [
    part.index === undefined ? (part.sidecar?.main ?? part.job) : input.job,
    part.index,
    node,
  ];
  const rows = rivals.map(toNumbers);
  const isShown = [0, 1, 2].map(
    (at) => (needsJob && at === 0) || rows.some((row) => row[at] !== rows[0]?.[at]),
  );
  return new Map(
    rivals.map((write) => {
      const numbers = toNumbers(write).filter(
        (one, at): one is number => one !== undefined && isShown[at] === true,
      );
      return [write, withLabel(path, formatNumbers(numbers))];
    }),
  );
}

/** As a download numbers the files of a map. */
export function formatNumbers(numbers: readonly number[]): string {
  return numbers.map((one) => String(one).padStart(6, "0")).join(".");
}
