import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorMessage } from "../../../runtime/errors.ts";
import { listNames } from "../../../runtime/list-names.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { resuming } from "../../../transfer/faults.ts";
import type { Lanes } from "../streams/lanes.ts";
import type { CoverageRecords } from "./coverage.ts";
import type { Results } from "./made-results.ts";

interface ManifestsOptions {
  readonly folder: string;
  readonly lanes: Lanes;
  readonly coverage: CoverageRecords;
  readonly log: Logger;
  readonly ending: AbortSignal;
}

/** The manifests of this node's own results and of its copies, by their ids. They are disposable, and out of the jobs' reach. */
export class Manifests {
  readonly #options: ManifestsOptions;
  readonly #hashing = new Map<string, Promise<void>>();

  constructor(options: ManifestsOptions) {
    this.#options = options;
  }

  path(id: string): string {
    return join(this.#options.folder, encodeURIComponent(id));
  }

  /** Hashes in the background the files that have no digests yet. */
  complete(id: string, results: Omit<Results, "manifest">): void {
    const { log, ending } = this.#options;
    const hashing: Promise<void> = Promise.resolve(this.#hashing.get(id))
      .then(() => resuming(() => this.#hash(id, results)))
      .catch((error: unknown) => {
        if (!ending.aborted)
          log(`cannot hash the results of ${id}, so they stay unchecked: ${errorMessage(error)}`, "warn");
      })
      .finally(() => this.#hashing.get(id) === hashing && this.#hashing.delete(id));
    this.#hashing.set(id, hashing);
  }

  forget(id: string): Promise<void> {
    return rm(this.path(id), { force: true });
  }

  /** Forgets the attempts, such as `12.1`, that have a folder in none of these. */
  async collect(places: readonly string[]): Promise<void> {
    const ids = (await listNames(this.#options.folder)).map(decodeURIComponent);
    const names = await Promise.all(places.map((place) => listNames(place)));
    const attempts = new Set(names.flat());
    for (const id of ids) if (!attempts.has(dirname(id))) await this.forget(id);
  }

  async #hash(id: string, { folders, user, isCopy = false }: Omit<Results, "manifest">): Promise<void> {
    const coverage = await this.#options.coverage.read(id);
    await this.#options.lanes
      .worker(0)
      .call("hashResults", { folders, user, isCopy, coverage, manifest: this.path(id) });
  }
}
