import { homedir } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { backoffMs } from "../../../runtime/backoff.ts";
import type { Logger } from "../../../runtime/logger.ts";
import type { NodeFault } from "../../../model/node/node.ts";
import type { HealthCheck, PoolSettings, SetupTask } from "../../../model/pool/pool.ts";
import { adminPath } from "../../executor/processes/system-programs.ts";
import { runCommand } from "../../../runtime/run-command.ts";
import { lastLineOf } from "./last-line.ts";
import { setUp } from "./setup-task.ts";

export interface PoolTasksOptions {
  /** A folder of its own, for the set-up task's output. */
  readonly folder: string;
  readonly bootId: string;
  /** Called when the faults have changed, or the set-up task that has succeeded. */
  readonly onChange: () => void;
  /** Unix ms. */
  readonly now: () => number;
  readonly log: Logger;
}

/** A failed set-up task is tried again after the shorter time, then after twice as long each time up to the longer one. */
export const SETUP_RETRY_MS = { min: 30_000, max: 1_800_000 };

/** Runs the set-up task and the health checks of a node's pool, and reports how they ended. */
export class PoolTasks {
  readonly #options: PoolTasksOptions;
  readonly #env = { PATH: adminPath, HOME: homedir() };
  readonly #faults = new Map<string, NodeFault>();
  #version = 0;
  #task: SetupTask | null = null;
  #setup: number | null = null;
  #taskChanged = new AbortController();
  #checksChanged = new AbortController();

  constructor(options: PoolTasksOptions) {
    this.#options = options;
  }

  /** The version of the set-up task that has succeeded on this boot; null if none has. */
  get setup(): number | null {
    return this.#setup;
  }

  faults(): readonly NodeFault[] {
    return [...this.#faults.values()];
  }

  /** Follows these settings from now on. The same version again changes nothing. */
  follow({ version, setupTask, healthChecks }: PoolSettings): void {
    if (version === this.#version) return;
    this.#version = version;
    this.#checksChanged.abort();
    this.#checksChanged = new AbortController();
    const names = new Set(healthChecks.map(({ name }) => `check ${name}`));
    for (const key of this.#faults.keys()) if (key !== "setup" && !names.has(key)) this.#tell(key, null);
    for (const check of healthChecks) void this.#keepChecking(check, this.#checksChanged.signal);

    if (setupTask?.version === this.#task?.version) return;
    this.#task = setupTask;
    this.#taskChanged.abort();
    this.#taskChanged = new AbortController();
    this.#tell("setup", null);
    if (setupTask !== null) void this.#keepSettingUp(setupTask, this.#taskChanged.signal);
  }

  /** A set-up task that runs goes on, and the next daemon learns how it ends. */
  stop(): void {
    this.#taskChanged.abort();
    this.#checksChanged.abort();
  }

  async #keepSettingUp(task: SetupTask, signal: AbortSignal): Promise<void> {
    const backoff = { firstMs: SETUP_RETRY_MS.min, maxMs: SETUP_RETRY_MS.max };
    for (let tries = 1; !signal.aborted; tries++) {
      const waitMs = backoffMs(backoff, tries);
      const failure = await setUp(this.#options.folder, this.#options.bootId, task);
      if (signal.aborted) return;
      if (failure === null) {
        this.#setup = task.version;
        this.#faults.delete("setup");
        this.#options.onChange();
        return;
      }
      this.#tell("setup", `its pool's set-up task ${failure}; retrying automatically`);
      await rest(waitMs, signal);
    }
  }

  async #keepChecking(check: HealthCheck, signal: AbortSignal): Promise<void> {
    const { name, commandLine, intervalSeconds, timeoutSeconds } = check;
    while (!signal.aborted) {
      const options = { timeoutMs: timeoutSeconds * 1_000, signal, env: this.#env };
      const end = await runCommand("/bin/bash", ["-c", commandLine], options);
      if (signal.aborted) return;
      const isWell = end.kind === "exited" && end.exitCode === 0;
      this.#tell(`check ${name}`, isWell ? null : `health check ${name}: ${describeEnd(end)}`);
      await rest(intervalSeconds * 1_000, signal);
    }
  }

  /** A fault that lasts keeps its first reason and its time. */
  #tell(key: string, reason: string | null): void {
    if ((reason === null) === !this.#faults.has(key)) return;
    if (reason === null) this.#faults.delete(key);
    else {
      const kind = key === "setup" ? "setup" : "check";
      this.#faults.set(key, { kind, reason, since: this.#options.now(), stopsJobs: true });
    }
    this.#options.log(reason ?? `this machine: ${key} is passing again`, reason === null ? "info" : "warn");
    this.#options.onChange();
  }
}

function describeEnd(end: Awaited<ReturnType<typeof runCommand>>): string {
  if (end.kind === "absent") return "there is no bash";
  if (end.kind === "failed") return end.reason;
  return `ended with ${end.exitCode}: ${lastLineOf(end.stderr || end.stdout)}`;
}

async function rest(ms: number, signal: AbortSignal): Promise<void> {
  await pause(ms, null, { signal, ref: false }).catch(() => undefined);
}
