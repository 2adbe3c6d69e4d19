import { existsSync, readdirSync, rmSync, statfsSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "../../runtime/logger.ts";
import { runCommand } from "../../runtime/run-command.ts";

const RESERVE_BYTES_MAX = 32 * 2 ** 20;
/** On a small disk, the reserve takes at most this part (1/16) of it. */
const DISK_PARTS = 16;
/**
 * A disk can also run out of files (inodes), whatever their size. So the reserve has so many empty files, which can be
 * removed.
 */
const FILES = 256;
/**
 * The reserve is released in so many pieces. Only a starting daemon uses the last ones, because other programs may take
 * everything that a running daemon releases.
 */
const PIECES = 8;
const PIECES_TO_START = 2;
/** With less free space, the daemon's next write may fail. */
const FREE_BYTES_MIN = 2 ** 20;
const FREE_FILES_MIN = FILES / PIECES;
const MAKING_MS_MAX = 30_000;

/** Makes the folder $1 with a file `room` of $2 bytes and $3 empty files. */
const MAKE = `mkdir -p "$1" && fallocate --length "$2" "$1/room" || exit
while [ "$3" -gt 0 ]; do : >"$1/$3" || exit; set -- "$1" "$2" $(($3 - 1)); done`;

/**
 * Reserves space on the daemon's disk for when others have filled it. The reserve is made while much is free, and
 * released piece by piece.
 */
export class DiskReserve {
  readonly #disk: string;
  readonly #folder: string;
  readonly #log: Logger;
  #making: Promise<void> | null = null;
  #cannotBeMade = false;

  /** @param dataDir the daemon's data folder */
  constructor(dataDir: string, log: Logger) {
    this.#disk = dataDir;
    this.#folder = join(dataDir, "reserve");
    this.#log = log;
  }

  /** Whether the disk has space left. If much is free, this also starts to refill the reserve. */
  hasSpace(): boolean {
    const { freeBytes, freeFiles, wantedBytes } = this.#look();
    const hasMuch = freeBytes > 4 * wantedBytes && freeFiles > 4 * FILES;
    if (hasMuch && !this.#cannotBeMade && this.#heldBytes < wantedBytes)
      this.#making ??= this.#make(wantedBytes);
    return freeBytes >= FREE_BYTES_MIN && freeFiles >= FREE_FILES_MIN;
  }

  /** Resolves when a refill that has begun no longer writes to the data folder. */
  async refilled(): Promise<void> {
    await this.#making;
  }

  /** Releases one piece of the reserved bytes and files, if one is left. */
  giveUp(isStart = false): void {
    const kept = isStart ? 0 : PIECES_TO_START;
    const bytes = this.#heldBytes;
    const piece = Math.ceil(this.#look().wantedBytes / PIECES);
    if (bytes > kept * piece) truncateSync(this.#reserveFile, Math.max(kept * piece, bytes - piece));
    const files = this.#heldFiles().slice((kept * FILES) / PIECES);
    for (const file of files.slice(0, FILES / PIECES)) rmSync(join(this.#folder, file));
  }

  get #reserveFile(): string {
    return join(this.#folder, "room");
  }

  get #heldBytes(): number {
    return statSync(this.#reserveFile, { throwIfNoEntry: false })?.size ?? 0;
  }

  #heldFiles(): readonly string[] {
    return existsSync(this.#folder) ? readdirSync(this.#folder).filter((name) => name !== "room") : [];
  }

  #look(): { readonly freeBytes: number; readonly freeFiles: number; readonly wantedBytes: number } {
    const { bsize, blocks, bavail, files, ffree } = statfsSync(this.#disk);
    return {
      // Not bfree, even for root: on ext4 that includes blocks which nobody can use (reserved_clusters in its ext4.rst).
      freeBytes: bsize * bavail,
      // Some file systems do not count their files.
      freeFiles: files === 0 ? Infinity : ffree,
      wantedBytes: Math.min(RESERVE_BYTES_MAX, Math.floor((bsize * blocks) / DISK_PARTS)),
    };
  }

  async #make(bytes: number): Promise<void> {
    const words = ["-c", MAKE, "sh", this.#folder, String(bytes), String(FILES)];
    const end = await runCommand("/bin/sh", words, { timeoutMs: MAKING_MS_MAX });
    this.#making = null;
    if (end.kind === "exited" && end.exitCode === 0) return;
    this.#cannotBeMade = true;
    const why = end.kind === "exited" ? end.stderr.trim() : end.kind === "failed" ? end.reason : "no shell";
    this.#log(`cannot reserve space for this daemon on the disk of ${this.#disk}: ${why}`, "warn");
  }
}
