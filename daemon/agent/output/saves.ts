import { constants } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { storedPath } from "../../../transfer/manifest.ts";
import { BYPRODUCT, mayBeSave, TABLE, WEIGHTS } from "../../../transfer/save-names.ts";
import { QUIET_MS } from "../../../transfer/quiet-times.ts";
import { isUnwritten, type ReadableFile } from "../../artifacts/results/read-version.ts";
import type { OpenFile } from "../../guarded-fs/files.ts";
import type { FileFacts } from "../../guarded-fs/local-files.ts";
import { listWritable } from "../part/writable-files.ts";

/* A save that pauses between its writes stands still, so an unchanged file is not yet a whole one. */

/** A download waits no longer for the end of a save. Clients take a minute of silence for a broken connection. */
export const SAVE_WAIT_MS_MAX = 20_000;
/** Looks at the job's open files, which cost more than looks at one file. */
const TRY_EVERY_MS = 100;
const LOOK_EVERY_MS = 20;
/** Between two looks that are further apart, a save may have both ended and begun anew. */
const LOOK_GAP_MS_MAX = 150;
/** A save of at most this size is copied into memory, so that the next save cannot spoil a slow download. */
const COPY_BYTES_MAX = 64_000_000;
const ALL_COPIES_BYTES_MAX = 256_000_000;
const SAMPLE_BYTES = 4_096;
/** Programs write these in one go, and often with each step. */
const DOCUMENT = /\.(?:json|ya?ml)$/;
/** Ends the name of a file that is renamed once it is whole. */
const DRAFT = /[._-](?:te?mp|part(?:ial)?|new)$/;

let copiedBytes = 0;

/** A job writes a `log` from its start to its end. A `plain` file is whole once it is closed. A `save` may be reopened. */
export type FileKind = "log" | "plain" | "save";

export function classifyFile(path: string, isInCheckpoint: boolean): FileKind {
  if (!mayBeSave(path) || TABLE.test(path) || path.endsWith(".lock")) return "log";
  const isSave =
    WEIGHTS.test(path.replace(DRAFT, "")) || (isInCheckpoint && !BYPRODUCT.test(path) && !isDocument(path));
  return isSave ? "save" : "plain";
}

export function isDocument(path: string): boolean {
  return DOCUMENT.test(path);
}

export interface WriteAccess {
  readonly appends: boolean;
  /** Without the device. Absent before Linux 5.14. */
  readonly inode: number | undefined;
}

/** Tells how these processes have a file open for writing. It takes the end of a path, because a job has its own mounts. */
export function findWriters(pids: readonly number[]): (below: string) => readonly WriteAccess[] {
  const open = pids.flatMap(listWritable);
  return (below) =>
    open.filter(({ path }) => path.endsWith(storedPath(`/${below}`))).map(({ fdinfo }) => toAccess(fdinfo));
}

function toAccess(fdinfo: string): WriteAccess {
  const [, flags = "0"] = /^flags:\s*(\d+)/m.exec(fdinfo) ?? [];
  const [, inode] = /^ino:\s*(\d+)/m.exec(fdinfo) ?? [];
  return {
    appends: (Number.parseInt(flags, 8) & constants.O_APPEND) !== 0,
    inode: inode === undefined ? undefined : Number(inode),
  };
}

/** Whether a save that has changed a file at this time may still go on. A time far ahead is not by this node's clock. */
export function isRecent(changedAtMs: number, sinceMs = Date.now()): boolean {
  return changedAtMs > sinceMs - QUIET_MS && changedAtMs < Date.now() + QUIET_MS;
}

/** One of a job's files that is no log. */
export interface SavedFile {
  readonly mayBeReopened: boolean;
  /** Opens the file that has its name now. */
  readonly open: () => Promise<OpenFile>;
  /** The same without opening it; null if there is none. */
  readonly look: () => Promise<FileFacts | null>;
  readonly isOpenForWriting: (facts: FileFacts) => boolean | Promise<boolean>;
  /** Throws if the caller does not want this version. */
  readonly check: (facts: FileFacts) => void;
}

export interface WholeSave extends AsyncDisposable {
  readonly file: ReadableFile;
  readonly facts: FileFacts;
}

/**
 * Waits for a version that the job has finished. It has closed that file, and has then left it alone for `QUIET_MS`, or has
 * begun its next save. A plain file that was never seen open needs neither. Returns null if there is none in time.
 */
export async function awaitWholeSave(
  saved: SavedFile,
  signal: AbortSignal,
  waitMs = SAVE_WAIT_MS_MAX,
): Promise<WholeSave | null> {
  const until = performance.now() + waitMs;
  let seenOpenAtMs = -Infinity;
  for (; performance.now() < until; await sleep(TRY_EVERY_MS, undefined, { signal })) {
    await using stack = new AsyncDisposableStack();
    const file = stack.adopt(await saved.open(), (opened) => opened.close());
    const facts = await file.facts();
    saved.check(facts);
    if (await saved.isOpenForWriting(facts)) {
      seenOpenAtMs = Date.now();
      continue;
    }
    const copy = await copyToMemory(file, facts, stack);
    if (!(await isFinished({ saved, file, facts, copy, seenOpenAtMs }, until, signal))) continue;
    const kept = stack.move();
    const whole = copy === null ? file : asFile(copy, facts);
    return { file: whole, facts, [Symbol.asyncDispose]: () => kept.disposeAsync() };
  }
  return null;
}

/** Null if it does not fit. */
async function copyToMemory(
  file: OpenFile,
  { size }: FileFacts,
  stack: AsyncDisposableStack,
): Promise<Buffer | null> {
  if (size > COPY_BYTES_MAX || copiedBytes + size > ALL_COPIES_BYTES_MAX) return null;
  copiedBytes += size;
  stack.defer(() => void (copiedBytes -= size));
  return file.read(0, size);
}

function asFile(copy: Buffer, facts: FileFacts): ReadableFile {
  return {
    facts: () => Promise.resolve(facts),
    read: (position, length) => Promise.resolve(copy.subarray(position, position + length)),
  };
}

/** A version that nobody had open for writing. */
interface Candidate {
  readonly saved: SavedFile;
  readonly file: OpenFile;
  readonly facts: FileFacts;
  readonly copy: Buffer | null;
  /** A kill closes a file too, and the node needs a moment to learn of it. */
  readonly seenOpenAtMs: number;
}

/** Watches the file until it is clear whether the job had finished this version, or opens it again to go on. */
async function isFinished(candidate: Candidate, until: number, signal: AbortSignal): Promise<boolean> {
  const { saved, file, facts, copy, seenOpenAtMs } = candidate;
  let lookedAt = performance.now();
  if (!isUnwritten(facts, await file.facts())) return false;
  for (; performance.now() < until; await sleep(LOOK_EVERY_MS, undefined, { signal })) {
    const isQuiet = !isRecent(seenOpenAtMs) && !(saved.mayBeReopened && isRecent(facts.changedAt));
    if (isQuiet && (await saved.isOpenForWriting(facts))) return false;
    const [lookAt, named, now] = [performance.now(), await saved.look(), await file.facts()];
    if (!isUnwritten(facts, now)) {
      if (!saved.mayBeReopened) return copy !== null;
      const isNextSave = copy !== null && (now.size < facts.size || (await differsAtBothEnds(file, copy)));
      return isNextSave && performance.now() - lookedAt < LOOK_GAP_MS_MAX;
    }
    if (isQuiet || (named !== null && named.inode !== facts.inode)) return true;
    lookedAt = lookAt;
  }
  return false;
}

/** A save that goes on changes at most one end of what it has written: its header, or its index. */
async function differsAtBothEnds(file: OpenFile, copy: Buffer): Promise<boolean> {
  for (const start of [0, Math.max(0, copy.length - SAMPLE_BYTES)]) {
    const sample = copy.subarray(start, start + SAMPLE_BYTES);
    if (sample.equals(await file.read(start, sample.length))) return false;
  }
  return true;
}
