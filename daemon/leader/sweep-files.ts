import { parseSweepFile } from "../../jobfile/sweep/sweep-file.ts";
import type { JobId } from "../../model/ids.ts";
import { hasTrialsLeft, type Sweep } from "../../model/job/sweep.ts";

type Parsed = ReturnType<typeof parseSweepFile>;

/** The parsed files of sweeps, kept while trials are left. */
export class SweepFiles {
  readonly #parsed = new Map<JobId, Parsed>();

  get size(): number {
    return this.#parsed.size;
  }

  of({ id, file, ...naming }: Sweep): Parsed {
    const parsed = this.#parsed.get(id) ?? parseSweepFile(file, naming);
    this.#parsed.set(id, parsed);
    return parsed;
  }

  /** Drops the files that are no longer needed. */
  tidy(sweeps: ReadonlyMap<JobId, Sweep>): void {
    for (const id of this.#parsed.keys()) {
      const sweep = sweeps.get(id);
      if (sweep === undefined || !hasTrialsLeft(sweep)) this.#parsed.delete(id);
    }
  }
}
