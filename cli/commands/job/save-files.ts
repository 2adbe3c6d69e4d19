import { hash } from "node:crypto";
import { existsSync, lstatSync, readlinkSync, renameSync, type Stats, createWriteStream } from "node:fs";
import { access, constants, mkdir, rm, statfs, symlink } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { getSystemErrorMessage } from "node:util";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { errorMessage, hasErrorCode } from "../../../runtime/errors.ts";
import { resolveConflicts } from "../../../transfer/arrange-results.ts";
import { loadBlake3 } from "../../../transfer/digest.ts";
import { keepIntactStart, stampFile } from "../../../transfer/download-files.ts";
import { formatVersion, isUnsettled, parseVersion } from "../../../transfer/file-version.ts";
import { ApiError } from "../../client/api-error.ts";
import type { JobFile, Mesh } from "../../client/client.ts";
import { BULK_BYTES_MIN, callerPath, note, requireOwnProcess, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { Progress } from "../../output/progress.ts";
import { collidingPaths } from "../submit/code/file-names.ts";
import { describe, type PlacedFile } from "./place-files.ts";

const AT_ONCE = 6;
/** For fewer bytes and files, a node need not start its transfer process. */
export const DIRECT_BYTES_MIN = 4_000_000;
export const DIRECT_FILES_MIN = 32;
const NAMED_MAX = 5;

export interface SaveOptions {
  readonly to: string;
  /** Replace files that are there in another version. */
  readonly force: boolean;
  readonly attempt: number;
  /** Begins the line that counts the files. */
  readonly label?: string | undefined;
  /** The user has named one file, which each task may have. */
  readonly isSingle?: boolean;
}

export interface Saved {
  /** Where the files are now. */
  readonly paths: readonly string[];
  /** Files that cannot be had, each with the reason. */
  readonly missed: readonly string[];
}

/** Nothing was fetched, because local files would have been replaced. */
export class OtherVersionsError extends CliError {
  /** Names those files, without advice. */
  readonly finding: string;

  constructor(finding: string) {
    super(`${finding}\nTo replace them: --force`, EXIT.failed);
    this.finding = finding;
  }
}

/**
 * Fetches the files, some at a time. A file that is there already is left out, and one whose download broke off goes on
 * where it stopped. No file has its name before it is complete. A file that cannot be read or written does not keep the
 * others from arriving.
 */
export async function saveFiles(
  cli: Cli,
  mesh: Mesh,
  id: number,
  files: readonly PlacedFile[],
  { to, force, attempt, label = "", isSingle = false }: SaveOptions,
): Promise<Saved> {
  if (sumBytes(files) >= BULK_BYTES_MIN || files.length >= DIRECT_FILES_MIN) requireOwnProcess(cli);
  const colliding = collidingPaths(files.map(({ path }) => path));
  const whyNameless = ({ file, path }: PlacedFile): string | null => {
    if (colliding.has(path))
      return "on a Mac its name collides with another file's; fetch it alone, with --to";
    return file.path.includes("\uFFFD") ? "its name is not valid UTF-8" : null;
  };
  const faults = new Map<JobFile, string>();
  for (const one of files) {
    const fault = whyNameless(one);
    if (fault !== null) faults.set(one.file, fault);
  }
  const isSound = ({ file }: PlacedFile): boolean => !faults.has(file);
  const { placed, conflicts } = resolveConflicts(files.filter(isSound));
  const states = placed.map(stateOf);
  const different = placed.filter((_, nth) => states[nth] === "different");
  if (different.length > 0 && !force)
    throw new OtherVersionsError(
      listed(
        `${different.length} ${different.length === 1 ? "file is" : "files are"} here in another version:`,
        different.map(({ path }) => path),
      ),
    );
  const wanted = placed.filter((_, nth) => states[nth] !== "same");
  const progress = new Progress(cli, `fetching job ${id}`, sumBytes(wanted));
  const fetching = {
    mesh,
    id,
    attempt,
    progress,
    faults,
    isSingle,
    sizes: new Map<JobFile, number>(),
    ending: new AbortController(),
  };
  try {
    await fetchAll(fetching, wanted, { name: to, path: callerPath(cli, to) });
  } catch (error) {
    throw isFull(error) ? full(to) : error;
  } finally {
    // The other downloads end too, and can go on later.
    fetching.ending.abort();
    progress.end();
  }
  const present = placed.length - wanted.length;
  const rest = present === 0 ? "" : `; ${present} ${present === 1 ? "was" : "were"} there already`;
  const fetched = wanted.filter(isSound);
  const missed = Array.from(faults, ([file, fault]) => `${describe(file)}: ${fault}`);
  const [noun, verb] = fetched.length === 1 ? ["file", "is"] : ["files", "are"];
  note(
    cli,
    `${label}${fetched.length} ${noun} (${formatBytes(sumBytes(fetched, fetching.sizes))}) ${verb} now in ${to}${rest}`,
  );
  const dangling = placed.filter((one) => one.file.link !== "" && isSound(one) && !existsSync(one.path));
  if (dangling.length > 0)
    note(
      cli,
      listed(
        "warning: these links lead to no file that the job has written:",
        dangling.map(({ file, path }) => `${path} -> ${file.link}`),
      ),
    );
  for (const conflict of conflicts) note(cli, `conflict: ${conflict}`);
  if (conflicts.length > 0) note(cli, "To fetch every version, leave out --merge");
  if (missed.length > 0)
    note(
      cli,
      listed(`${missed.length} ${missed.length === 1 ? "file was" : "files were"} not fetched:`, missed),
    );
  return { paths: placed.filter(isSound).map(({ path }) => path), missed };
}

/** The folder of a download, as the user named it and as this process opens it. */
interface Destination {
  readonly name: string;
  readonly path: string;
}

async function fetchAll(fetching: Fetching, wanted: readonly PlacedFile[], to: Destination): Promise<void> {
  const { faults, progress } = fetching;
  const isSound = ({ file }: PlacedFile): boolean => !faults.has(file);
  /** Does a step for these files. The step may return why they cannot be had. */
  const tryFor = async (
    files: readonly PlacedFile[],
    step: () => Promise<string | null | void>,
  ): Promise<void> => {
    const fault = await step().catch(describeFault);
    if (typeof fault === "string") for (const { file } of files) faults.set(file, fault);
  };

  await mkdir(to.path, { recursive: true });
  const drafts = wanted.filter(({ file }) => file.link === "").map((one) => ({ ...one, to: draftOf(one) }));
  await someAtOnce(drafts.values(), (draft) => tryFor([draft], () => checkDraft(fetching, draft)));
  const begun = drafts.reduce((sum, draft) => sum + (look(draft.to)?.size ?? 0), 0);
  await checkFreeSpace(to, sumBytes(wanted) - begun);
  progress.skip(begun);
  for (const [folder, inside] of Map.groupBy(drafts, ({ path }) => dirname(path)))
    await tryFor(inside, () => makeFolder(folder));

  const left: (readonly Draft[])[] = [];
  const groups = Map.groupBy(
    drafts.filter(isSound),
    ({ file, jobId }) => `${jobId} ${file.node} ${file.checkpoint}`,
  ).values();
  const fetchGroup = async (group: readonly Draft[]): Promise<void> =>
    void left.push(await fetchDirectly(fetching, group));
  // A part of a checkpoint stays only while it is read, once the job has saved again.
  await (drafts[0]?.file.checkpoint === undefined
    ? someAtOnce(groups, fetchGroup)
    : Promise.all(groups.map(fetchGroup)));
  await someAtOnce(left.flat().values(), (draft) => tryFor([draft], () => fetchRelayed(fetching, draft)));
  // After the files, so that no file goes through a link.
  for (const link of wanted.filter(({ file }) => file.link !== ""))
    await tryFor([link], () => makeLink(link, resolve(to.path)));
}

/** Why one file cannot be read or written. Throws an error that concerns all files, such as that of a full disk. */
export function describeFault(error: unknown): string {
  if (error instanceof ApiError) return error.message;
  if (!isLocalFault(error)) throw error;
  const cause = error.errno < 0 ? getSystemErrorMessage(error.errno) : errorMessage(error);
  return `cannot write ${error.dest ?? error.path ?? "it here"}: ${cause}`;
}

function isLocalFault(error: unknown): error is { errno: number; path?: string; dest?: string } {
  return error instanceof Error && "syscall" in error && "errno" in error && !isFull(error);
}

async function makeFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true });
  await access(folder, constants.W_OK | constants.X_OK);
}

function sumBytes(files: readonly PlacedFile[], sizes?: ReadonlyMap<JobFile, number>): number {
  return files.reduce((sum, { file }) => sum + (sizes?.get(file) ?? file.size), 0);
}

function listed(title: string, lines: readonly string[]): string {
  const more = lines.length > NAMED_MAX ? [`  and ${lines.length - NAMED_MAX} more`] : [];
  const named = lines.slice(0, NAMED_MAX).map((line) => `  ${line}`);
  return [title, ...named, ...more].join("\n");
}

export async function someAtOnce<T>(
  waiting: IterableIterator<T>,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const lane = async (): Promise<void> => {
    for (const item of waiting) await work(item);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, lane));
}

/** Undefined also for a path that cannot be reached. Writing to it then fails, and names the cause. */
function look(path: string): Stats | undefined {
  try {
    return lstatSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if (hasErrorCode(error, "ENOTDIR", "ENAMETOOLONG", "EACCES", "ELOOP", "EINVAL")) return undefined;
    throw error;
  }
}

export function stateOf({ file, path }: PlacedFile): "absent" | "same" | "different" {
  const found = look(path);
  if (found === undefined) return "absent";
  const isSame =
    file.link === ""
      ? found.isFile() && found.size === file.size && Math.floor(found.mtimeMs) === file.changedAtMs
      : found.isSymbolicLink() && readlinkSync(path) === file.link;
  return isSame ? "same" : "different";
}

interface Fetching {
  readonly mesh: Mesh;
  readonly id: number;
  readonly attempt: number;
  readonly progress: Progress;
  /** A single file may come in a newer version than the listed one. Those of a folder must belong to one save. */
  readonly isSingle: boolean;
  /** The files that are given up, each with the reason. */
  readonly faults: Map<JobFile, string>;
  /** The sizes of the relayed files as they have arrived. */
  readonly sizes: Map<JobFile, number>;
  readonly ending: AbortController;
}

interface Draft extends PlacedFile {
  /** Its path until it is complete. */
  readonly to: string;
}

/** Nodes check the bytes that they send. This checks those that an earlier download has left here. */
async function checkDraft({ mesh, id, attempt }: Fetching, { file, jobId = id, to }: Draft): Promise<void> {
  if (!look(to)?.size) return;
  const digests = await mesh.jobFileDigests(jobId, file, { attempt });
  if (digests.length === 0) return;
  await loadBlake3();
  await keepIntactStart(to, digests);
}

/** Fetches one node's files from its transfer process. Returns those that are left. */
async function fetchDirectly(
  { mesh, id, attempt, progress, faults, ending: { signal } }: Fetching,
  drafts: readonly Draft[],
): Promise<readonly Draft[]> {
  if (sumBytes(drafts) < DIRECT_BYTES_MIN && drafts.length < DIRECT_FILES_MIN) return drafts;
  const left = new Set(drafts);
  const onComplete = (draft: Draft): void => {
    left.delete(draft);
    try {
      complete(draft);
    } catch (error) {
      faults.set(draft.file, describeFault(error));
    }
  };
  const onBytes = (more: number): void => progress.add(more);
  try {
    await mesh.downloadJobFiles(drafts[0]?.jobId ?? id, drafts, { attempt, signal, onBytes, onComplete });
  } catch (error) {
    // A failed write ends the stream. The other files then come one by one.
    if (!isLocalFault(error)) throw error;
  }
  return [...left];
}

/** Fetches a file through any daemon. Returns why it cannot be had, or null. Throws if this machine cannot take it. */
async function fetchRelayed(fetching: Fetching, one: Draft): Promise<string | null> {
  const { mesh, id, attempt, progress, isSingle, ending } = fetching;
  const { file, jobId = id, path, to: draft } = one;
  const earlier = look(draft);
  const offset = earlier?.size ?? 0;
  const begun = file.version === "" ? formatVersion(file) : file.version;
  const version = (offset > 0 ? begun : isSingle ? "" : file.version) ?? "";
  // Nodes prove a version of each file that may change, except of the job's logs.
  const isProven = file.version !== undefined;
  let [bytes, arrived] = [offset, file];
  let refusal: ApiError | undefined;
  const onVersion = (read: string): void => void (isProven && (arrived = { ...file, ...parseVersion(read) }));
  async function* pieces(): AsyncGenerator<Uint8Array, void> {
    if (!isProven && bytes >= file.size) return;
    try {
      for await (const piece of mesh.readJobFile(jobId, file, { attempt, offset, version, onVersion })) {
        ending.signal.throwIfAborted();
        // A log comes as long as it was when it was listed.
        const own = isProven ? piece : piece.subarray(0, file.size - bytes);
        bytes += own.length;
        progress.add(own.length);
        yield own;
        if (!isProven && bytes === file.size) return;
      }
    } catch (error) {
      // Thrown on, it would drop pieces that are not on the disk yet.
      if (!(error instanceof ApiError)) throw error;
      refusal = error;
    }
  }
  // A complete draft may be read-only already.
  if (earlier?.size !== file.size || isUnsettled(file.version))
    await pipeline(Readable.from(pieces()), createWriteStream(draft, { flags: "a" }));
  if (refusal !== undefined) {
    const hasChanged = refusal.code === "ABORTED";
    if (hasChanged || bytes === 0) await rm(draft, { force: true });
    return hasChanged && offset > 0 ? fetchRelayed(fetching, one) : refusal.message;
  }
  if (!isProven && bytes !== file.size) {
    await rm(draft, { force: true });
    return "the job changed the file during the download";
  }
  fetching.sizes.set(file, bytes);
  complete({ file: arrived, path, to: draft });
  return null;
}

function complete({ file, path, to }: Draft): void {
  stampFile(to, file.changedAtMs, file.mode);
  renameSync(to, path);
}

/** Its name says which version it is, so that a later one does not go on where this one stopped. */
function draftOf({ file: { path: name, size, changedAtMs }, jobId, path }: PlacedFile): string {
  const version = hash("sha256", `${jobId ?? ""}${name} ${size} ${changedAtMs}`);
  return join(dirname(path), `.${version.slice(0, 16)}.part`);
}

async function makeLink({ file: { link }, path }: PlacedFile, root: string): Promise<string | null> {
  const leadsTo = relative(root, resolve(dirname(path), link));
  if (link.startsWith("/") || leadsTo.startsWith("..")) return `it is a link to ${link}`;
  await mkdir(dirname(path), { recursive: true });
  await rm(path, { force: true });
  await symlink(link, path);
  return null;
}

/** Says at once what would otherwise be clear only after a long time. */
async function checkFreeSpace(to: Destination, needed: number): Promise<void> {
  const { bavail, bsize } = await statfs(to.path);
  if (needed <= bavail * bsize) return;
  const free = `${to.name} has space for ${formatBytes(bavail * bsize)}`;
  throw new CliError(
    `the files need ${formatBytes(needed)}, but ${free}: fetch fewer files, or choose another folder with --to`,
    EXIT.failed,
  );
}

function isFull(error: unknown): boolean {
  return hasErrorCode(error, "ENOSPC", "EDQUOT");
}

function full(to: string): CliError {
  return new CliError(
    `the disk with ${to} is full: free some space, and run the same command again to resume the download`,
    EXIT.failed,
  );
}
