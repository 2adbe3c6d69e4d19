import { rm } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import type { Logger } from "../../../runtime/logger.ts";
import type { ReportedExit } from "../../../model/job/job.ts";
import type { Executor, PartHandle } from "../../executor/executor.ts";
import { adminPath } from "../../executor/processes/system-programs.ts";
import { files } from "../../guarded-fs/files.ts";
import { NEVER_MS } from "../link/lease.ts";
import { LogLimit } from "../output/log-limit.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { userCommandName, type Surroundings } from "../part/part-plan.ts";
import type { CommandSite } from "../remote-shell/run-shell.ts";

const END_GRACE_MS = 2_000;

/**
 * Commands that the administrators of the cluster run on this machine itself. No lease ends them, and they go on while
 * the daemon restarts.
 */
export class NodeCommands {
  readonly #executor: Executor;
  readonly #folder: string;
  readonly #places = new Map<string, NodePlace>();

  /**
   * @param executor only for these commands, which belong to no job
   * @param folder for their output
   */
  constructor(executor: Executor, folder: string, log: Logger) {
    this.#executor = executor;
    this.#folder = folder;
    const logs = () => [...this.#places].map(([id, place]) => place.log(userCommandName(id)));
    new LogLimit({ logs, log }).start();
  }

  /**
   * The place where the command with this id runs, and no other one.
   *
   * @param isBegun its caller comes back to it: throws if the command was given up, because it must not run twice
   */
  async place(id: string, isBegun: boolean): Promise<NodePlace> {
    const known = this.#places.get(id);
    if (known !== undefined) return known;
    const found = isBegun ? (await this.#executor.list()).find(({ part }) => part.id === id) : undefined;
    if (isBegun && found === undefined)
      throw new Error("the command was stopped because its client had disconnected");
    const part = { id, dir: join(this.#folder, "output", id), token: `node-command-${id}` };
    const hasEnded = found?.commands.every(({ state }) => state.kind === "exited") ?? false;
    const place = new NodePlace(this.#executor, part, hasEnded, () => this.#places.delete(id));
    this.#places.set(id, place);
    return place;
  }

  /** Ends and removes the commands that an earlier daemon has left, except those that somebody attends again. */
  async removeForgotten(isAttached: (id: string) => boolean): Promise<void> {
    for (const { part } of await this.#executor.list())
      if (!isAttached(part.id)) await (await this.place(part.id, false)).remove();
  }
}

/** Each command has its own part in the executor, so that all its records can be removed when it is over. */
class NodePlace implements CommandSite {
  readonly owner = null;
  readonly isEnding = false;
  readonly #executor: Executor;
  readonly #part: PartHandle;
  readonly #onRemoved: () => void;
  #hasEnded: boolean;

  constructor(executor: Executor, part: PartHandle, hasEnded: boolean, onRemoved: () => void) {
    this.#executor = executor;
    this.#part = part;
    this.#hasEnded = hasEnded;
    this.#onRemoved = onRemoved;
  }

  get name(): string {
    return this.#part.id;
  }

  get remoteFolder(): string {
    return this.#part.dir;
  }

  async runRemote(name: string, commandLine: string, { environment }: Surroundings = {}): Promise<void> {
    const { stdoutPath, stderrPath } = this.log(name);
    const argv = ["/bin/sh", "-c", commandLine];
    const home = homedir();
    // Administrators need these commands also when the file system of their home folder hangs.
    const cwd = await files.mustAnswer(home).then(
      () => home,
      () => "/",
    );
    const env = { PATH: adminPath, HOME: cwd, ...environment };
    await this.#executor.openPart(this.#part);
    await this.#executor.setDeadline(this.#part, NEVER_MS);
    await this.#executor.start(this.#part, { name, argv, env, cwd, stdoutPath, stderrPath });
  }

  async waitRemote(name: string, signal: AbortSignal): Promise<ReportedExit> {
    const { code, endedBy, reason } = await this.#executor.wait(this.#part, name, signal);
    this.#hasEnded = true;
    return { command: name, code, endedBy, reason };
  }

  async stopRemote(name: string, graceMs: number): Promise<void> {
    await this.#executor.stop(this.#part, name, graceMs);
  }

  log(name: string): CommandLog {
    const base = join(this.remoteFolder, name);
    return {
      name: `${this.name}/${name}`,
      stdoutPath: `${base}.out`,
      stderrPath: `${base}.err`,
      owner: this.owner,
      ended: this.#hasEnded,
    };
  }

  /** Removes the command, which nobody will ask for any more. */
  async remove(): Promise<void> {
    await this.#executor.endPart(this.#part, END_GRACE_MS);
    await this.#executor.forgetPart(this.#part);
    await rm(this.#part.dir, { recursive: true, force: true });
    this.#onRemoved();
  }
}
