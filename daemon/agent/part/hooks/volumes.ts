import { join } from "node:path";
import type { Volume } from "../../../../model/job/volume.ts";
import { noDeadlineAhead } from "../../../executor/executor.ts";
import type { AssignedEntry } from "../../ledger.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import type { PartSecrets } from "../part-secrets.ts";
import { READY, type Readiness, type PreparationHook } from "./hook.ts";

/** The volumes of one part. */
export interface PartVolumes {
  /** The name of the part, such as `12.1`. */
  readonly part: string;
  /** The folder below which they are mounted. */
  readonly root: string;
  readonly volumes: readonly Volume[];
  /** The user whose job they are for; undefined for the daemon's own. */
  readonly user: string | undefined;
  readonly kept: readonly KeptFolder[];
}

/** A folder into which the job writes, maybe on a volume. The node keeps copies, which stand in its place after the end. */
export interface KeptFolder {
  readonly folder: string;
  /** The files of this node; null for all, if they are not too large. */
  readonly names: readonly string[] | null;
  readonly copies: string;
}

/** Mounts the volumes of this node's parts. What serves them runs outside the daemon, so the next daemon finds it again. */
export interface VolumeMounts {
  /**
   * Safe to repeat, also by the next daemon.
   *
   * @param passwords by the folders on which the volumes are mounted
   * @param deadlineMs on the boot clock: what serves the volumes is paused then
   */
  mount(
    wanted: PartVolumes,
    passwords: Readonly<Record<string, string>>,
    deadlineMs: number,
    signal: AbortSignal,
  ): Promise<Readiness>;
  setDeadline(wanted: PartVolumes, deadlineMs: number): Promise<void>;
  /** Kills what serves the volumes, so that it writes nothing more. Files that are not saved stay on this node. */
  kill(wanted: PartVolumes): Promise<void>;
  activity(wanted: PartVolumes): string | null;
  /** The volumes that have no files and had none at `mount`, of the kinds that show a missing folder in this way. */
  listEmpty(wanted: PartVolumes): Promise<readonly Volume[]>;
  /** Waits until all that was written is where it belongs. Returns why that fails, or null. */
  save(wanted: PartVolumes): Promise<string | null>;
  /** Frees processes that wait for a volume whose server does not answer. */
  free(wanted: PartVolumes): Promise<void>;
  /** Unmounts only the shared working directory, which tells the first node that this one writes no more. */
  leaveSharedFolder(wanted: PartVolumes): Promise<void>;
  unmount(wanted: PartVolumes): Promise<void>;
  /** Unmounts what earlier daemons have left of other parts than these. */
  clean(present: readonly string[]): Promise<void>;
}

/**
 * Mounts the job's volumes. They have the lease of the node, like ranks: what a lost attempt has written must not reach
 * its volumes while the next attempt runs.
 */
export class VolumesHook implements PreparationHook {
  readonly #context: Pick<PartContext, "storage" | "deadlineMs">;
  readonly #plan: PartPlan;
  readonly #wanted: PartVolumes;
  readonly #secrets: PartSecrets;

  constructor(context: Pick<PartContext, "storage" | "deadlineMs">, plan: PartPlan, secrets: PartSecrets) {
    this.#context = context;
    this.#plan = plan;
    const { handle, mountRoot, volumes, setup } = plan;
    this.#wanted = { part: handle.id, root: mountRoot, volumes, user: setup.user, kept: keptFolders(plan) };
    this.#secrets = secrets;
  }

  readonly begin = async (entry: AssignedEntry, signal: AbortSignal): Promise<Readiness> => {
    if (this.#isNone) return READY;
    const { storage, deadlineMs } = this.#context;
    const untilMs = deadlineMs();
    if (untilMs === 0) throw noDeadlineAhead(this.#plan.handle);
    const readiness = await storage.volumes.mount(this.#wanted, this.#secrets.ofVolumes, untilMs, signal);
    if (readiness.kind === READY.kind) await this.#warnOfEmpty(entry, ({ readOnly }) => readOnly === true);
    return readiness;
  };

  readonly activity = (): string | null =>
    this.#isNone ? null : this.#context.storage.volumes.activity(this.#wanted);

  readonly release = async (): Promise<void> => {
    if (!this.#isNone) await this.#context.storage.volumes.leaveSharedFolder(this.#wanted);
  };

  readonly save = async (entry: AssignedEntry): Promise<string | null> => {
    if (this.#isNone) return null;
    const fault = await this.#context.storage.volumes.save(this.#wanted);
    const { exits } = entry;
    const hasSucceeded =
      exits.length > 0 && exits.every(({ code, endedBy }) => code === 0 && endedBy === "itself");
    // A folder for outputs rightly begins empty, so a writable volume is suspect only now.
    if (hasSucceeded && fault === null) await this.#warnOfEmpty(entry, () => true);
    return fault;
  };

  readonly end = async (): Promise<void> => {
    if (!this.#isNone) await this.#context.storage.volumes.unmount(this.#wanted);
  };

  async setDeadline(deadlineMs: number): Promise<void> {
    if (!this.#isNone) await this.#context.storage.volumes.setDeadline(this.#wanted, deadlineMs);
  }

  async kill(): Promise<void> {
    if (!this.#isNone) await this.#context.storage.volumes.kill(this.#wanted);
  }

  async free(): Promise<void> {
    if (!this.#isNone) await this.#context.storage.volumes.free(this.#wanted);
  }

  /** The first node speaks for the gang. */
  async #warnOfEmpty(entry: AssignedEntry, isSuspect: (volume: Volume) => boolean): Promise<void> {
    if (entry.partIndex > 0) return;
    const { storage } = this.#context;
    const empty = await storage.volumes.listEmpty(this.#wanted);
    const facts = empty
      .filter(isSuspect)
      .map(({ path, source }) => `${source} (volume ${path}) is empty or does not exist`);
    if (facts.length > 0)
      await storage.warn(
        entry,
        "emptyVolume",
        `${facts.join("; ")}: if the job reads from there, check the address`,
      );
  }

  get #isNone(): boolean {
    return this.#wanted.volumes.length === 0;
  }
}

function keptFolders({ handle, launch, outputs }: PartPlan): readonly KeptFolder[] {
  if (launch.kind === "refused") return [];
  const tasks = [...launch.tasks, launch.preparation];
  const names = tasks.flatMap((task) => (task === null ? [] : [task.stdoutName, task.stderrName]));
  const logs = { folder: launch.logDirectory, names, copies: join(handle.dir, "volume-logs") };
  const directories = outputs.map((id) => ({
    folder: launch.environment[`GPUMESH_OUTPUT_${id}`] ?? "",
    names: null,
    copies: join(handle.dir, "volume-outputs", id),
  }));
  return [logs, ...directories];
}
