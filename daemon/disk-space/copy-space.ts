import fs from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { formatBytes } from "../../runtime/byte-size.ts";
import { unlessAborted } from "../../runtime/unless-aborted.ts";
import type { Readiness } from "../agent/part/hooks/hook.ts";
import { runScript } from "../agent/part/hooks/run-script.ts";
import type { WantedCopy } from "../agent/part/job-storage.ts";
import { hasSpace, keptFreeBytes, neighboursBytes } from "../artifacts/trees/block-store.ts";
import { diskUseOf } from "./disk-use.ts";

/** The collector evicts at most every 30 s. */
export const EVICTION_MS_MAX = 45_000;
const LOOK_MS = 1_000;
/** Beside other jobs, a copy leaves this multiple of its size free, up to `neighboursBytes`. So a small copy does not wait. */
export const FREE_PER_COPIED_BYTE = 10;

/** Succeeds if a file of $1 can be cloned into the folder $2. */
const TRY_REFLINK = `probe=$(mktemp -p "$2") || exit
trap 'rm -f "$probe"' EXIT
cp --reflink=always "$(find "$1" -type f -size +0 -print -quit)" "$probe"`;

interface CopySpaceOptions {
  /** Any folder on the disk of the jobs. */
  readonly folder: string;
  /** The parts that have not stopped on this node. */
  readonly running: () => ReadonlySet<string>;
  /** The copies that are deleted when all parts but this one have ended. */
  readonly listOtherCopies: (part: string) => readonly string[];
  /** Asks the collector to evict caches until so many bytes are free. */
  readonly onShort: (freeBytesMin: number) => void;
}

/** Reserves disk space for the copies that starting jobs get, so that together they do not fill the disk. */
export class CopySpace {
  readonly #options: CopySpaceOptions;
  /** The copies in progress. A finished one shows in the disk's free space. */
  readonly #reserved = new Map<Promise<Readiness>, WantedCopy>();
  /** Parts that go back to the queue. No space is kept for them, or jobs that start together would all wait for each other. */
  #leaving = new Set<string>();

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

  /** As `JobStorage.withSpace`. */
  async reserve(wanted: WantedCopy, copy: () => Promise<Readiness>, signal: AbortSignal): Promise<Readiness> {
    let hasAwaitedEviction = false;
    while (!this.#fits(wanted)) {
      if (this.#reserved.size > 0) {
        // The written part of a copy in progress counts twice, so the shortage is certain only after its end.
        await unlessAborted(Promise.allSettled(this.#reserved.keys()), signal);
        signal.throwIfAborted();
        continue;
      }
      const isEvicting = this.#askForEviction(wanted);
      this.#leaving = this.#leaving.intersection(this.#options.running()).add(wanted.part);
      const refusal = await this.#refuse(wanted);
      if ("outage" in refusal) return refusal;
      this.#leaving.delete(wanted.part);
      if (!isEvicting || hasAwaitedEviction) return refusal;
      const endMs = performance.now() + EVICTION_MS_MAX;
      while (!this.#fits(wanted) && performance.now() < endMs) await sleep(LOOK_MS, undefined, { signal });
      hasAwaitedEviction = true;
    }
    const copying: Promise<Readiness> = copy().finally(() => this.#reserved.delete(copying));
    this.#reserved.set(copying, wanted);
    return copying;
  }

  #fits(wanted: WantedCopy): boolean {
    const disk = fs.statfsSync(this.#options.folder);
    const reservedBytes = this.#reserved.values().reduce((sum, copy) => sum + copy.bytes, 0);
    return disk.bavail * disk.bsize - reservedBytes >= this.#freeBytesMin(disk, wanted);
  }

  #freeBytesMin(disk: fs.StatsFs, { part, bytes }: WantedCopy): number {
    const hasNeighbours = [...this.#options.running()].some(
      (other) => other !== part && !this.#leaving.has(other),
    );
    const forNeighbours = hasNeighbours ? Math.min(bytes * FREE_PER_COPIED_BYTE, neighboursBytes(disk)) : 0;
    return bytes + Math.max(keptFreeBytes(disk), forNeighbours);
  }

  /** False if even an empty disk is too small. */
  #askForEviction(wanted: WantedCopy): boolean {
    const disk = fs.statfsSync(this.#options.folder);
    const freeBytesMin = this.#freeBytesMin(disk, wanted);
    if (freeBytesMin > disk.blocks * disk.bsize) return false;
    this.#options.onShort(freeBytesMin);
    return true;
  }

  /** An outage lets the job wait without a limit. Any other refusal sends it to another node, and fails it in the end. */
  async #refuse(wanted: WantedCopy): Promise<Readiness> {
    const { part, what, bytes } = wanted;
    const { folder, listOtherCopies } = this.#options;
    const disk = fs.statfsSync(folder);
    const freeBytesMin = this.#freeBytesMin(disk, wanted);
    const uses = await diskUseOf(listOtherCopies(part));
    const heldBytes = uses.reduce((sum, use) => sum + use, 0);
    const free = formatBytes(disk.bavail * disk.bsize);
    const shortage = `the job's copy of ${what} needs ${formatBytes(freeBytesMin)} free in ${folder}, which has ${free}`;
    if (!hasSpace(disk, bytes - heldBytes))
      return {
        kind: "refused",
        reason: `${shortage}: enlarge the disk, or free space with gpumesh job remove`,
      };
    const reason = `${shortage}; other jobs free up to ${formatBytes(heldBytes)} when they end, and then ${formatBytes(bytes + keptFreeBytes(disk))} will do`;
    return { kind: "refused", reason, outage: "storage" };
  }
}
