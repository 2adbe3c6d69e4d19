import { execFile } from "node:child_process";
import { constants } from "node:fs";
import { basename, join, normalize, relative } from "node:path";
import {
  checkpointMarkName,
  codeFolderName,
  hasCodeFolder,
  isWithin,
  rankMarkName,
  remoteFolderName,
  saveBeginName,
  setupLinkName,
  stopFileName,
  tmpFolderName,
  usageFolderName,
} from "../../../scheduler/launch/layout.ts";
import { sharedFolderName } from "../../../scheduler/launch/shared-folder.ts";
import type { FilePiece } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import type { JobFile } from "../../../proto/gen/gpumesh/v1/JobFile.ts";
import type { JobFiles } from "../../../proto/gen/gpumesh/v1/JobFiles.ts";
import { findUser, asUser } from "../../executor/run-as.ts";
import { files } from "../../files/files.ts";
import type { AssignedEntry } from "../ledger.ts";
import type { WrittenFolder } from "../part/job-storage.ts";
import type { PartContext } from "../part/part-context.ts";
import { planPart } from "../part/part-plan.ts";
import { openOutput } from "./output-file.ts";

const LIST_MS_MAX = 60_000;
const LIST_BYTES_MAX = 64 * 1024 * 1024;
const PIECE_BYTES = 262_144;
const FILES_A_MESSAGE = 1_000;

/** Exists in the attempt's folder once all inputs are in the working directory. */
export const INPUTS_MARK = "code.inputs";

/** The daemon makes these in an attempt's folder, and nobody needs them after the job's end. */
export const TRACES = [
  "hostfile",
  "hostfile.mpich",
  "mounts",
  "resumed",
  rankMarkName,
  checkpointMarkName,
  saveBeginName,
  stopFileName,
  setupLinkName,
  INPUTS_MARK,
] as const;
const DAEMON_NAMES = [
  ...TRACES,
  remoteFolderName,
  tmpFolderName,
  sharedFolderName,
  "volume-logs",
  "volume-outputs",
];

/** Beside the job's copy of a folder: made when the copy was complete. Newer files were written by the job. */
export const unpackedMark = (folder: string): string => `${folder}.unpacked`;

/** Where the attempts of this node have their files. */
export type JobPlaces = Pick<PartContext, "jobsDir" | "paths" | "runAs">;

/** The folders into which an attempt writes on this node. `inPlace` is a working directory outside them, or empty. */
export function writtenFolders(places: JobPlaces, entry: AssignedEntry) {
  const {
    handle: { dir },
    launch,
    setup,
    owner,
  } = planPart(places, entry);
  const folders: WrittenFolder[] = [{ name: usageFolderName, path: join(dir, usageFolderName) }];
  const written = { dir, folders, user: setup.user, owner, inPlace: "" };
  if (launch.kind === "refused") return written;

  const { logDirectory, workingDirectory, environment } = launch;
  const add = (name: string, path: string | undefined): void => void (path && folders.push({ name, path }));
  add("logs", logDirectory);
  add("work", environment["GPUMESH_JOB_TEMP"]);
  for (const { id } of entry.spec.outputDirectories)
    add(`outputs/${id}`, environment[`GPUMESH_OUTPUT_${id}`]);

  if (hasCodeFolder(entry.spec)) {
    const path = join(dir, codeFolderName);
    folders.unshift({ name: codeFolderName, path, newerThan: unpackedMark(path) });
  } else if (workingDirectory === dir) {
    const listedApart = folders.map(({ path }) => relative(dir, path));
    const except = [...DAEMON_NAMES, ...launch.files.map(({ path }) => basename(path)), ...listedApart];
    folders.unshift({ name: codeFolderName, path: dir, except });
  }
  const isListed = folders.some(({ path }) => isWithin(workingDirectory, path));
  return isListed ? written : { ...written, inPlace: workingDirectory };
}

/** The arguments with which find(1) selects the job's own files and links. An action has to follow. */
export function findArguments({
  path,
  newerThan,
  except = [],
}: Omit<WrittenFolder, "name">): readonly string[] {
  const literal = (name: string): string => `${path}/${name}`.replaceAll(/[*?[\\]/g, String.raw`\$&`);
  const pruned = except.flatMap((name) => ["-path", literal(name), "-prune", "-o"]);
  const newer = newerThan === undefined ? [] : ["-cnewer", newerThan];
  // Output files that were on a volume have left copies, and a link to these in their folder's place.
  return ["-H", path, ...pruned, "(", "-type", "f", "-o", "-type", "l", ")", ...newer];
}

/** The files that the attempt has written into its folders, in pieces. */
export async function* listJobFiles(places: JobPlaces, entry: AssignedEntry): AsyncGenerator<JobFiles, void> {
  const { folders, user, inPlace } = writtenFolders(places, entry);
  if (inPlace !== "") yield { inPlace };
  for (const folder of folders) {
    if ((await files.look(folder.path)) === null) continue;
    const found = await filesBelow(folder, user);
    yield* inMessages(found.map((file) => ({ ...file, path: `${folder.name}/${file.path}` })));
  }
}

export function* inMessages(all: readonly JobFile[]): Generator<JobFiles, void> {
  for (let at = 0; at < all.length; at += FILES_A_MESSAGE)
    yield { files: all.slice(at, at + FILES_A_MESSAGE) };
}

/** The bytes of one of these files, from an offset to its present end. Throws if there is no such file. */
export async function* readJobFile(
  places: JobPlaces,
  entry: AssignedEntry,
  path: string,
  start: number,
): AsyncGenerator<FilePiece, void> {
  const { folders, owner } = writtenFolders(places, entry);
  const folder = folders.find(({ name }) => path.startsWith(`${name}/`));
  const below = path.slice((folder?.name.length ?? 0) + 1);
  const isOfDaemon = folder?.except?.some((name) => isWithin(normalize(`./${below}`), name)) === true;
  if (folder === undefined || isOfDaemon || below.split("/").includes(".."))
    throw new Error(`job ${entry.job} has no file ${path} here`);
  const file = await openOutput(join(folder.path, below), owner, constants.O_RDONLY | constants.O_NOFOLLOW);
  if (file === null) throw new Error(`job ${entry.job} has no file ${path} here`);
  try {
    const { size } = await file.facts();
    for (let offset = start; ;) {
      const data = await file.read(offset, PIECE_BYTES);
      if (data.length === 0) return;
      yield { data, size };
      offset += data.length;
    }
  } finally {
    await file.close();
  }
}

/** Lists as the job's user, who cannot see more than the job. */
export async function filesBelow(
  folder: Omit<WrittenFolder, "name">,
  user: string | undefined,
): Promise<readonly Required<JobFile>[]> {
  const found = user === undefined ? undefined : findUser(user);
  const isOther = found !== undefined && found.uid !== process.getuid?.();
  const argv = ["/usr/bin/find", ...findArguments(folder), "-printf", String.raw`%s %m %T@ %P\0%l\0`];
  const [program = "", ...words] = isOther ? asUser(found, argv) : argv;
  const options = { env: { LC_ALL: "C" }, timeout: LIST_MS_MAX, maxBuffer: LIST_BYTES_MAX };
  // Files may go while they are listed. Then find fails, and has listed the rest.
  const list = await new Promise<string>((resolve, reject) => {
    execFile(program, words, options, (error, stdout) => {
      if (error === null || (typeof error.code === "number" && !error.killed)) resolve(stdout);
      else
        reject(new Error(`the files in ${folder.path} cannot be listed: ${error.message.split("\n", 1)[0]}`));
    });
  });
  const texts = list.split("\0");
  return texts.flatMap((line, nth) => {
    const [, size, mode = "", seconds, path] =
      (nth % 2 === 0 && /^(\d+) (\d+) ([\d.]+) (.+)$/s.exec(line)) || [];
    if (path === undefined) return [];
    const link = texts[nth + 1] ?? "";
    const changedAtMs = Math.floor(Number(seconds) * 1_000);
    return [
      {
        path,
        size: link === "" ? Number(size) : 0,
        changedAtMs,
        link,
        mode: Number.parseInt(mode, 8) & 0o777,
      },
    ];
  });
}
