import { hash } from "node:crypto";
import { lstatSync, readlinkSync, renameSync, type Stats, createWriteStream } from "node:fs";
import { mkdir, rm, statfs, symlink } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { resolveConflicts } from "../../../transfer/arrange-results.ts";
import { loadBlake3 } from "../../../transfer/digest.ts";
import { keepIntactStart, stampFile } from "../../../transfer/download-files.ts";
import type { Mesh } from "../../client/client.ts";
import { note, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { Progress } from "../../output/progress.ts";
import { collidingPaths } from "../submit/code/file-names.ts";
import { describe, type PlacedFile } from "./place-files.ts";

const AT_ONCE = 6;
/** For fewer bytes and files, a node need not start its transfer process. */
const DIRECT_BYTES_MIN = 4_000_000;
const DIRECT_FILES_MIN = 32;
const NAMED_MAX = 5;

export interface SaveOptions {
  readonly to: string;
  /** Replace files that are there in another version. */
  readonly force: boolean;
  readonly attempt: number;
}

export interface Saved {
  /** Where the files are now. */
  readonly paths: readonly string[];
  /** Files that cannot be had, each with the reason. */
  readonly missed: readonly string[];
}

/**
 * Fetches the files, some at a time. A file that is there already is left out, and one whose download broke off goes on
 * where it stopped. No file has its name before it is complete.
 */
export async function saveFiles(
  cli: Cli,
  mesh: Mesh,
  id: number,
  files: readonly PlacedFile[],
  { to, force, attempt }: SaveOptions,
): Promise<Saved> {
  const colliding = collidingPaths(files.map(({ path }) => path));
  const whyNameless = ({ file, path }: PlacedFile): string | null => {
    if (colliding.has(path))
      return "on a Mac its name collides with another file's; fetch it alone, with --to";
    return file.path.includes("\uFFFD") ? "its name is not valid UTF-8" : null;
  };
  const named = files.filter((one) => whyNameless(one) === null);
  const missed = files.filter(whyNameless).map((one) => `${describe(one.file)}: ${whyNameless(one)}`);
  const { placed, conflicts } = resolveConflicts(named);
  const states = placed.map(stateOf);
  const different = placed.filter((_, nth) => states[nth] === "different");
  if (different.length > 0 && !force)
    throw new CliError(
      listed(
        `${different.length} ${different.length === 1 ? "file is" : "files are"} here in another version:`,
        different.map(({ path }) => path),
        "To replace them: --force",
      ),
      EXIT.failed,
    );
  const wanted = placed.filter((_, nth) => states[nth] !== "same");
  const bytes = wanted.reduce((sum, { file }) => sum + file.size, 0);
  const progress = new Progress(cli, `fetching job ${id}`, bytes);
  const fetching = { mesh, id, attempt, progress, ending: new AbortController() };
  try {
    const drafts = wanted.filter(({ file }) => file.link === "").map((one) => ({ ...one, to: draftOf(one) }));
    await someAtOnce(drafts.values(), (draft) => checkDraft(fetching, draft));
    const begun = drafts.reduce((sum, draft) => sum + (look(draft.to)?.size ?? 0), 0);
    await checkFreeSpace(to, bytes - begun);
    progress.skip(begun);
    for (const folder of new Set(drafts.map(({ path }) => dirname(path))))
      await mkdir(folder, { recursive: true });
    const left: (readonly Draft[])[] = [];
    const groups = Map.groupBy(
      drafts,
      ({ file, jobId }) => `${jobId} ${file.node} ${file.checkpoint}`,
    ).values();
    const fetchGroup = async (group: readonly Draft[]): Promise<void> =>
      void left.push(await fetchDirectly(fetching, group));
    // A part of a checkpoint stays only while it is read, once the job has saved again.
    await (drafts[0]?.file.checkpoint === undefined
      ? someAtOnce(groups, fetchGroup)
      : Promise.all(groups.map(fetchGroup)));
    await someAtOnce(left.flat().values(), async (draft) => {
      const fault = await fetchRelayed(fetching, draft);
      if (fault !== null) missed.push(`${describe(draft.file)}: ${fault}`);
    });
    // After the files, so that no file goes through a link.
    for (const one of wanted.filter(({ file }) => file.link !== "")) {
      const fault = await makeLink(one, resolve(to));
      if (fault !== null) missed.push(`${describe(one.file)}: ${fault}`);
    }
  } catch (error) {
    throw isFull(error) ? full(to) : error;
  } finally {
    // The other downloads end too, and can go on later.
    fetching.ending.abort();
    progress.end();
  }
  const present = placed.length - wanted.length;
  const rest = present === 0 ? "" : `; ${present} ${present === 1 ? "was" : "were"} there already`;
  const count = wanted.length + files.length - named.length - missed.length;
  const [noun, verb] = count === 1 ? ["file", "is"] : ["files", "are"];
  note(cli, `${count} ${noun} (${formatBytes(bytes)}) ${verb} now in ${to}${rest}`);
  for (const conflict of conflicts) note(cli, `conflict: ${conflict}`);
  if (conflicts.length > 0) note(cli, "To fetch every version, leave out --merge");
  if (missed.length > 0)
    note(
      cli,
      listed(`${missed.length} ${missed.length === 1 ? "file was" : "files were"} not fetched:`, missed),
    );
  return { paths: placed.map(({ path }) => path), missed };
}

function listed(title: string, lines: readonly string[], end?: string): string {
  const more = lines.length > NAMED_MAX ? [`  and ${lines.length - NAMED_MAX} more`] : [];
  const named = lines.slice(0, NAMED_MAX).map((line) => `  ${line}`);
  return [title, ...named, ...more, ...(end === undefined ? [] : [end])].join("\n");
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

function look(path: string): Stats | undefined {
  return lstatSync(path, { throwIfNoEntry: false });
}

function stateOf({ file, path }: PlacedFile): "absent" | "same" | "different" {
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
  { mesh, id, attempt, progress, ending: { signal } }: Fetching,
  drafts: readonly Draft[],
): Promise<readonly Draft[]> {
  const bytes = drafts.reduce((sum, { file }) => sum + file.size, 0);
  if (bytes < DIRECT_BYTES_MIN && drafts.length < DIRECT_FILES_MIN) return drafts;
  return mesh.downloadJobFiles(drafts[0]?.jobId ?? id, drafts, {
    attempt,
    signal,
    onBytes: (more) => progress.add(more),
    onComplete: complete,
  });
}

/** Fetches a file through any daemon. Returns why it cannot be had, or null. Throws if this machine cannot take it. */
async function fetchRelayed(
  { mesh, id, attempt, progress, ending: { signal } }: Fetching,
  { file, jobId = id, path, to: draft }: Draft,
): Promise<string | null> {
  const offset = look(draft)?.size ?? 0;
  let left = file.size - offset;
  let refusal = "";
  async function* pieces(): AsyncGenerator<Uint8Array, void> {
    if (left <= 0) return;
    try {
      for await (const piece of mesh.readJobFile(jobId, file, { attempt, offset })) {
        signal.throwIfAborted();
        // A file that still grows comes as long as it was when it was listed.
        const own = piece.subarray(0, left);
        left -= own.length;
        progress.add(own.length);
        yield own;
        if (left === 0) return;
      }
    } catch (error) {
      // Thrown on, it would drop pieces that are not on the disk yet.
      if (!(error instanceof Error && error.name === "ApiError")) throw error;
      refusal = error.message;
    }
  }
  await pipeline(Readable.from(pieces()), createWriteStream(draft, { flags: "a" }));
  if (refusal !== "") return refusal;
  if (left !== 0) {
    await rm(draft, { force: true });
    return "the job changed the file during the download";
  }
  complete({ file, path, to: draft });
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
async function checkFreeSpace(to: string, needed: number): Promise<void> {
  await mkdir(to, { recursive: true });
  const { bavail, bsize } = await statfs(to);
  if (needed <= bavail * bsize) return;
  const free = `${to} has space for ${formatBytes(bavail * bsize)}`;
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
