import { mkdir, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { writeMark } from "../../../runtime/node-files.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { listNames } from "../../../runtime/list-names.ts";

export const PREFETCHED_IMAGE_MS = 86_400_000;

/** The images that this daemon has pulled, as a `Cache`. It never deletes one that was there before, or that a container uses. */
export class PulledImages {
  readonly kind = null;
  readonly unusedMsMax = 14 * 86_400_000;
  /** The leader asks for an image only once, and a job may be next in the queue for long. */
  readonly prefetchedMs = PREFETCHED_IMAGE_MS;
  /** Has a file for each, named by its id, with the time of its last use. */
  readonly #folder: string;

  constructor(stateDir: string) {
    this.#folder = join(stateDir, "images");
  }

  async add(id: string): Promise<void> {
    await mkdir(this.#folder, { recursive: true });
    writeMark(join(this.#folder, id));
  }

  /** Until a job uses it, it counts as the least recently used, and soon expires. */
  async addPrefetched(id: string): Promise<void> {
    await this.add(id);
    const lastUse = new Date(Date.now() - this.unusedMsMax + this.prefetchedMs);
    await utimes(join(this.#folder, id), lastUse, lastUse);
  }

  async touch(id: string): Promise<void> {
    await ifExists(utimes(join(this.#folder, id), new Date(), new Date()));
  }

  async lastUses(): Promise<ReadonlyMap<string, number>> {
    const uses = (await listNames(this.#folder)).map(
      async (id) => [id, (await stat(join(this.#folder, id))).mtimeMs] as const,
    );
    return new Map(await Promise.all(uses));
  }

  async ownFolders(): Promise<readonly string[]> {
    const { listImageFolders } = await import("./engine.ts");
    return listImageFolders();
  }

  async deleteStored(ids: readonly string[]): Promise<void> {
    const { removeImage } = await import("./engine.ts");
    for (const id of ids)
      await ((await removeImage(id)) ? rm(join(this.#folder, id), { force: true }) : this.touch(id));
  }
}
