import type { Logger } from "../../runtime/logger.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { DataFolder } from "./data-folder.ts";

/** In a large mesh, changes that concern only other clients are gathered for this long. */
const GATHER_MS = 5_000;

/** Keeps the directory on disk, where a restart of this daemon finds it. */
export class KeptDirectory {
  /** The generation of the newest set of witnesses on disk. */
  witnessGeneration: number;
  readonly #directory: Directory;
  readonly #folder: Pick<DataFolder, "writeDirectoryNow">;
  readonly #log: Logger;
  #essenceOnDisk: string | null = null;
  #timer: NodeJS.Timeout | null = null;

  constructor(directory: Directory, folder: Pick<DataFolder, "writeDirectoryNow">, log: Logger) {
    this.witnessGeneration = directory.witnesses().generation;
    this.#directory = directory;
    this.#folder = folder;
    this.#log = log;
  }

  /**
   * Call this after each change. Returns whether the disk has the present raft members. If not, the daemon goes on, but
   * must not become one: a restart would begin with the older directory, and not know that it is one.
   */
  follow(): boolean {
    if (!this.#directory.isLarge() || this.#essence() !== this.#essenceOnDisk) return this.#write();
    this.#timer ??= setTimeout(() => this.#write(), GATHER_MS);
    return true;
  }

  /** Writes what has been gathered. */
  stop(): void {
    if (this.#timer !== null) this.#write();
  }

  /** What a daemon must know after a restart, before it has found a leader. */
  #essence(): string {
    const directory = this.#directory;
    const witnesses = directory.witnesses();
    const needed = directory
      .members()
      .filter(({ name, raftRole }) => raftRole !== "client" || witnesses.members.includes(name));
    return JSON.stringify([needed, witnesses, directory.removed(), directory.people()]);
  }

  #write(): boolean {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    try {
      this.#folder.writeDirectoryNow(this.#directory);
      this.#essenceOnDisk = this.#essence();
      this.witnessGeneration = this.#directory.witnesses().generation;
      return true;
    } catch (error) {
      this.#log(`cannot write the mesh's node directory to disk: ${String(error)}`, "error");
      return false;
    }
  }
}
