import { hash } from "node:crypto";
import { mkdir, readdir, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { syncToDisk, writeMark } from "../../../runtime/node-files.ts";
import { ifExists } from "../../../runtime/if-exists.ts";
import { listNames } from "../../../runtime/list-names.ts";
import type { RegistryLogin } from "../executor.ts";

export const PREFETCHED_IMAGE_MS = 86_400_000;

/** The images that this daemon has pulled, as a `Cache`. It never deletes one that was there before, or that a container uses. */
export class PulledImages {
  readonly kind = null;
  readonly unusedMsMax = 14 * 86_400_000;
  /** The leader asks for an image only once, and a job may be next in the queue for long. */
  readonly prefetchedMs = PREFETCHED_IMAGE_MS;
  /** Has a file for each, named by its id, with the time of its last use. */
  readonly #folder: string;
  /** Has a folder for each that came with a job's own login, with a file for each login that the registry has accepted for it. */
  readonly #logins: string;

  constructor(stateDir: string) {
    this.#folder = join(stateDir, "images");
    this.#logins = join(stateDir, "image-logins");
  }

  /** @param login the job's own; undefined if the node has pulled with its own credentials, or with none */
  async add(id: string, login?: RegistryLogin): Promise<void> {
    // Only the first pull proves access: the engine may serve a later one from its own store.
    if (
      login !== undefined &&
      (await mkdir(join(this.#logins, id), { recursive: true, mode: 0o700 })) !== undefined
    ) {
      this.admit(id, login);
      await syncToDisk(this.#logins);
    }
    await mkdir(this.#folder, { recursive: true });
    writeMark(join(this.#folder, id));
  }

  /** Whether a job with this login may use the image without asking the registry, as with the kubelet's `KubeletEnsureSecretPulledImages`. */
  async admits(id: string, login: RegistryLogin | undefined): Promise<boolean> {
    const admitted = await ifExists(readdir(join(this.#logins, id)));
    return admitted?.includes(digestLogin(id, login)) ?? true;
  }

  /** Records that the registry has accepted this login for an image that `admits` has refused. */
  admit(id: string, login: RegistryLogin | undefined): void {
    writeMark(join(this.#logins, id, digestLogin(id, login)));
  }

  /** Until a job uses it, it counts as the least recently used, and soon expires. */
  async addPrefetched(id: string, login?: RegistryLogin): Promise<void> {
    await this.add(id, login);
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
      if (await removeImage(id))
        for (const folder of [this.#logins, this.#folder])
          await rm(join(folder, id), { recursive: true, force: true });
      else await this.touch(id);
  }
}

function digestLogin(id: string, login: RegistryLogin | undefined): string {
  return hash("sha256", JSON.stringify([id, login?.username, login?.password]));
}
