// A job's results are only the files that it has written. Its folder also had inherited files and uploads.
import type { InheritedFiles } from "../../../model/data/inherited-files.ts";
import { isWithin } from "../../../model/data/job-source.ts";
import type { Upload } from "../../../model/job/upload-list.ts";
import { shownPath, storedPath } from "../../../transfer/manifest.ts";
import { isNamedAsSave, WEIGHTS } from "../../../transfer/save-names.ts";
import {
  InputTree,
  parseTreeChanges,
  type InputFile,
  type InputPart,
  type ListedPart,
} from "../results/input-tree.ts";

const NAMED_MAX = 3;

type Input = InheritedFiles["inputs"][number];

/** As `LeftOutFiles`. */
export interface LeftOut {
  readonly count: number;
  readonly paths: readonly string[];
}

/** The files that a job had in a folder, and that the copy of that folder lacks. */
export interface Omissions {
  /** Absent if the list of uploads is unknown. */
  readonly uploads?: LeftOut;
  readonly saves?: LeftOut;
  /** As `MixedInFiles`: the copy has these, although the job's results lack them. */
  readonly mixedIn?: { readonly count: number; readonly jobs: readonly number[] };
  /** A job whose files are not available, and which the job could start without. */
  readonly lackingJob?: number;
}

export type Completion<File> =
  | { readonly kind: "files"; readonly files: ReadonlyMap<string, File>; readonly omissions: Omissions }
  | { readonly kind: "lacking"; readonly job: number };

/** Paths are in latin1, and relative to the working directory. */
interface JobFolder<File> {
  readonly folder: string;
  /** The paths of its results. */
  readonly written: ReadonlySet<string>;
  /** The text of its nodes' `TREE_CHANGES_NAME`. */
  readonly list: string;
  /** Undefined if they are unknown. */
  readonly uploads: ReadonlyMap<string, Upload> | undefined;
  readonly inherited: InheritedFiles | undefined;
  /** Null if no node has the part. */
  readonly listPart: (part: InputPart) => Promise<ListedPart<File> | null>;
  readonly isEqual: (one: File, other: File) => Promise<boolean>;
  readonly read: (file: File) => AsyncIterable<Buffer>;
}

/** The inherited files that the job has neither replaced nor removed, also outside the folder, where its links may lead. */
export async function completeJobFolder<File extends InputFile>(
  job: JobFolder<File>,
): Promise<Completion<File>> {
  const { folder, written, inherited } = job;
  const { inputs = [], mayHaveEdits = false } = inherited ?? {};
  const edited = inputs.findLast(({ hasOlderUpload }) => hasOlderUpload);
  if (job.uploads === undefined && mayHaveEdits && edited) return { kind: "lacking", job: edited.job };
  const had = new Map<string, File>();
  const removed = new Set<string>();
  const remove = (records: string): void => {
    for (const { record, path } of parseTreeChanges(records)) {
      if (record.startsWith("+")) continue;
      had.delete(path);
      removed.add(path);
    }
  };
  let lackingJob: number | undefined;
  // As on the job's nodes, the chain comes at once, and each named input is laid over it.
  for (const some of Map.groupBy(inputs, (input) => input.isInherited ?? input).values()) {
    const tree = createTree(job);
    for (const [nth, ofJob] of [...some.entries()].toReversed()) {
      const input = job.uploads === undefined ? withoutEdits(ofJob) : ofJob;
      if (input.parts.length === 0) return { kind: "lacking", job: input.job };
      tree.beginInput(input, nth);
      for (const parts of Map.groupBy(input.parts, (part) => part.sidecar?.main ?? part.job).values()) {
        const listed: ListedPart<File>[] = [];
        for (const part of parts) {
          const found = await job.listPart(part);
          if (found !== null) listed.push(found);
          else if (part.isOptional) lackingJob ??= part.job;
          else return { kind: "lacking", job: part.job };
        }
        await tree.addTask(input, listed);
      }
      await tree.endInput(input);
    }
    const files = await tree.end();
    remove([...tree.removed].join("\0"));
    for (const [path, file] of files) had.set(path, file);
  }
  remove(job.list);

  const isSave = testForSave(job);
  const kept = [...had].filter(([path]) => !written.has(path));
  const saves = new Set(kept.flatMap(([path, { part }]) => (isSave(path, part) ? path : [])));
  const isUnchanged = (path: string): boolean => !written.has(path) && !had.has(path) && !removed.has(path);
  const summarize = (paths: IteratorObject<string>): LeftOut => {
    const all = paths.filter((path) => isWithin(path, folder)).toArray();
    return { count: all.length, paths: all.toSorted().slice(0, NAMED_MAX).map(shownPath) };
  };
  const files = new Map(kept.filter(([path]) => !saves.has(path)));
  const inFolder = [...files].flatMap(([path, { part }]) => (isWithin(path, folder) ? part.job : []));
  const writers = new Set(inFolder);
  const jobs = inputs.flatMap((input) =>
    input.parts.some((part) => writers.has(part.job)) ? input.job : [],
  );
  const isMixed = inFolder.length > 0 && written.values().some((path) => isWithin(path, folder));
  const omissions = {
    ...(job.uploads && { uploads: summarize(job.uploads.keys().filter(isUnchanged)) }),
    saves: summarize(saves.values()),
    ...(isMixed && { mixedIn: { count: inFolder.length, jobs } }),
    ...(lackingJob !== undefined && { lackingJob }),
  };
  return { kind: "files", files, omissions };
}

function createTree<File extends InputFile>({
  uploads = new Map(),
  inherited,
  isEqual,
  read,
}: JobFolder<File>): InputTree<File> {
  const sentApart = inherited?.sentApart.map(storedPath) ?? [];
  const isSentApart = (path: string): boolean => sentApart.some((one) => isWithin(path, one));
  const tree = new InputTree({ uploads, isSentApart, items: undefined, isEqual, read });
  // The job has had its warning. Another one would read all trials' models to compare them.
  tree.warning = "";
  return tree;
}

function withoutEdits(input: Input): Input {
  const { hasOlderUpload: _, ...unedited } = input;
  return unedited;
}

/**
 * An inherited file in the job's own checkpoint directory never counts as the job's. One in its writer's is left out if that
 * job may have ended inside a save, or if this job has saved there too, so that a reader would take the wrong save.
 * A writer without a checkpoint directory may have saved anywhere, as with `.`.
 */
function testForSave<File>({
  folder,
  written,
  inherited,
}: JobFolder<File>): (path: string, part: InputPart) => boolean {
  const { inputs = [], directory: own } = inherited ?? {};
  const weights = [...written].filter(
    (path) => isWithin(path, folder) && (WEIGHTS.test(path) || isNamedAsSave(path)),
  );
  const doubtful = new Map(
    inputs.flatMap(({ parts, directory = "", hasFailed }) => {
      const stored = storedPath(directory);
      const isDoubtful = hasFailed ?? weights.some((path) => isWithin(path, stored));
      return isDoubtful ? parts.map(({ job }) => [job, stored] as const) : [];
    }),
  );
  return (path, { job }) => {
    if (own !== undefined && isWithin(path, storedPath(own))) return true;
    const directory = doubtful.get(job);
    return directory === "" ? isNamedAsSave(path) : directory !== undefined && isWithin(path, directory);
  };
}
