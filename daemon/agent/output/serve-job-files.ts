import { constants } from "node:fs";
import { join, normalize } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isWithin } from "../../../launch/layout.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import type { ListJobFilesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobFilesRequest.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { formatVersion, parseVersion, SAVING } from "../../../transfer/file-version.ts";
import { QUIET_MS } from "../../../transfer/quiet-times.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";
import { readPieces } from "../../artifacts/logs/read-pieces.ts";
import { findFiles, isShown, LOCKED_CONTENTS, type FoundFile } from "../../artifacts/results/find-files.ts";
import {
  describeDenial,
  describeUpload,
  isLog,
  type WrittenFolder,
} from "../../artifacts/results/made-results.ts";
import {
  killedInSave,
  readVersion,
  requireVersion,
  stillSaving,
  toVersion,
  writtenLater,
} from "../../artifacts/results/read-version.ts";
import { files, type OpenFile } from "../../guarded-fs/files.ts";
import type { FileFacts } from "../../guarded-fs/local-files.ts";
import type { AssignedEntry } from "../ledger.ts";
import { runScript } from "../part/hooks/run-script.ts";
import type { PartRunner } from "../part/part-runner.ts";
import {
  findInPlaceCheckpoint,
  isReachable,
  openAsUser,
  type InPlaceCheckpoint,
} from "./in-place-checkpoint.ts";
import { writtenFolders, type JobPlaces } from "./job-files.ts";
import {
  awaitWholeSave,
  classifyFile,
  findWriters,
  isRecent,
  SAVE_WAIT_MS_MAX,
  isDocument,
} from "./saves.ts";
import { mayBeSave } from "../../../transfer/save-names.ts";
import { memoize } from "../../../model/memoize.ts";
import { SharedLook } from "./shared-look.ts";

/** Each listing walks the job's folders. */
const LIST_EVERY_MS = 500;
/** A document with so many versions during one wait changes with each step, and is no part of a save. */
const VERSIONS_OF_STATUS = 3;

export type Writer = Pick<PartRunner, "entry" | "checkpointLocation" | "pids" | "isInterrupted">;

/** The node's knowledge of the others that may write into the folder of a job in place. */
export interface Neighbors {
  readonly parts: () => readonly Writer[];
  /** Of the attempt that is read (Unix ms); null while it runs. */
  readonly endedAtMs: number | null;
}

export interface ListedFiles extends JobFiles {
  files?: FoundFile[];
}

type ListOptions = Partial<Pick<ListJobFilesRequest__Output, "withInPlace" | "awaitSave" | "writtenOnly">>;
type Written = ReturnType<typeof writtenFolders>;

/** The files that the attempt has written into its folders, in pieces. */
export async function* listJobFiles(
  places: JobPlaces,
  writer: Writer,
  { withInPlace, awaitSave, writtenOnly }: ListOptions,
  signal: AbortSignal,
): AsyncGenerator<ListedFiles, void> {
  const written = writtenFolders(places, writer.entry);
  if (written.inPlace !== "") yield { inPlace: written.inPlace };
  const shared = withInPlace && !writtenOnly ? findInPlaceCheckpoint(writer.entry, written) : null;
  const seen = new Map<string, Set<number>>();
  const isStatus = ({ path, changedAtMs }: FoundFile): boolean =>
    seen.getOrInsertComputed(path, () => new Set()).add(changedAtMs).size >= VERSIONS_OF_STATUS;
  const list = (): AsyncGenerator<FoundFile[], void> => listVersions(writer, written, shared, isStatus);
  if (awaitSave && (shared !== null || listPids(writer).length > 0)) await awaitQuiet(writer, list, signal);
  for await (const found of list()) yield { files: found };
}

/** Waits for a while until no file is being saved. Throws if the job is killed meanwhile. */
async function awaitQuiet(
  writer: Writer,
  list: () => AsyncIterable<readonly FoundFile[]>,
  signal: AbortSignal,
): Promise<void> {
  const [until, wasRunning] = [performance.now() + SAVE_WAIT_MS_MAX, writer.entry.kind !== "stopped"];
  for (let path = await findSaving(list()); path !== null && performance.now() < until;) {
    await sleep(LIST_EVERY_MS, undefined, { signal });
    const next = await findSaving(list());
    if (wasRunning && writer.isInterrupted) throw killedInSave({ jobId: writer.entry.job, path });
    path = next;
  }
}

async function findSaving(pages: AsyncIterable<readonly FoundFile[]>): Promise<string | null> {
  for await (const found of pages) for (const { path, version } of found) if (version === SAVING) return path;
  return null;
}

/** @param shared the checkpoint directory of a job in place, which other nodes and later attempts write too */
async function* listVersions(
  writer: Writer,
  written: Written,
  shared: InPlaceCheckpoint | null,
  isStatus: (document: FoundFile) => boolean,
): AsyncGenerator<FoundFile[], void> {
  const beganMs = Date.now();
  const { pids, listWriters } = await lookOf(writer).next();
  // It comes last, so that a fault of its file system hides no other files.
  for (const folder of shared === null ? written.folders : [...written.folders, shared]) {
    const exists =
      folder === shared ? await isReachable(shared, written.user) : (await files.look(folder.path)) !== null;
    if (!exists) continue;
    const mayChange = folder === shared || (pids.length > 0 && !isLog(folder.name));
    const addVersion = (file: FoundFile): FoundFile => {
      if (!mayChange || file.link !== "") return file;
      const below = file.path.slice(folder.name.length + 1);
      const { kind, isInCheckpoint } = classify(written, folder, below);
      const isOpen = kind !== "log" && listWriters(below).length > 0;
      if (kind === "log" || !(isOpen || isRecent(file.changedAtMs, beganMs)))
        return { ...file, version: formatVersion(file) };
      // More files of a save may follow. Any other file comes in its next whole version.
      const isInSave = kind === "save" || (isInCheckpoint && isDocument(below) && !isStatus(file));
      return { ...file, version: isInSave ? SAVING : "" };
    };
    for await (const found of findFiles(folder, written.user, { prefix: `${folder.name}/` }))
      yield found.filter(isShown).map(addVersion);
  }
}

/** The bytes of one of these files from an offset: a whole version, or a log as far as it is. Throws if there is neither. */
export async function* readJobFile(
  places: JobPlaces,
  writer: Writer,
  neighbors: Neighbors,
  request: ReadJobFileRequest__Output,
  signal: AbortSignal,
): AsyncGenerator<FilePiece, void> {
  const { path, offset, version } = request;
  const written = writtenFolders(places, writer.entry);
  const { folder, below, isShared, open } = locateFile(writer.entry, written, request);
  const isAsItIs = request.tail || request.unchecked || isLog(path);
  const { kind, isInCheckpoint } = classify(written, folder, below);
  const pids = isAsItIs || kind === "log" ? [] : listPids(writer);
  const writers = kind === "plain" ? findWriters(pids)(below) : [];
  const grows = kind === "log" || (writers.length > 0 && writers.every(({ appends }) => appends));
  // A table that was written anew may be longer too, and the start that the caller has cannot be compared.
  const onlyGrows = (): boolean =>
    grows && (!mayBeSave(below) || findWriters(listPids(writer))(below).some(({ appends }) => appends));
  const check = (facts: FileFacts): void => {
    if (isShared && isAfterEnd(facts, writer.entry, neighbors)) throw writtenLater(request);
    const mayBeNewer =
      offset === 0
        ? grows || (kind === "plain" && !isInCheckpoint)
        : onlyGrows() && facts.size > (parseVersion(version)?.size ?? Infinity);
    if (!mayBeNewer) requireVersion(toVersion(facts), request);
  };
  if (!isAsItIs && !grows && (isShared || pids.length > 0)) {
    const savers = new Set<Writer>();
    const isOpenForWriting = async (facts: FileFacts): Promise<boolean> => {
      const found = (await lookAtWriters(writer))(below).length > 0 ? [writer] : [];
      for (const part of isShared ? neighbors.parts() : [])
        if (await hasOpen(part, below, facts)) found.push(part);
      for (const part of found) savers.add(part);
      return found.length > 0;
    };
    const [beganMs, mayBeReopened] = [Date.now(), kind === "save"];
    const look = (): Promise<FileFacts | null> => files.look(join(folder.path, below));
    await using save = await awaitWholeSave({ mayBeReopened, open, look, isOpenForWriting, check }, signal);
    if (save === null) throw stillSaving(request);
    if (mayBeReopened && pids.length > 0 && isRecent(save.facts.changedAt, beganMs)) savers.add(writer);
    if (savers.values().some((part) => part.isInterrupted)) throw killedInSave(request);
    return yield* readVersion(save.file, save.facts, request, !mayBeReopened);
  }
  await using stack = new AsyncDisposableStack();
  const file = stack.adopt(await open(), (opened) => opened.close());
  if (isAsItIs) return yield* readPieces(file, request, offset);
  const facts = await file.facts();
  check(facts);
  yield* readVersion(file, facts, request, true);
}

/** Without cgroups, a look reads all of /proc. One for each waiting download would stall the daemon. */
const lookOf = memoize(
  (writer: Writer) =>
    new SharedLook(() => {
      const pids = listPids(writer);
      return { pids, listWriters: findWriters(pids) };
    }),
);

async function lookAtWriters(writer: Writer): Promise<ReturnType<typeof findWriters>> {
  return (await lookOf(writer).next()).listWriters;
}

/** Another job's file may have the same name. */
async function hasOpen(part: Writer, below: string, facts: FileFacts): Promise<boolean> {
  const wanted = Number(facts.inode.split(":")[1]);
  return (await lookAtWriters(part))(below).some(({ inode = wanted }) => inode === wanted);
}

/** The other nodes of a gang may write after this one has ended, and a file server has its own clock. */
function isAfterEnd(
  { changedAt }: FileFacts,
  { kind, attempt }: AssignedEntry,
  { endedAtMs }: Neighbors,
): boolean {
  return kind === "stopped" && attempt.parts.length === 1 && changedAt > (endedAtMs ?? Infinity) + QUIET_MS;
}

/** Throws unless the path is in one of the folders that the caller may read. */
function locateFile(
  entry: AssignedEntry,
  written: Written,
  { path, writtenOnly }: Pick<ReadJobFileRequest__Output, "path" | "writtenOnly">,
) {
  const { folders, owner, user } = written;
  const has = ({ name }: WrittenFolder): boolean => path.startsWith(`${name}/`);
  const absent = (): Error => new Error(`job ${entry.job} has no file ${path} on this node`);
  const own = folders.find(has);
  const shared = own || writtenOnly ? null : findInPlaceCheckpoint(entry, written);
  const folder = own ?? shared;
  if (folder === null || !has(folder)) throw absent();
  const below = path.slice(folder.name.length + 1);
  const isOfDaemon = folder.except?.some((name) => isWithin(normalize(`./${below}`), name)) === true;
  if (isOfDaemon || below.split("/").includes("..")) throw absent();
  const onDisk = join(folder.path, below);
  const open = async (): Promise<OpenFile> => {
    const file = await (shared === null
      ? openOutput(onDisk, owner, constants.O_RDONLY | constants.O_NOFOLLOW)
      : openAsUser(shared, onDisk, user));
    if (file === null) {
      // A folder is listed only if it is locked. The job's user looks, so that nobody learns more than that user could.
      const isFolder = below === LOCKED_CONTENTS || (await runScript('[ -d "$1" ]', [onDisk], user)) === null;
      throw isFolder ? new Error(describeDenial("folder")) : absent();
    }
    try {
      const mark = writtenOnly ? folder.newerThan : undefined;
      if (
        mark !== undefined &&
        (await file.facts()).ctimeMs <= ((await files.look(mark))?.mtimeMs ?? Infinity)
      )
        throw new Error(describeUpload(entry.job, path));
      return file;
    } catch (error) {
      await file.close();
      throw error;
    }
  };
  return { folder, below, isShared: shared !== null, open };
}

function classify({ checkpoint }: Written, folder: WrittenFolder, below: string) {
  const isInCheckpoint = checkpoint !== null && isWithin(join(folder.path, below), checkpoint);
  return { kind: classifyFile(below, isInCheckpoint), isInCheckpoint };
}

/** With those that write for other nodes and components, into a shared folder. */
function listPids(writer: Writer): readonly number[] {
  return writer.entry.kind === "stopped" ? [] : (writer.checkpointLocation ?? writer).pids();
}
