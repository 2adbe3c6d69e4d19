import { createHash } from "node:crypto";
import { createWriteStream } from "node:fs";
import { chmod, lstat, mkdir, readlink, rename, rm, statfs, symlink, utimes } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { JobFile, Mesh } from "../../client/client.ts";
import { note, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { bytesText } from "../../output/bytes.ts";
import { Progress } from "../../output/progress.ts";
import { placeFiles, resolveConflicts, type PlacedFile } from "./place-files.ts";

const AT_ONCE = 6;
const NAMED_MAX = 5;

export interface SaveOptions {
  readonly to: string;
  /** Replace files that are there in another version. */
  readonly force: boolean;
  /** Put all nodes' files into one tree. */
  readonly merge: boolean;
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
  files: readonly JobFile[],
  { to, force, merge, attempt }: SaveOptions,
): Promise<Saved> {
  const named = files.filter(({ path }) => !path.includes("\uFFFD"));
  const missed = files
    .filter((file) => !named.includes(file))
    .map((file) => `${describe(file)}: its name is not valid UTF-8`);
  const { placed, conflicts } = resolveConflicts(placeFiles(named, to, merge));
  const states = await Promise.all(placed.map((one) => stateOf(one)));
  const different = placed.filter((_, nth) => states[nth] === "different");
  if (different.length > 0 && !force)
    throw new CliError(
      listed(
        `${different.length} files are here in another version:`,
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
    await checkRoom(to, wanted, bytes);
    const waiting = wanted.filter(({ file }) => file.link === "");
    const work = async (): Promise<void> => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
        const fault = await fetchFile(fetching, next);
        if (fault !== null) missed.push(`${describe(next.file)}: ${fault}`);
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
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
  const rest = present === 0 ? "" : `; ${present} were there already`;
  const count = wanted.length + files.length - named.length - missed.length;
  note(cli, `${count} files (${bytesText(bytes)}) are now in ${to}${rest}`);
  for (const conflict of conflicts) note(cli, `conflict: ${conflict}`);
  if (conflicts.length > 0) note(cli, "To fetch every version, leave out --merge");
  if (missed.length > 0) note(cli, listed(`${missed.length} files were not fetched:`, missed));
  return { paths: placed.map(({ path }) => path), missed };
}

export function describe({ node, path }: JobFile): string {
  return node === "" ? path : `${path} on ${node}`;
}

function listed(title: string, lines: readonly string[], end?: string): string {
  const more = lines.length > NAMED_MAX ? [`  and ${lines.length - NAMED_MAX} more`] : [];
  const named = lines.slice(0, NAMED_MAX).map((line) => `  ${line}`);
  return [title, ...named, ...more, ...(end === undefined ? [] : [end])].join("\n");
}

async function stateOf({ file, path }: PlacedFile): Promise<"absent" | "same" | "different"> {
  const found = await lstat(path).catch(() => null);
  if (found === null) return "absent";
  const isSame =
    file.link === ""
      ? found.isFile() && found.size === file.size && Math.floor(found.mtimeMs) === file.changedAtMs
      : found.isSymbolicLink() && (await readlink(path)) === file.link;
  return isSame ? "same" : "different";
}

interface Fetching {
  readonly mesh: Mesh;
  readonly id: number;
  readonly attempt: number;
  readonly progress: Progress;
  readonly ending: AbortController;
}

/** Returns why the file cannot be had, or null. Throws if this machine cannot take it. */
async function fetchFile(
  { mesh, id, attempt, progress, ending: { signal } }: Fetching,
  { file, path }: PlacedFile,
): Promise<string | null> {
  const draft = draftOf({ file, path });
  await mkdir(dirname(path), { recursive: true });
  const offset = (await lstat(draft).catch(() => null))?.size ?? 0;
  progress.skip(offset);
  let left = file.size - offset;
  let refusal = "";
  async function* pieces(): AsyncGenerator<Uint8Array, void> {
    if (left <= 0) return;
    try {
      for await (const piece of mesh.readJobFile(id, file, { attempt, offset })) {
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
    return "the job has changed it meanwhile";
  }
  const changedAt = new Date(file.changedAtMs);
  await utimes(draft, changedAt, changedAt);
  if (file.mode) await chmod(draft, file.mode & 0o777);
  await rename(draft, path);
  return null;
}

/** Its name says which version it is, so that a later one does not go on where this one stopped. */
function draftOf({ file: { path: name, size, changedAtMs }, path }: PlacedFile): string {
  const version = createHash("sha256").update(`${name} ${size} ${changedAtMs}`).digest("hex");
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
async function checkRoom(to: string, wanted: readonly PlacedFile[], bytes: number): Promise<void> {
  await mkdir(to, { recursive: true });
  const { bavail, bsize } = await statfs(to);
  const drafts = await Promise.all(wanted.map((one) => lstat(draftOf(one)).catch(() => null)));
  const needed = bytes - drafts.reduce((sum, draft) => sum + (draft?.size ?? 0), 0);
  if (needed <= bavail * bsize) return;
  const free = `${to} has room for ${bytesText(bavail * bsize)}`;
  throw new CliError(
    `the files need ${bytesText(needed)}, and ${free}: name some of them, or another folder with --to`,
    EXIT.failed,
  );
}

function isFull(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "ENOSPC" || error.code === "EDQUOT");
}

function full(to: string): CliError {
  return new CliError(
    `the disk with ${to} is full: make room, and type the same command again; it goes on where it stopped`,
    EXIT.failed,
  );
}
