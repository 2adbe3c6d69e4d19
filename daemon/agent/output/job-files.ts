import { unpackedMark } from "../../../model/job/upload-list.ts";
import { constants, existsSync } from "node:fs";
import { basename, join, normalize, relative } from "node:path";
import {
  CHECKPOINT_MARK_NAME,
  LAST_SAVE_NAME,
  CODE_FOLDER_NAME,
  getsFiles,
  hasEmptyFolder,
  isWithin,
  RANK_MARK_NAME,
  REMOTE_FOLDER_NAME,
  RESUMED_FILE_NAME,
  SAVE_BEGIN_NAME,
  SETUP_LINK_NAME,
  STOP_FILE_NAME,
  tmpFolderName,
  USAGE_FOLDER_NAME,
} from "../../../launch/layout.ts";
import { hasCodeFolder } from "../../../model/job/code-folder.ts";
import { borrowsCode, isFolderOfFirstNode, SHARED_FOLDER_NAME } from "../../../launch/shared-folder.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import { describeDenial, describeUpload, type WrittenFolder } from "../../artifacts/results/made-results.ts";
import { files } from "../../guarded-fs/files.ts";
import type { AssignedEntry } from "../ledger.ts";
import { runScript } from "../part/hooks/run-script.ts";
import { isLink } from "../part/job-folder.ts";
import type { PartContext } from "../part/part-context.ts";
import { planPart } from "../part/part-plan.ts";
import { findFiles, isShown, LOCKED_CONTENTS, type FoundFile } from "../../artifacts/results/find-files.ts";
import { openOutput } from "../../artifacts/logs/output-file.ts";
import { readPieces } from "../../artifacts/logs/read-pieces.ts";

/** Exists in the attempt's folder once all inputs are in the working directory. */
export const INPUTS_MARK = "code.inputs";

/** Exists in the first node's attempt folder once other nodes may use its working directory. */
export const CODE_READY_MARK = "code.ready";

/** In the attempt's folder: the files that the job has written into its home since the mark was made. */
export const HOME_FILES_NAME = "home.files";
export const HOME_MARK = "home.mark";

/** The daemon makes these in an attempt's folder, and nobody needs them after the job's end. */
export const TRACES = [
  "hostfile",
  "hostfile.mpich",
  "mounts",
  RESUMED_FILE_NAME,
  RANK_MARK_NAME,
  CHECKPOINT_MARK_NAME,
  LAST_SAVE_NAME,
  SAVE_BEGIN_NAME,
  STOP_FILE_NAME,
  SETUP_LINK_NAME,
  INPUTS_MARK,
  CODE_READY_MARK,
  HOME_MARK,
] as const;
/** The mark of `code` and the list of its entries, which a job that starts empty has too if it inherits files. */
const CODE_RECORDS = ["code.unpacked", "code.entries", "code.entries.part"];
const DAEMON_NAMES = [...TRACES, ...CODE_RECORDS, REMOTE_FOLDER_NAME, "volume-logs", "volume-outputs"];

/** Whether the part uses the first node's copy of the code. That node alone fills, saves, lists and cleans it. */
export function isCodeLinked(entry: AssignedEntry, attemptDir: string): boolean {
  return borrowsCode(entry) && isLink(join(attemptDir, CODE_FOLDER_NAME));
}

/** Where the attempts of this node have their files. */
export type JobPlaces = Pick<PartContext, "jobsDir" | "paths" | "runAs">;

/**
 * The folders into which an attempt writes on this node. `inPlace` is a working directory outside them, or empty.
 * `ofMesh` are the paths in the attempt's folder that the job has not written, or that are listed as other folders.
 */
export function writtenFolders(places: JobPlaces, entry: AssignedEntry) {
  const {
    handle: { dir },
    launch,
    setup,
    owner,
    copies,
    projectCopies,
  } = planPart(places, entry);
  const folders: WrittenFolder[] = [{ name: USAGE_FOLDER_NAME, path: join(dir, USAGE_FOLDER_NAME) }];
  const written = { dir, folders, user: setup.user, owner, inPlace: "", ofMesh: [] as readonly string[] };
  if (launch.kind === "refused") return written;

  const { logDirectory, workingDirectory, environment } = launch;
  const add = (name: string, path: string | undefined): void => void (path && folders.push({ name, path }));
  add("logs", logDirectory);
  add("work", environment["GPUMESH_JOB_TEMP"]);
  const homeFiles = join(dir, HOME_FILES_NAME);
  if (entry.attempt.keepsHomeFiles && existsSync(homeFiles)) add("home", homeFiles);
  for (const { id } of entry.spec.outputDirectories)
    add(`outputs/${id}`, environment[`GPUMESH_OUTPUT_${id}`]);

  const listsShared = !entry.attempt.omitsTmpAndShared && !isFolderOfFirstNode(entry.spec, entry.attempt);
  const ofMesh = [
    ...DAEMON_NAMES,
    tmpFolderName(entry),
    ...(listsShared ? [] : [SHARED_FOLDER_NAME]),
    ...launch.files.map(({ path }) => basename(path)),
    ...folders.map(({ path }) => relative(dir, path)),
    ...copies.map(({ target }) => relative(dir, target)),
  ];
  if (isCodeLinked(entry, dir)) return { ...written, ofMesh };
  const code = { name: CODE_FOLDER_NAME, path: join(dir, CODE_FOLDER_NAME) };
  // `joinAttemptFolder` has put this folder in the place of the link.
  if (hasEmptyFolder(entry) && entry.spec.shared && borrowsCode(entry)) folders.unshift(code);
  else if (hasCodeFolder(entry.spec))
    folders.unshift({
      ...code,
      newerThan: unpackedMark(code.path),
      ...(projectCopies.length > 0 && { except: projectCopies.map(({ path }) => path) }),
    });
  else if (hasEmptyFolder(entry))
    folders.unshift({
      ...code,
      ...(getsFiles(entry) && { newerThan: unpackedMark(code.path) }),
      except: folders.map(({ path }) => relative(code.path, path)),
    });
  else if (workingDirectory === dir) folders.unshift({ ...code, path: dir, except: ofMesh });
  const isListed = folders.some(({ path }) => isWithin(workingDirectory, path));
  return { ...written, ofMesh, inPlace: isListed ? "" : workingDirectory };
}

export interface ListedFiles extends JobFiles {
  files?: FoundFile[];
}

/** The files that the attempt has written into its folders, in pieces. */
export async function* listJobFiles(
  places: JobPlaces,
  entry: AssignedEntry,
): AsyncGenerator<ListedFiles, void> {
  const { folders, user, inPlace } = writtenFolders(places, entry);
  if (inPlace !== "") yield { inPlace };
  for (const folder of folders) {
    if ((await files.look(folder.path)) === null) continue;
    for await (const found of findFiles(folder, user, { prefix: `${folder.name}/` }))
      yield { files: found.filter(isShown) };
  }
}

/** The bytes of one of these files, from an offset to its present end. Throws if there is no such file. */
export async function* readJobFile(
  places: JobPlaces,
  entry: AssignedEntry,
  path: string,
  start: number,
  writtenOnly = false,
): AsyncGenerator<FilePiece, void> {
  const { folders, owner, user } = writtenFolders(places, entry);
  const folder = folders.find(({ name }) => path.startsWith(`${name}/`));
  const below = path.slice((folder?.name.length ?? 0) + 1);
  const isOfDaemon = folder?.except?.some((name) => isWithin(normalize(`./${below}`), name)) === true;
  if (folder === undefined || isOfDaemon || below.split("/").includes(".."))
    throw new Error(`job ${entry.job} has no file ${path} on this node`);
  const onDisk = join(folder.path, below);
  const file = await openOutput(onDisk, owner, constants.O_RDONLY | constants.O_NOFOLLOW);
  // A folder is listed only if it is locked. The job's user looks, so that nobody learns more than that user could.
  if (
    file === null &&
    (below === LOCKED_CONTENTS || (await runScript('[ -d "$1" ]', [onDisk], user)) === null)
  )
    throw new Error(describeDenial("folder"));
  if (file === null) throw new Error(`job ${entry.job} has no file ${path} on this node`);
  try {
    const { ctimeMs } = await file.facts();
    const mark = writtenOnly ? folder.newerThan : undefined;
    if (mark !== undefined && ctimeMs <= ((await files.look(mark))?.mtimeMs ?? Infinity))
      throw new Error(describeUpload(entry.job, path));
    yield* readPieces(file, { jobId: entry.job, attempt: entry.attempt.number, path }, start);
  } finally {
    await file.close();
  }
}
