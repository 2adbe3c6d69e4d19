import fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { formatBytes } from "../../runtime/byte-size.ts";
import { unlessAborted } from "../../runtime/unless-aborted.ts";
import { hasFilledDisk, type Readiness } from "../agent/part/hooks/hook.ts";
import { runScript } from "../agent/part/hooks/run-script.ts";
import type { WantedCopy } from "../agent/part/job-storage.ts";
import { hasSpace, keptFreeBytes } from "../artifacts/trees/block-store.ts";
import { FREE_SHARE_MIN } from "../artifacts/cache.ts";
import { jobOfKey } from "../agent/ledger.ts";
import { GRACE_MS_MIN } from "./cache-eviction.ts";
import { diskUseOf } from "./disk-use.ts";

/** The collector evicts at most every 30 s. */
export const EVICTION_MS_MAX = 45_000;
const LOOK_MS = 1_000;
/** A stopping job has its grace period, and then replicates its last save. */
const STOP_MS_MAX = 600_000;
/** Beside other jobs, a copy leaves so many of their largest saves free, and at least this share of the disk. */
export const MARGIN = { saves: 2, share: 1 / 20 } as const;
/** A copy of up to this share of the disk, such as a job's code, may use that margin. */
export const SMALL_COPY_SHARE = 1 / 1_000;

/**
 * A background copy stays while `share` of the disk is free, on top of the saves. A job needs longer to write `bytes` than the
 * node to evict, so a large disk keeps only those, or `FREE_SHARE_MIN` if that is more. A new copy must leave `gapShare` more,
 * or the next small write would evict it.
 */
export const BACKGROUND_FREE = { share: 0.5, bytes: 20e9, gapShare: 0.05 } as const;

/** Succeeds if a file of $1 can be cloned into the folder $2. */
const TRY_REFLINK = `probe=$(mktemp -p "$2") || exit
trap 'rm -f "$probe"' EXIT
cp --reflink=always "$(find "$1" -type f -size +0 -print -quit)" "$probe"`;

interface CopySpaceOptions {
  /** Any folder on the disk of the jobs. */
  readonly folder: string;
  /** The parts that have not stopped on this node. */
  readonly running: () => ReadonlySet<string>;
  readonly isStopping: (part: string) => boolean;
  /** False while the part is being prepared. */
  readonly hasStarted: (part: string) => boolean;
  /** 0 if the part has not saved. */
  readonly largestSaveBytes: (part: string) => number;
  /** The folders that may be deleted when all parts but this one have ended. */
  readonly listOtherCopies: (part: string) => readonly string[];
  /** When (Unix ms) a job last asked for a cached data set that none needs now; 0 for never. */
  readonly newestUseOfCache: () => Promise<number>;
  /** Asks the collector to evict caches until so many bytes are free. */
  readonly onShort: (freeBytesMin: number) => void;
}

/**
 * Says how much of the disk each write of the mesh must leave to the running jobs. It also reserves space for the copies that
 * starting jobs get, so that together they do not fill the disk.
 */
export class CopySpace {
  readonly #options: CopySpaceOptions;
  /** The copies in progress. A finished one shows in the disk's free space. */
  readonly #reserved = new Map<Promise<Readiness>, WantedCopy>();
  /** Parts that go back to the queue. No space is kept for them, or jobs that start together would all wait for each other. */
  #leaving = new Set<string>();
  /** By part: the bytes of its copies so far, which its next attempt needs again. */
  readonly #copiedBytes = new Map<string, number>();

  constructor(options: CopySpaceOptions) {
    this.#options = options;
  }

  /** As `JobStorage.measureCopy`. */
  async measure(source: string): Promise<number> {
    const whyNoReflink = await runScript(TRY_REFLINK, [source, this.#options.folder], undefined);
    if (whyNoReflink === null) return 0;
    const [bytes = 0] = await diskUseOf([source]);
    return bytes;
  }

  /** As `JobStorage.freeBytes`. */
  freeBytes(): number | undefined {
    try {
      return this.#measureFreeBytes(null);
    } catch {
      // The node reports a disk that it cannot read as a fault, and must go on renewing its lease.
      return undefined;
    }
  }

  /**
   * The free bytes that an upload, a download or a replica must leave if it begins now.
   *
   * @param job the write saves this job's own files, so it may use that job's margin
   */
  measureFreeBytesMin(job?: number): number {
    const disk = fs.statfsSync(this.#options.folder);
    const neighbours = this.#listStarted().filter((part) => jobOfKey(part) !== job);
    const afterSmallCopy = (disk.bavail - SMALL_COPY_SHARE * disk.blocks) * disk.bsize;
    return Math.min(this.#measureMargin(disk, neighbours), afterSmallCopy);
  }

  /** The same for copies of results that no job has asked for. Infinite if the disk is short of inodes. */
  measureBackgroundFreeBytesMin(phase: "stays" | "begins"): number {
    const { blocks, bsize, files, ffree } = fs.statfsSync(this.#options.folder);
    const gap = phase === "begins" ? BACKGROUND_FREE.gapShare : 0;
    if (ffree < (FREE_SHARE_MIN + gap) * files) return Infinity;
    const size = blocks * bsize;
    const line = Math.max(
      FREE_SHARE_MIN * size,
      Math.min(BACKGROUND_FREE.share * size, BACKGROUND_FREE.bytes),
    );
    return line + gap * size + this.#sumSaves(this.#listStarted());
  }

  /** As `JobStorage.withSpace`. */
  async reserve(wanted: WantedCopy, copy: () => Promise<Readiness>, signal: AbortSignal): Promise<Readiness> {
    const { running, isStopping } = this.#options;
    const stopsEndMs = performance.now() + STOP_MS_MAX;
    let evictionEndsMs: number | undefined;
    while (!this.#fits(wanted)) {
      if (this.#reserved.size > 0) {
        // The written part of a copy in progress counts twice, so the shortage is certain only after its end.
        await unlessAborted(Promise.allSettled(this.#reserved.keys()), signal);
        signal.throwIfAborted();
        continue;
      }
      // After a refusal, a job that this one has preempted would return and take its space again.
      const awaitsStop = running()
        .values()
        .some((other) => other !== wanted.part && isStopping(other));
      if (performance.now() >= (awaitsStop ? stopsEndMs : (evictionEndsMs ?? 0))) {
        const isEvicting = this.askForEviction(wanted);
        const refusal = await this.#refuse(wanted);
        if ("outage" in refusal) return refusal;
        // It stays for the eviction, or to try whether its files are sparse.
        this.#leaving.delete(wanted.part);
        if (!isEvicting || evictionEndsMs !== undefined) return refusal;
        const graceMs = (await this.#options.newestUseOfCache()) + GRACE_MS_MIN - Date.now();
        evictionEndsMs = performance.now() + Math.min(Math.max(0, graceMs), GRACE_MS_MIN) + EVICTION_MS_MAX;
      }
      if (evictionEndsMs !== undefined) this.askForEviction(wanted);
      await sleep(LOOK_MS, undefined, { signal });
    }
    return this.#copy(wanted, copy);
  }

  async #copy(wanted: WantedCopy, copy: () => Promise<Readiness>): Promise<Readiness> {
    const { part, bytes } = wanted;
    const running = this.#options.running();
    for (const known of this.#copiedBytes.keys()) if (!running.has(known)) this.#copiedBytes.delete(known);
    const earlierBytes = this.#copiedBytes.get(part) ?? 0;
    this.#copiedBytes.set(part, earlierBytes + bytes);
    const freeBytes = this.#measureFreeBytes(part);
    const copying: Promise<Readiness> = copy().finally(() => this.#reserved.delete(copying));
    if (bytes > 0) this.#reserved.set(copying, wanted);
    const readiness = await copying;
    if (!hasFilledDisk(readiness)) return readiness;
    // The copy is larger than its size said, or others have written meanwhile.
    const outage = this.#listNeighbours(part).length > 0 && { outage: "storage" as const };
    return { ...readiness, neededBytes: earlierBytes + freeBytes + 1, ...outage };
  }

  #fits({ part, bytes }: WantedCopy): boolean {
    return bytes <= this.#measureFreeBytes(part);
  }

  /** How much the part may copy now; null stands for a new one. */
  #measureFreeBytes(part: string | null): number {
    const disk = fs.statfsSync(this.#options.folder);
    const reservedBytes = this.#reserved.values().reduce((sum, copy) => sum + copy.bytes, 0);
    const freeBytes = disk.bavail * disk.bsize - reservedBytes;
    const smallBytes = Math.min(freeBytes - keptFreeBytes(disk), SMALL_COPY_SHARE * disk.blocks * disk.bsize);
    return Math.floor(
      Math.max(0, smallBytes, freeBytes - this.#measureMargin(disk, this.#listNeighbours(part))),
    );
  }

  #measureMargin(disk: fs.StatsFs, neighbours: readonly string[]): number {
    if (neighbours.length === 0) return keptFreeBytes(disk);
    return Math.max(this.#sumSaves(neighbours), Math.ceil(MARGIN.share * disk.blocks * disk.bsize));
  }

  #sumSaves(parts: readonly string[]): number {
    return MARGIN.saves * parts.reduce((sum, part) => sum + this.#options.largestSaveBytes(part), 0);
  }

  /** A download does not say for which part it is, and a part that is being prepared must not be its own neighbour. */
  #listStarted(): readonly string[] {
    return [...this.#options.running()].filter(this.#options.hasStarted);
  }

  #listNeighbours(part: string | null): readonly string[] {
    return [...this.#options.running()].filter((other) => other !== part && !this.#leaving.has(other));
  }

  /** False if even an empty disk is too small. */
  askForEviction({ part, bytes }: Pick<WantedCopy, "part" | "bytes">): boolean {
    const disk = fs.statfsSync(this.#options.folder);
    const freeBytesMin = bytes + this.#measureMargin(disk, this.#listNeighbours(part));
    if (freeBytesMin > disk.blocks * disk.bsize) return false;
    this.#options.onShort(freeBytesMin);
    return true;
  }

  /** An outage says that the copy fits once other jobs have ended. */
  async #refuse({ part, what, bytes }: WantedCopy): Promise<Readiness> {
    const { folder, listOtherCopies, running } = this.#options;
    this.#leaving = this.#leaving.intersection(running()).add(part);
    const disk = fs.statfsSync(folder);
    const needed = formatBytes(bytes + this.#measureMargin(disk, this.#listNeighbours(part)));
    // Measuring takes long with many files.
    const uses = hasSpace(disk, bytes) ? [] : await diskUseOf(listOtherCopies(part));
    const heldBytes = uses.reduce((sum, use) => sum + use, 0);
    const shortage = `the job's copy of ${what} needs ${needed} free in ${folder}, which has ${formatBytes(disk.bavail * disk.bsize)}`;
    const refusal = { kind: "refused", neededBytes: (this.#copiedBytes.get(part) ?? 0) + bytes } as const;
    if (!hasSpace(disk, bytes - heldBytes))
      return { ...refusal, reason: `${shortage}: enlarge the disk, or free space with gpumesh job remove` };
    const reason = `${shortage}; other jobs free space when they end, and then ${formatBytes(bytes + keptFreeBytes(disk))} will do`;
    return { ...refusal, reason, outage: "storage" };
  }
}
