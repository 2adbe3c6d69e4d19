/** The last change of a checkpoint directory on shared storage, and the clock that has stamped it. */
import { execFile } from "node:child_process";
import { basename } from "node:path";
import { shownPath } from "../../../transfer/manifest.ts";
import { isKnownLog, WEIGHTS } from "../../../transfer/save-names.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { asUser, findUser } from "../../executor/run-as.ts";
import type { Listed } from "../watching/named-marks.ts";
import { findMapped, findOpenForWriting } from "../watching/writers.ts";

const LISTING_BYTES_MAX = 32 * 2 ** 20;
/** Linux stamps files by a clock that ticks at least every 10 ms (time(7)), here and on the server. */
const TICKS_MS = 20;
/** SFTP's stamps are whole seconds (draft-ietf-secsh-filexfer-02, section 5). */
const SECOND_MS = 1_000;

/** A folder's ctime shows that an entry was created, renamed or deleted there. */
const PRINT = String.raw`-printf '%y %C@ %T@ %s %P\0'`;
const LIST = `exec find -H "$1" ${PRINT}`;
const LIST_CHANGING = `[ ! -e "$1" ] || exec find -H "$1" -ignore_readdir_race -mindepth 1 ${PRINT}`;
/** Only a new file gets the server's time everywhere: sshfs sends the client's time for a touch. */
const STAMP_A_FILE = String.raw`set -eC; file=$1/.gpumesh-clock.$$
date +%s.%N; true >"$file"; trap 'rm "$file"' EXIT; date +%s.%N; find "$file" -printf %C@`;

/** Enough for `runs/name/step-7/model.pt`. A home folder may be far deeper. */
export const NEARBY_DEPTH = 4;
/** Shared memory, files without a name, and a batch script's output. */
const NO_SAVE = /^\/(?:dev|proc|sys)\/| \(deleted\)$|\.(?:out|err)$/;

type Directory = Pick<CheckpointLocation, "folder" | "user" | "pids">;

/** The directory itself has the empty path. Throws unless all of it can be listed. */
export async function listDirectory(directory: Directory, signal: AbortSignal): Promise<readonly Listed[]> {
  return parseListing(await runScript(LIST, directory, signal, "latin1"));
}

/** The entries of a directory that running ranks may change, or have yet to create. */
export async function listChangingDirectory(
  directory: Directory,
  signal: AbortSignal,
): Promise<readonly Listed[]> {
  return parseListing(await runScript(LIST_CHANGING, directory, signal, "latin1"));
}

/** As in `MarkObservation`. Known logs do not count. */
export function findLastChange(
  listing: readonly Listed[],
  pids: readonly number[],
): { changedAt: number; changedPath: string; openPath: string } {
  const written = namesBeingWritten(pids);
  const found = { changedAt: 0, changedPath: "", openPath: "" };
  for (const { kind, ctimeMs: at, path: rawPath } of listing) {
    const path = shownPath(rawPath);
    if (isKnownLog(path)) continue;
    if (kind === "file" && written.has(basename(path))) found.openPath = path;
    if (at < found.changedAt) continue;
    found.changedAt = at;
    found.changedPath = path;
  }
  return found;
}

/** For a job without a directory: any file that one of its processes may be saving; empty for none. */
export async function findOpenSave(pids: readonly number[], signal: AbortSignal): Promise<string> {
  if (pids.length === 0) return "";
  const folders = pids.map((pid) => `${pid}/fd`).join(" ");
  const script = String.raw`cd "$1" && exec find ${folders} -ignore_readdir_race -perm -u+w -xtype f -printf '%l\0'`;
  const listing = await runScript(script, { folder: "/proc", user: undefined }, signal);
  const written = namesBeingWritten(pids);
  const maySave = (path: string): boolean =>
    written.has(basename(path)) && !isKnownLog(path) && !NO_SAVE.test(path);
  return listing.split("\0").find(maySave) ?? "";
}

/**
 * For a job without a directory: a folder or a file of weights near its processes' working directories that has changed since
 * the mark (Unix ms); empty for none.
 */
export async function findChangeNearby(
  pids: readonly number[],
  markedAt: number,
  signal: AbortSignal,
): Promise<string> {
  const since = `@${Math.ceil(markedAt) / SECOND_MS}`;
  const script = String.raw`cd "$1"; for pid in ${pids.join(" ")}; do
    if [ "$1/$pid/cwd" -ef . ] || ! [ -e "$1/$pid/cwd" ]; then continue; fi
    cd "$1/$pid/cwd" || exit
    find . -ignore_readdir_race -xdev -maxdepth ${NEARBY_DEPTH} ! -readable -prune -o -newerct ${since} -printf '%y %p\0' || exit
  done`;
  const listing = await runScript(script, { folder: "/proc", user: undefined }, signal);
  for (const [, type, path = ""] of listing.matchAll(/(.) ([^\0]*)\0/g))
    if (type === "d" ? !isKnownLog(path) : WEIGHTS.test(path)) return path;
  return "";
}

/** As `StorageClock`. This changes the directory, so all nodes must have listed it before. */
export async function readStorageClock(
  directory: Directory,
  signal: AbortSignal,
): Promise<{ aheadMsMax: number; errorMs: number }> {
  const output = await runScript(STAMP_A_FILE, directory, signal);
  const [before, after, stamp] = output.split("\n").map((seconds) => Number(seconds) * SECOND_MS);
  if (!before || !after || !stamp) throw new Error(`${directory.folder} gives its files no time`);
  const resolutionMs = TICKS_MS + (stamp % SECOND_MS === 0 ? SECOND_MS : 0);
  return { aheadMsMax: stamp + resolutionMs - before, errorMs: after - before + 2 * resolutionMs };
}

function parseListing(output: string): readonly Listed[] {
  return Array.from(
    output.matchAll(/(.) (\S+) (\S+) (\d+) ([^\0]*)\0/g),
    ([, type, ctime, mtime, size, path = ""]) => ({
      path,
      kind: type === "d" ? "folder" : type === "f" ? "file" : "link",
      size: Number(size),
      ctimeMs: Number(ctime) * SECOND_MS,
      mtimeMs: Number(mtime) * SECOND_MS,
    }),
  );
}

/** A file that is open to append is a log, whatever its name. */
function namesBeingWritten(pids: readonly number[]): ReadonlySet<string> {
  const open = [...findOpenForWriting(pids)].filter(([, access]) => access !== "append");
  const names = [...open.map(([name]) => name), ...findMapped(pids)];
  return new Set(names.map((name) => Buffer.from(name, "latin1").toString()));
}

/** In another process, because the storage may hang, and as the job's user. */
function runScript(
  script: string,
  { folder, user }: Omit<Directory, "pids">,
  signal: AbortSignal,
  encoding: BufferEncoding = "utf8",
): Promise<string> {
  const account = user === undefined ? undefined : findUser(user);
  if (user !== undefined && account === undefined) throw new Error(`there is no user ${user}`);
  const argv = ["/bin/sh", "-c", script, "sh", folder];
  const isOwn = account === undefined || account.uid === process.getuid?.();
  const [program = "", ...words] = isOwn ? argv : asUser(account, argv);
  const options = {
    env: { LC_ALL: "C", PATH: "/usr/bin:/bin" },
    maxBuffer: LISTING_BYTES_MAX,
    signal,
    encoding,
  };
  return new Promise((resolve, reject) => {
    execFile(program, words, options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(stderr.split("\n", 1)[0] || error.message));
    });
  });
}
