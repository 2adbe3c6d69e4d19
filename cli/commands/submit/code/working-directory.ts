import { existsSync, lstatSync, realpathSync, statSync } from "node:fs";
import { resolve, dirname } from "node:path";
import { canonical } from "../../../../jobfile/canonical.ts";
import { given } from "../../../../model/defined.ts";
import { locatePath } from "../../../../model/job/locate-path.ts";
import type { JobDefaults } from "../../../../model/pool/pool-rules.ts";
import type { Mesh, StoredContent } from "../../../client/client.ts";
import { callerPath, note, requireOwnProcess, type Cli } from "../../../cli.ts";
import { CliError, EXIT } from "../../../exit-code.ts";
import type { DownloadFlags } from "../download.ts";
import type { JobFlags } from "../job-options.ts";
import { filePath, shownPath } from "../file-path.ts";
import { needsRestore } from "../resume-from.ts";
import { withSettings } from "../settings.ts";
import { allRunIn, findAwaited, followsCopy, type Awaited } from "./awaited-jobs.ts";
import { findFolderNeed, type FolderNeed } from "./folder-need.ts";
import {
  describeDoubt,
  isShared,
  isSharedWherePossible,
  noteOtherAccount,
  proveFolder,
  type JobNodes,
} from "./node-folders.ts";
import { prepareCode, type CodeRequest } from "./send-code.ts";
import { findProjectData, parseData } from "../data-option.ts";

/** Everything about a job that decides where it starts. */
export interface PlaceRequest extends FolderNeed, CodeRequest, Awaited {
  readonly nodes: JobNodes;
  /** Undefined if the user left it to the mesh. */
  readonly upload: boolean | undefined;
  /** With `upload: false`: the nodes have proven that they share the folder. */
  readonly isProven?: boolean;
  readonly inputsFrom: readonly string[];
  readonly inContainer: boolean;
  /** All nodes must work in one folder. Undefined for a gang that leaves this to its pool. */
  readonly shared: boolean | undefined;
  /** The job's results go to a bucket or are downloaded, so it needs a folder of its own. Undefined if it leaves this to its pool. */
  readonly exports?: boolean | undefined;
  /** The job enters the folder by itself on a node that has it, so a guess need not tie it to the folder. */
  readonly triesFolder?: boolean;
  /** Where the job would need a copy of the folder, it gets an empty one. */
  readonly isPrivate?: boolean;
}

/** The request of a job without a job file. */
export function requestFromOptions(
  { cwd }: Cli,
  flags: JobFlags & DownloadFlags,
  command: string,
  isGang = false,
): PlaceRequest {
  const { workdir: workingDirectory, ...settings } = canonical(withSettings({}, flags)).job;
  const {
    pool = "default",
    upload,
    followLinks = false,
    checkpoint,
    inputsFrom = [],
    image,
    setup,
    workdir,
    shared,
    export: exported,
    runAs,
  } = { runAs: "" as unknown, ...flags, ...settings };
  const request = {
    ...findFolderNeed(cwd, {
      command,
      setup,
      workdir: workdir === undefined ? undefined : filePath(workdir, cwd),
    }),
    nodes: { pools: [pool], runAs: String(runAs) },
    upload: flags.needsCopy ?? upload,
    followLinks,
    data: findProjectData(withSettings({ data: parseData(flags.data) }, flags).data),
    // `--set` may give other forms.
    checkpoint: typeof checkpoint === "string" ? checkpoint : flags.checkpoint,
    inputsFrom: [inputsFrom].flat().map(String),
    ...findAwaited({ ...flags, ...settings }),
    shared: isGang && shared === undefined ? undefined : shared === true,
    exports: given(flags.download ?? exported, Boolean),
    resumeFrom: settings["resumeFrom"] ?? flags.resumeFrom,
    inContainer: image !== undefined,
  };
  if (
    typeof workingDirectory !== "string" ||
    request.upload === true ||
    request.data.length > 0 ||
    locatePath(workingDirectory) === "ownFolder"
  )
    return request;
  return { ...request, workdir: workingDirectory, isGuess: false, upload: false };
}

/** Where the command of a job starts. */
type Start =
  /** The command needs no file of the caller's folder. */
  | { readonly kind: "anywhere" }
  /** In an empty folder of its own, into which a checkpoint or inputs can be restored. */
  | { readonly kind: "empty" }
  /** In this folder, which its nodes have. */
  | { readonly kind: "there"; readonly workdir: string }
  /** In a copy that each of its nodes gets. */
  | { readonly kind: "copy"; readonly code: StoredContent };

export type WorkingDirectory = Start & {
  /** The checkpoint directory, if it is proven that the job's nodes share it. */
  readonly sharedCheckpoint?: string;
  /** The job has asked for a shared folder, and its nodes share this one already. */
  readonly isShared?: true;
};

/**
 * Gives the job a copy of the folder if the user says so, if the job needs it and the nodes cannot prove that they share it, or
 * if a checkpoint or another job's files would have to be copied into it.
 */
export async function findWorkingDirectory(
  cli: Cli,
  mesh: Mesh,
  request: PlaceRequest,
): Promise<WorkingDirectory> {
  checkDataPaths(cli, request);
  const [data] = request.data;
  const defaults = await readDefaults(mesh, request.nodes);
  const shared = request.shared ?? defaults["shared"] === true;
  const exports = request.exports ?? Boolean(defaults["export"]);
  const place = await (shared || exports || data ? placeInOwnFolder : placeWithCheckpoint)(cli, mesh, {
    ...request,
    exports,
  });
  if (data !== undefined && place.kind === "there")
    throw new CliError(
      `cannot put data at the relative path ${data.path}: the job runs in place, in ${shownPath(place.workdir)}. To run it on a copy, give --upload`,
      EXIT.usage,
    );
  const written = place.kind === "there" ? shownPath(place.workdir) : place.sharedCheckpoint;
  if (written !== undefined) await noteOtherAccount(cli, mesh, request.nodes, written);
  return place;
}

function checkDataPaths(cli: Cli, { data, workdir = filePath(".", cli.cwd) }: PlaceRequest): void {
  for (const { path, upload } of data) {
    const shown = `${shownPath(workdir)}/${path}`;
    const source = callerPath(cli, shown);
    const isFile = upload === true && existsSync(source) && statSync(source).isFile();
    if (upload && !isFile && !existsSync(`${source}/.`))
      throw new CliError(`--data: there is no folder or regular file ${shown}`, EXIT.usage);
    for (let above = dirname(path); above !== "."; above = dirname(above))
      if (
        lstatSync(callerPath(cli, `${shownPath(workdir)}/${above}`), {
          throwIfNoEntry: false,
        })?.isSymbolicLink()
      )
        throw new CliError(`--data: ${path} is below the link ${above}; give --data ./${above}`, EXIT.usage);
  }
}

/** For a job that shares or exports its folder, or has data in it. For sharing alone, a folder that the nodes share already will do. */
async function placeInOwnFolder(cli: Cli, mesh: Mesh, request: PlaceRequest): Promise<WorkingDirectory> {
  const { nodes, upload, workdir = filePath(".", cli.cwd) } = request;
  const isHere = isFolder(cli, workdir);
  if (
    !request.exports &&
    request.data.length === 0 &&
    upload !== true &&
    isHere &&
    (await isShared(mesh, nodes, callerPath(cli, shownPath(workdir))))
  ) {
    const place = await placeWithCheckpoint(cli, mesh, { ...request, workdir, isGuess: false });
    return place.kind === "there" ? { ...place, isShared: true } : place;
  }
  const needsCopy = isHere && request.workdir !== undefined;
  const place = await placeWithCheckpoint(cli, mesh, {
    ...request,
    upload: upload ?? (needsCopy || undefined),
    triesFolder: false,
  });
  return place.kind === "anywhere" ? { ...place, kind: "empty" } : place;
}

async function readDefaults(mesh: Mesh, { pools: [pool] }: JobNodes): Promise<JobDefaults> {
  const { defaultsJson = "{}" } = (await mesh.pools()).find(({ name }) => name === pool) ?? {};
  return JSON.parse(defaultsJson) as JobDefaults;
}

async function placeWithCheckpoint(cli: Cli, mesh: Mesh, request: PlaceRequest): Promise<WorkingDirectory> {
  const { nodes, checkpoint, inContainer } = request;
  const workdir = request.workdir ?? filePath(".", cli.cwd);
  if (checkpoint === undefined) return chooseStart(cli, mesh, request);
  const isInside = locatePath(checkpoint) === "workingDirectory";
  const isAbsolute = checkpoint.startsWith("/");
  // Only nodes know the values of variables, and a container sees nothing around its working directory.
  const canProbe =
    !/^[$~]/.test(checkpoint) && (isAbsolute || workdir.startsWith("/")) && (isInside || !inContainer);
  const shared = canProbe && (await isShared(mesh, nodes, resolve(shownPath(workdir), checkpoint)));
  const isRestored = !shared || (await needsRestore(mesh, request.resumeFrom));
  const upload = request.upload ?? (isInside && isRestored && isFolder(cli, workdir) ? true : undefined);
  const needsFolder = isInside || (shared && !isAbsolute);
  const start = await chooseStart(cli, mesh, {
    ...request,
    upload,
    ...(needsFolder && { workdir, isGuess: false }),
  });
  return shared && (isAbsolute || start.kind === "there")
    ? { ...start, sharedCheckpoint: checkpoint }
    : start;
}

async function chooseStart(cli: Cli, mesh: Mesh, request: PlaceRequest): Promise<Start> {
  const { nodes, upload, isGuess, inputsFrom, workdir = filePath(".", cli.cwd) } = request;
  const folder = shownPath(workdir);
  const copy = async (sendsNow = false): Promise<Start> => {
    if (request.isPrivate) return { kind: "empty" };
    const code = await prepareCode(cli, mesh, folder, request);
    return { kind: "copy", code: sendsNow ? await code.send() : code };
  };
  if (upload === true) {
    if (isFolder(cli, workdir)) return copy();
    throw new CliError(`--upload: there is no folder ${folder} on this machine`, EXIT.usage);
  }
  const mayCopy = upload !== false && isFolder(cli, workdir);
  const path = callerPath(cli, folder);
  const inPlace: Start = { kind: "there", workdir };
  const isThere = async (): Promise<boolean> => isSharedWherePossible(await proveFolder(mesh, nodes, path));
  if (mayCopy && (await followsCopy(mesh, request, realpathSync(path)))) return copy();
  if (inputsFrom.length > 0)
    return !mayCopy || ((await allRunIn(mesh, inputsFrom, workdir)) && (await isThere())) ? inPlace : copy();
  if (request.workdir === undefined) {
    const needsProof = mayCopy && request.triesFolder === true && request.environment === undefined;
    return { kind: needsProof && !(await isThere()) ? "empty" : "anywhere" };
  }
  if (!mayCopy) return isGuess ? { kind: "anywhere" } : inPlace;
  if (request.environment !== undefined) return copy();
  const proof = await proveFolder(mesh, nodes, path);
  const isOnKnownNodes = proof.sharing > 0;
  const withoutCopy: Start = isGuess && request.triesFolder === true ? { kind: "anywhere" } : inPlace;
  if (isOnKnownNodes && proof.unknown === null) return withoutCopy;
  // The caller's own process asks the nodes again and may decide otherwise, so the agent must announce nothing.
  requireOwnProcess(cli);
  const cause = await describeDoubt(mesh, nodes, proof, folder);
  const announceCopy = (): void => {
    // Nobody expects nodes to have the folders of a laptop.
    if (cli.environment["GPUMESH_CLIENT_UPDATE"] === undefined)
      note(cli, `the job gets a copy, because ${cause}`);
  };
  if (!isGuess && !isOnKnownNodes) {
    announceCopy();
    return copy();
  }
  // A copy that is only a precaution must not keep the job from running, so its upload decides where the job starts.
  try {
    const start = await copy(true);
    announceCopy();
    return start;
  } catch (error) {
    // A job that would miss its data must not run with even less.
    if (!(error instanceof CliError) || error.exitCode === EXIT.usage) throw error;
    if (request.loadsCode && !isOnKnownNodes)
      throw new CliError(
        `${error.message}\nWithout this folder, the job may run an installed version of its code. If it needs no file from here, add --no-upload.`,
        error.exitCode,
      );
    note(cli, `warning: the job gets no copy of the working directory, although ${cause}: ${error.message}`);
    if (!isOnKnownNodes) return { kind: "empty" };
    // In place, a node that lacks the folder fails the job.
    return request.loadsCode ? inPlace : withoutCopy;
  }
}

function isFolder(cli: Cli, workdir: string): boolean {
  // The dot makes it false for a file.
  return existsSync(callerPath(cli, `${shownPath(workdir)}/.`));
}

/** Says where the job runs, and that its checkpoints stay where they are. The upload speaks for a copy. */
export function notePlace(cli: Cli, place: WorkingDirectory): void {
  if (place.kind === "there") note(cli, `the job runs in place, in ${shownPath(place.workdir)} on its nodes`);
  if (place.kind === "empty")
    note(
      cli,
      `the job starts in an empty folder, because it names no file in ${cli.cwd}; to send that folder, add --upload`,
    );
  const { sharedCheckpoint: path } = place;
  if (path === undefined) return;
  const otherwise = locatePath(path) === "workingDirectory" ? "; to replicate them, add --upload" : "";
  note(cli, `the job's nodes share ${path}, so its checkpoints are not replicated${otherwise}`);
}
