import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { errorMessage } from "../../../runtime/errors.ts";
import { DataFolder } from "../../setup/data-folder.ts";
import { freeAddress } from "../../setup/free-address.ts";
import { joinMesh } from "../../setup/join.ts";
import { daemonOf } from "../../setup/lock.ts";
import { startInBackground } from "../../setup/start.ts";
import { stopDaemon } from "../../setup/stop-daemon.ts";
import { failed, type Done, type Listing, type MachineOrder, type Provider } from "./provider.ts";

/**
 * Starts further daemons on this machine, each with a data folder of its own, for a development mesh. All daemons of the
 * mesh have the same folder, so that any of them can lead.
 */
export class LocalProvider implements Provider {
  readonly listEveryMs = 1_000;
  readonly settleMs = 0;
  readonly #dir: string;
  readonly #program: string;
  readonly #starting = new Set<string>();

  /** @param dir holds the data folders; `program` is that of a daemon */
  constructor(dir: string, program: string) {
    this.#dir = dir;
    this.#program = program;
  }

  async create(
    { name, pool, spot, gpus, cpus, joinToken }: MachineOrder,
    signal: AbortSignal,
  ): Promise<Done> {
    if (gpus > 0)
      return failed(
        "invalid",
        "machines of a development mesh have no GPUs of their own: create the pool with --gpus 0",
      );
    this.#starting.add(name);
    try {
      const folder = new DataFolder(join(this.#dir, name));
      mkdirSync(this.#dir, { recursive: true });
      const { meshId: _, ...kept } = folder.readConfig() ?? {
        meshId: "",
        name,
        advertise: await freeAddress(hostOf(name)),
        pool,
        spot,
        failureDomain: null,
        slots: cpus,
      };
      await joinMesh({ ...kept, folder, token: joinToken, contextDir: null });
      signal.throwIfAborted();
      await startInBackground(this.#program, folder);
      return { kind: "done" };
    } catch (error) {
      signal.throwIfAborted();
      return failed("passing", errorMessage(error));
    } finally {
      this.#starting.delete(name);
    }
  }

  async delete(name: string): Promise<Done> {
    const folder = new DataFolder(join(this.#dir, name));
    await stopDaemon(folder);
    await rm(folder.path, { recursive: true, force: true, maxRetries: 10 });
    return { kind: "done" };
  }

  list(): Promise<Listing> {
    const names = existsSync(this.#dir) ? readdirSync(this.#dir) : [];
    const machines = names.map((name) => {
      if (daemonOf(new DataFolder(join(this.#dir, name))) !== null)
        return { name, state: "running" as const };
      return { name, state: this.#starting.has(name) ? ("starting" as const) : ("stopped" as const) };
    });
    return Promise.resolve({ kind: "machines", machines });
  }
}

/** Each machine has a loopback address of its own, because jobs on several nodes may use the same ports. */
function hostOf(name: string): string {
  const number = Number(name.split("-").at(-1)) || 1;
  return `127.0.${1 + (Math.floor(number / 250) % 250)}.${1 + (number % 250)}`;
}
