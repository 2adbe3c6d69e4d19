import { existsSync } from "node:fs";
import { copyFile, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { backoffMs, type Backoff } from "../../../runtime/backoff.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { mainId } from "../../../model/job/components.ts";
import type { NodeFault } from "../../../model/node/node.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { findAccount } from "../../executor/run-as.ts";
import { entryKey, type AssignedEntry } from "../ledger.ts";
import { runPoolCommand } from "./pool-command.ts";

export type HookName = "prolog" | "epilog";

interface PoolHooksOptions {
  /** Gets the output of the last failures, and a folder for each attempt until its end. */
  readonly folder: string;
  /** Called when the faults have changed. */
  readonly onChange: () => void;
  readonly log: Logger;
}

/** Only a job can show that a hook works again, so the node takes one after this time. */
export const BACKOFF: Backoff = { firstMs: 300_000, maxMs: 3_600_000 };

/** Runs the pool's prolog and epilog around each attempt, and takes the node out of service when one fails. */
export class PoolHooks {
  readonly #options: PoolHooksOptions;
  readonly #failuresInARow = new Map<HookName, number>();
  #version = 0;
  #fault: NodeFault | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PoolHooksOptions) {
    this.#options = options;
  }

  faults(): readonly NodeFault[] {
    return this.#fault === null ? [] : [this.#fault];
  }

  /** A new version of the pool's settings puts the node back in service. */
  follow(version: number): void {
    if (version <= this.#version) return;
    this.#version = version;
    this.#failuresInARow.clear();
    if (this.#fault !== null) this.#setFault(null);
  }

  /**
   * Runs a hook once for the attempt, even across daemon restarts. The epilog runs only if the attempt has got as far as
   * the prolog. Never rejects.
   *
   * @param user of the job; undefined for the daemon's own
   * @returns why it failed, or null
   */
  async run(hook: HookName, entry: AssignedEntry, user: string | undefined): Promise<string | null> {
    const { pool } = entry.attempt;
    if (pool === undefined) return null;
    this.follow(pool.version);
    const failure = await this.#execute(hook, entry, user).catch(
      (error: unknown) => `could not be run: ${errorMessage(error)}`,
    );
    if (failure === null) {
      this.#failuresInARow.delete(hook);
      return null;
    }
    const reason = `its pool's ${hook} for job ${entry.job} ${failure}`;
    this.#options.log(`this machine: ${reason}`, "warn");
    // Settings that are newer than the placement may have repaired the prolog. A failed epilog leaves the node unclean in any case.
    if (hook === "epilog" || entry.attempt.fence.index > this.#version) this.#takeOut(hook, reason);
    return reason;
  }

  /** Removes the records of an attempt that has ended. */
  async forget(entry: AssignedEntry): Promise<void> {
    if (entry.attempt.pool !== undefined) await rm(this.#folder(entry), { recursive: true, force: true });
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  async #execute(hook: HookName, entry: AssignedEntry, user: string | undefined): Promise<string | null> {
    const folder = this.#folder(entry);
    if (hook === "prolog") await mkdir(folder, { recursive: true, mode: 0o700 });
    const command = entry.attempt.pool?.[hook];
    if (command === undefined || !existsSync(folder)) return null;
    const files = {
      lock: join(folder, "lock"),
      log: join(folder, `${hook}.log`),
      exit: join(folder, `${hook}.exit`),
    };
    const failure = await runPoolCommand(command, files, hookVariables(hook, entry, user));
    if (failure === null) return null;
    const kept = join(this.#options.folder, `${hook}.log`);
    await copyFile(files.log, kept);
    return `${failure} (its output is in ${kept})`;
  }

  #takeOut(kind: HookName, failure: string): void {
    // Jobs that were placed together fail together, which counts once.
    if (this.#fault !== null) return;
    const failures = (this.#failuresInARow.get(kind) ?? 0) + 1;
    this.#failuresInARow.set(kind, failures);
    const [since, waitMs] = [Date.now(), backoffMs(BACKOFF, failures)];
    const reason = `${failure}; the node accepts jobs again at ${formatInstant(since + waitMs)}, or after gpumesh pool set`;
    this.#setFault({ kind, reason, since, stopsJobs: true });
    this.#timer = setTimeout(() => this.#setFault(null), waitMs).unref();
  }

  #setFault(fault: NodeFault | null): void {
    clearTimeout(this.#timer);
    this.#fault = fault;
    this.#options.onChange();
  }

  #folder(entry: AssignedEntry): string {
    return join(this.#options.folder, "hooks", entryKey(entry));
  }
}

/** Hooks run as root, so they get none of the job's own variables. */
function hookVariables(
  hook: HookName,
  { job, spec, attempt, partIndex }: AssignedEntry,
  user: string | undefined,
): Readonly<Record<string, string>> {
  const { node = "", gpus = [] } = attempt.parts[partIndex] ?? {};
  return {
    GPUMESH_POOL_HOOK: hook,
    GPUMESH_POOL: spec.pool,
    GPUMESH_JOB_ID: String(mainId({ id: job, spec })),
    ...(spec.component && { GPUMESH_COMPONENT: spec.component.name }),
    GPUMESH_ATTEMPT: String(attempt.number),
    GPUMESH_JOB_UID: String(findAccount(user)?.uid ?? ""),
    GPUMESH_JOB_USER: findAccount(user)?.name ?? "",
    GPUMESH_JOB_GPUS: gpus.join(","),
    GPUMESH_NODE: node,
    GPUMESH_NODE_INDEX: String(partIndex),
    GPUMESH_NODE_COUNT: String(attempt.parts.length),
    GPUMESH_NODES: attempt.parts.map((part) => part.node).join(","),
  };
}
