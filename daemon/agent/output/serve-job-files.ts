import { constants } from "node:fs";
import { join, normalize } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { isWithin } from "../../../launch/layout.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import type { ListJobFilesRequest__Output } from "../../../proto/gen/gpumesh/v1/ListJobFilesRequest.ts";
import type { ReadJobFileRequest__Output } from "../../../proto/gen/gpumesh/v1/ReadJobFileRequest.ts";
import { formatVersion, parseVersion, SAVING } from "../../../transfer/file-version.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";
import { readPieces } from "../../artifacts/logs/read-pieces.ts";
import { findFiles, isShown, LOCKED_CONTENTS, type FoundFile } from "../../artifacts/results/find-files.ts";
import {
  describeDenial,
  describeUpload,
  isLog,
  type WrittenFolder,
} from "../../artifacts/results/made-results.ts";
import { readVersion, requireVersion, stillSaving, toVersion } from "../../artifacts/results/read-version.ts";
import { files, type OpenFile } from "../../guarded-fs/files.ts";
import type { AssignedEntry } from "../ledger.ts";
import { runScript } from "../part/hooks/run-script.ts";
import type { PartRunner } from "../part/part-runner.ts";
import { findInPlaceCheckpoint, openAsUser } from "./in-place-checkpoint.ts";
import { writtenFolders, type JobPlaces } from "./job-files.ts";
import {
  awaitWholeSave,
  findWriters,
  isRecent,
  isSave,
  isWrittenThroughout,
  SAVE_WAIT_MS_MAX,
} from "./saves.ts";

/** Each listing walks the job's folders. */
const LIST_EVERY_MS = 500;

type Writer = Pick<PartRunner, "entry" | "checkpointLocation" | "pids">;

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
  const shared = withInPlace && !writtenOnly ? await findInPlaceCheckpoint(writer.entry, written) : null;
  const list = (): AsyncGenerator<FoundFile[], void> => listVersions(writer, written, shared);
  const until = performance.now() + SAVE_WAIT_MS_MAX;
  if (awaitSave && (shared !== null || listPids(writer).length > 0))
    while (performance.now() < until && (await hasSaving(list())))
      await sleep(LIST_EVERY_MS, undefined, { signal });
  for await (const found of list()) yield { files: found };
}

async function hasSaving(pages: AsyncIterable<readonly FoundFile[]>): Promise<boolean> {
  for await (const found of pages) if (found.some(({ version }) => version === SAVING)) return true;
  return false;
}

/** @param shared the checkpoint directory of a job in place, which other nodes and later attempts write too */
async function* listVersions(
  writer: Writer,
  written: Written,
  shared: WrittenFolder | null,
): AsyncGenerator<FoundFile[], void> {
  const [pids, beganMs] = [listPids(writer), Date.now()];
  const isOpenForWriting = findWriters(pids);
  for (const folder of shared === null ? written.folders : [shared, ...written.folders]) {
    if ((await files.look(folder.path)) === null) continue;
    const mayChange = folder === shared || (pids.length > 0 && !isLog(folder.name));
    const addVersion = (file: FoundFile): FoundFile => {
      if (!mayChange || file.link !== "") return file;
      const below = file.path.slice(folder.name.length + 1);
      const isSaving =
        isSavedFile(written, folder, below) &&
        (isRecent(file.changedAtMs, beganMs) || isOpenForWriting(below));
      return { ...file, version: isSaving ? SAVING : formatVersion(file) };
    };
    for await (const found of findFiles(folder, written.user, { prefix: `${folder.name}/` }))
      yield found.filter(isShown).map(addVersion);
  }
}

/** The bytes of one of these files from an offset: a whole version, or a log as far as it is. Throws if there is neither. */
export async function* readJobFile(
  places: JobPlaces,
  writer: Writer,
  request: ReadJobFileRequest__Output,
  signal: AbortSignal,
): AsyncGenerator<FilePiece, void> {
  const { path, offset, version } = request;
  const written = writtenFolders(places, writer.entry);
  const { folder, below, isShared, open } = await locateFile(writer.entry, written, request);
  const isAsItIs = request.tail || request.unchecked || isLog(path);
  if (!isAsItIs && isSavedFile(written, folder, below) && (isShared || listPids(writer).length > 0)) {
    await using save = await awaitWholeSave(
      {
        open,
        look: () => files.look(join(folder.path, below)),
        isOpenForWriting: () => findWriters(listPids(writer))(below),
        check: (facts) => requireVersion(toVersion(facts), request),
      },
      signal,
    );
    if (save === null) throw stillSaving(request);
    return yield* readVersion(save.file, save.facts, request, false);
  }
  await using stack = new AsyncDisposableStack();
  const file = stack.adopt(await open(), (opened) => opened.close());
  if (isAsItIs) return yield* readPieces(file, request, offset);
  const facts = await file.facts();
  const hasGrown = facts.size > (parseVersion(version)?.size ?? Infinity);
  const isNewerLog = isWrittenThroughout(below) || (hasGrown && !isSavedFile(written, folder, below));
  // Only a download that begins can take another version than the listed one.
  if (offset > 0 || !isNewerLog) requireVersion(toVersion(facts), request);
  yield* readVersion(file, facts, request, true);
}

/** Throws unless the path is in one of the folders that the caller may read. */
async function locateFile(
  entry: AssignedEntry,
  written: Written,
  { path, writtenOnly }: Pick<ReadJobFileRequest__Output, "path" | "writtenOnly">,
) {
  const { folders, owner, user } = written;
  const has = ({ name }: WrittenFolder): boolean => path.startsWith(`${name}/`);
  const absent = (): Error => new Error(`job ${entry.job} has no file ${path} on this node`);
  const own = folders.find(has);
  const folder = own ?? (writtenOnly ? null : await findInPlaceCheckpoint(entry, written));
  if (folder === null || !has(folder)) throw absent();
  const below = path.slice(folder.name.length + 1);
  const isOfDaemon = folder.except?.some((name) => isWithin(normalize(`./${below}`), name)) === true;
  if (isOfDaemon || below.split("/").includes("..")) throw absent();
  const onDisk = join(folder.path, below);
  const open = async (): Promise<OpenFile> => {
    const file = await (own
      ? openOutput(onDisk, owner, constants.O_RDONLY | constants.O_NOFOLLOW)
      : openAsUser(folder.path, onDisk, user));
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
  return { folder, below, isShared: own === undefined, open };
}

function isSavedFile({ checkpoint }: Written, folder: WrittenFolder, below: string): boolean {
  return isSave(below, checkpoint !== null && isWithin(join(folder.path, below), checkpoint));
}

/** With those that write for other nodes and components, into a shared folder. */
function listPids(writer: Writer): readonly number[] {
  return writer.entry.kind === "stopped" ? [] : (writer.checkpointLocation ?? writer).pids();
}
