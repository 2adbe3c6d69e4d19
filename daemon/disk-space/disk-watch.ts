import { statfsSync, statSync } from "node:fs";
import type { Logger } from "../../runtime/logger.ts";
import { bootClockMs } from "../executor/boot-clock.ts";
import { missingOn, readDisk, type Disk } from "../hardware/machine-health.ts";
import { DiskReserve } from "./disk-reserve.ts";
import { writtenTo, type DiskUser, type Written } from "./disk-users.ts";

const LOOK_MS = 1_000;
/** While several jobs run and the disk has less than `LOW_BYTES` free. */
const QUICK_LOOK_MS = 100;
const LOW_BYTES = 4 * 2 ** 30;
/** The job that fills the disk is ended when this much is left, or a 25th of a small disk, so that its neighbours can write on. */
export const NEIGHBOURS_BYTES = 64 * 2 ** 20;
/** A job may take so long to fail after a write. */
const EXCUSED_MS = 30_000;
/** If a search finds no job to end, the next one waits so many times as long as the search took. */
const REST_FACTOR = 3;

export interface DiskWatchOptions {
  /** The daemon's data folder. */
  readonly folder: string;
  readonly users: () => readonly DiskUser[];
  /**
   * Called when the disk becomes full or has space again, and when the folder disappears or returns. Names the job that
   * filled the disk, if any.
   */
  readonly onChange: (filledBy: string | null) => void;
  readonly log: Logger;
}

/**
 * Keeps the daemon working while its disk is full. It uses a reserve, and it ends the job that has filled the disk. It
 * ends a job only if what the job has written since it came explains the whole shortage. It ends no second job for the
 * same shortage, even if the files of the first one remain.
 */
export class DiskWatch {
  readonly #options: DiskWatchOptions;
  readonly #reserve: DiskReserve;
  /** The device and inode of the data folder when this watch began. */
  readonly #identity: string | null;
  #timer: NodeJS.Timeout | undefined;
  #isFreeingSpace = false;
  #wasGone = false;
  #searchAgainMs = 0;
  /** Whether a job was already ended for the present shortage. */
  #isExplained = false;
  /** The job that has filled the disk, and when the shortage was last seen. */
  #culprit: { readonly name: string; atMs: number } | null = null;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.#reserve = new DiskReserve(options.folder, options.log);
    this.#identity = identityOf(options.folder);
  }

  get folder(): string {
    return this.#options.folder;
  }

  hasSpace(): boolean {
    return this.#reserve.hasSpace();
  }

  /** Frees some space, if needed, for what a starting daemon writes. */
  makeSpaceToStart(): void {
    if (!this.hasSpace()) this.#reserve.giveUp(true);
  }

  start(): void {
    this.makeSpaceToStart();
    const look = (): void => {
      this.#look();
      this.#timer = setTimeout(look, this.#isCrowded(LOW_BYTES, 1) ? QUICK_LOOK_MS : LOOK_MS).unref();
    };
    this.#timer = setTimeout(look, LOOK_MS).unref();
  }

  /** The job that has just filled the disk; null for none. To be asked when a command has failed. */
  async findCulprit(): Promise<string | null> {
    const disk =
      this.#isCrowded(NEIGHBOURS_BYTES, 25) && !this.#isExplained
        ? await readDisk(this.#options.folder)
        : null;
    if (disk !== null) await this.#search(disk);
    return this.#culprit !== null && bootClockMs() - this.#culprit.atMs < EXCUSED_MS
      ? this.#culprit.name
      : null;
  }

  /** Whether several jobs run, and the disk has less free than both these bytes and one of so many parts. */
  #isCrowded(bytes: number, parts: number): boolean {
    if (this.folderProblem() !== null) return false;
    const { bavail, blocks, bsize } = statfsSync(this.#options.folder);
    return bavail * bsize < bytes && bavail < blocks / parts && this.#options.users().length > 1;
  }

  async #search(disk: Disk): Promise<{ readonly user: DiskUser; readonly written: Written } | null> {
    const { folder, users } = this.#options;
    const counted = await Promise.all(
      users().map(async (user) => ({ user, written: await writtenTo(folder, user) })),
    );
    const found = whoExplains(disk, counted);
    if (found !== null) this.#culprit = { name: found.user.name, atMs: bootClockMs() };
    return found;
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    await this.#reserve.refilled();
  }

  /** What has happened to the data folder; null while it is unchanged. */
  folderProblem(): string | null {
    const { folder } = this.#options;
    const found = identityOf(folder);
    if (found === this.#identity) return null;
    const what =
      found === null ? "has been moved away or removed" : "has been replaced since the daemon started";
    return `its data folder ${folder} ${what}: restore the folder, or stop the daemon and join the machine to the mesh again`;
  }

  #look(): void {
    const isGone = this.folderProblem() !== null;
    if (isGone !== this.#wasGone) this.#options.onChange(null);
    this.#wasGone = isGone;
    if (isGone || this.#isFreeingSpace) return;
    this.#isFreeingSpace = true;
    this.#makeRoom()
      .catch((error: unknown) => this.#options.log(`cannot free space on the disk: ${String(error)}`, "warn"))
      .finally(() => (this.#isFreeingSpace = false));
  }

  /** Ends the job that filled the disk, then uses the reserve. In the other order, the job could fill the reserve too. */
  async #makeRoom(): Promise<void> {
    const hasSpace = this.#reserve.hasSpace();
    if (hasSpace && !this.#isExplained && !this.#isCrowded(NEIGHBOURS_BYTES, 25)) return;
    if (this.#isExplained && this.#culprit !== null) this.#culprit.atMs = bootClockMs();
    const disk = await readDisk(this.#options.folder);
    if (disk === null) return;
    const missing = missingOn(disk, true);
    if (missing.mib <= 0 && missing.files <= 0) {
      this.#isExplained = false;
      this.#options.onChange(null);
    } else if (!this.#isExplained && bootClockMs() >= this.#searchAgainMs) await this.#endWhoFilledIt(disk);
    if (!hasSpace) this.#reserve.giveUp();
  }

  async #endWhoFilledIt(disk: Disk): Promise<void> {
    const { folder, onChange, log } = this.#options;
    const beganMs = bootClockMs();
    const found = await this.#search(disk);
    if (found === null) {
      this.#searchAgainMs = bootClockMs() + REST_FACTOR * (bootClockMs() - beganMs);
      return onChange(null);
    }
    const { user, written } = found;
    const amount = `${written.mib} MiB in ${written.files} files`;
    const what = `${user.name} (${amount}, most in ${written.place})`;
    log(`the disk of ${folder} is full: ending ${what}`, "error");
    onChange(what);
    this.#isExplained = true;
    await user.end(
      `this node's disk was full, and the job had written ${amount} to it: write less, or to another disk`,
      () => this.#reserve.giveUp(),
    );
  }
}

interface Counted {
  readonly user: Pick<DiskUser, "freeBefore">;
  readonly written: Pick<Written, "mib" | "files">;
}

/**
 * Finds the job that has written most. Returns null unless the disk would have enough space without its data, and
 * unless its data is at least half of the space that was used up since it came.
 */
export function whoExplains<C extends Counted>(disk: Disk, counted: readonly C[]): C | null {
  const missing = missingOn(disk, false);
  const what = missing.mib > 0 ? "mib" : "files";
  const free = { mib: disk.freeMiB, files: disk.freeFiles };
  const [most] = counted.toSorted((one, other) => other.written[what] - one.written[what]);
  if (most === undefined || missing[what] <= 0) return null;
  const gone = (most.user.freeBefore?.[what] ?? 0) - free[what];
  return most.written[what] >= Math.max(missing[what], gone / 2) ? most : null;
}

function identityOf(folder: string): string | null {
  const found = statSync(folder, { throwIfNoEntry: false });
  return found === undefined ? null : `${found.dev} ${found.ino}`;
}
