import { basename } from "node:path";
import { BYPRODUCT, mayBeSave, TABLE, WEIGHTS } from "../../../transfer/save-names.ts";
import type { ListingChanges } from "./listing-changes.ts";
import { isWeights } from "./names-of-saves.ts";
import { findOpenForWriting } from "./writers.ts";

/** The weights that a job is in the middle of writing, under any name, or was when their writer ended. */
export class OpenWeights {
  /** Each with the processes that had it open at the last listing. */
  readonly #writers = new Map<string, readonly number[]>();
  /** The tables and samples that the job has changed. A monitor goes on with these after the program's death. */
  readonly #ongoing = new Set<string>();
  #isHeld: (path: string) => boolean = () => false;

  get paths(): Iterable<string> {
    return this.#writers.keys();
  }

  /** @param pids the job's processes */
  take({ changed, deleted }: ListingChanges, pids: readonly number[]): void {
    for (const { path } of deleted) for (const paths of [this.#writers, this.#ongoing]) paths.delete(path);
    const files =
      pids.length === 0 ? [] : changed.filter(({ kind, path }) => kind === "file" && mayBeSave(path));
    // A job that goes on to other files has not been cut off.
    const hasGoneOn = files.some(({ path }) => !this.#writers.has(path) && !this.#ongoing.has(path));
    for (const { path } of files) if (TABLE.test(path) || BYPRODUCT.test(path)) this.#ongoing.add(path);
    const weights = changed.filter((entry) => isWeights(entry) && !this.#isHeld(entry.path));
    const paths = new Set([...this.#writers.keys(), ...weights.map(({ path }) => path)]);
    if (paths.size === 0) return;
    const open = new Map(pids.map((pid) => [pid, findOpenForWriting([pid])]));
    for (const path of paths) {
      const writers = pids.filter((pid) => {
        const access = open.get(pid)?.get(basename(path));
        // A large file that is open in another way is a database or a log.
        return WEIGHTS.test(path) ? access !== undefined : access === "write";
      });
      const hasLostWriter = this.#writers.get(path)?.some((pid) => !open.has(pid)) === true;
      if (writers.length > 0) this.#writers.set(path, writers);
      else if (!hasLostWriter || hasGoneOn) this.#writers.delete(path);
    }
  }

  /** All that was open has been finished. @param isHeld whether a file stays open between saves */
  clear(isHeld = this.#isHeld): void {
    this.#isHeld = isHeld;
    this.#writers.clear();
  }
}
