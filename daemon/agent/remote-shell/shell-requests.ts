import { mkdir, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { writeDisposable } from "../../../runtime/node-files.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { untilFolderShows } from "../../executor/folder-watch.ts";
import type { Peers } from "../../mesh/peers.ts";
import type { Agent } from "../agent.ts";
import type { PartRunner } from "../part/part-runner.ts";
import { RemoteCommand, type RemoteCommandOptions } from "./remote-command.ts";
import { EXIT_NOT_PERMITTED, runShell, shellCommandName, stopShell } from "./run-shell.ts";
import type { ShellExit } from "./run-shell.ts";
import { ShellCaller } from "./shell-caller.ts";
import { every } from "../../../runtime/periodic.ts";

const PROGRAM = fileURLToPath(new URL("./gpumesh-rsh.sh", import.meta.url));
/** More callers than this wait for others to end. */
const CALLERS_MAX = 4_096;
/** Poll interval for requests that the bell did not announce. */
const LOOK_INTERVAL_MS = 1_000;
/** After the attempt's end, a node that has not answered for this long gets its order to stop from the leader. */
const STOP_WITHIN_MS = 60_000;

/**
 * When a caller is killed, mpirun may wait forever, or take that for success. So the command is ended too, which ends
 * the job, and mpirun's exit is not trusted. But Open MPI 4 also kills its callers when everything is over. Then the
 * command ends by itself with 0 within this time.
 */
const GOOD_END_MS = 2_000;

type Target = Pick<RemoteCommandOptions, "id" | "commandLine" | "stdoutOffset" | "stderrOffset">;

interface AttachedCommand {
  /** Resolves with the command's exit. */
  run(): Promise<ShellExit>;
  /** Asks the command to end. */
  stop(): void;
}

interface ShellRequestsOptions {
  readonly agent: Agent;
  readonly peers: Peers;
  readonly self: string;
  /** The folder for the program that the jobs run. */
  readonly folder: string;
}

/** The local half of gpumesh-rsh: carries out the requests of processes in this node's parts. */
export class ShellRequests {
  readonly #options: ShellRequestsOptions;
  readonly #stopped = new AbortController();
  readonly #served = new Set<string>();

  constructor(options: ShellRequestsOptions) {
    this.#options = options;
  }

  async start(): Promise<void> {
    const { folder } = this.#options;
    await mkdir(folder, { recursive: true });
    writeDisposable(join(folder, "gpumesh-rsh"), await readFile(PROGRAM), 0o755);
    // Jobs may run as any user. A write to the bell only makes the daemon look for requests.
    writeDisposable(join(folder, "bell"), "", 0o622);
    const options = { pollMs: LOOK_INTERVAL_MS, signal: this.#stopped.signal };
    untilFolderShows(folder, () => this.#look(), options).catch(() => undefined);
  }

  /** Leaves the commands and their callers to the next daemon. */
  stop(): void {
    this.#stopped.abort();
  }

  async #look(): Promise<undefined> {
    for (const part of this.#options.agent.parts()) {
      const files = new Set(await readdir(part.remoteFolder).catch(() => []));
      for (const file of files) {
        const id = /^rsh-([a-z0-9]{8,32})\.request$/.exec(file)?.[1];
        const key = `${part.name}/${id}`;
        const isComplete = id !== undefined && files.has(`${shellCommandName(id)}.out`);
        if (!isComplete || this.#served.has(key) || this.#served.size >= CALLERS_MAX) continue;
        this.#served.add(key);
        this.#serve(part, id)
          // The job has put something else in place of its files, and gets no answer.
          .catch(() => undefined)
          .finally(() => this.#served.delete(key));
      }
    }
  }

  async #serve(part: PartRunner, id: string): Promise<void> {
    const over = new AbortController();
    const signal = AbortSignal.any([this.#stopped.signal, over.signal]);
    const caller = new ShellCaller(join(part.remoteFolder, shellCommandName(id)), part.owner, signal);
    try {
      const exit = await this.#carryOut(part, id, caller);
      if (exit !== null) await caller.exit(exit);
    } catch (error) {
      // A caller that gets no exit would wait forever.
      const reason = errorMessage(error);
      if (!this.#stopped.signal.aborted) await caller.exit({ code: EXIT_NOT_PERMITTED, reason });
    } finally {
      over.abort();
    }
  }

  async #carryOut(part: PartRunner, id: string, caller: ShellCaller): Promise<ShellExit | null> {
    const request = await caller.request();
    if (request === null) return null;
    const { host, commandLine } = request;
    const peer = part.peer(host);
    if (peer === undefined) {
      const nodes = part.entry.attempt.parts.map((placed) => placed.node).join(", ");
      throw new Error(`${host} is not a node of this job attempt; its nodes are ${nodes}`);
    }
    const target = { id, commandLine, ...(await caller.offsets()) };
    const command =
      peer.node === this.#options.self
        ? this.#commandHere(part, target, caller)
        : this.#commandThere(part, peer.node, target, caller);
    // The doubt begins with the request: a busy daemon may see the end of mpirun before the death of the caller.
    const believe = part.doubt();
    let isBelieved = true;
    const onDeath = (): void => {
      isBelieved = false;
      setTimeout(() => {
        part.exits.cutOff();
        command.stop();
      }, GOOD_END_MS).unref();
    };
    try {
      const [exit] = await Promise.all([command.run(), caller.attend(() => command.stop(), onDeath)]);
      isBelieved ||= exit.code === 0;
      return exit;
    } finally {
      if (isBelieved) believe();
    }
  }

  #commandHere(part: PartRunner, { id, ...command }: Target, caller: ShellCaller): AttachedCommand {
    const name = shellCommandName(id);
    return {
      // The command writes to the caller's files itself.
      run: () => runShell(part, { name, ...command }, () => caller.sayMore(), this.#stopped.signal),
      stop: () => void stopShell(part, name).catch(() => undefined),
    };
  }

  #commandThere(part: PartRunner, node: string, target: Target, caller: ShellCaller): AttachedCommand {
    const { job, attempt } = part.entry;
    const givenUp = new AbortController();
    const { peers, self } = this.#options;
    const command = new RemoteCommand(
      peers,
      { name: node, relays: peers.relays().filter((name) => name !== self && name !== node) },
      { job, attempt: attempt.number, token: attempt.launch.token, ...target },
      (stream, data) => caller.write(stream, data),
      AbortSignal.any([this.#stopped.signal, givenUp.signal]),
    );
    return {
      run: () => command.run().finally(() => givenUp.abort()),
      stop: () => {
        command.stop();
        // While the attempt goes on, the command may be paused there, and would resume.
        const giveUp = (): void =>
          void (part.isEnding && givenUp.abort(new Error(`${node} does not answer`)));
        every(STOP_WITHIN_MS, giveUp, { signal: givenUp.signal, onError: () => undefined });
      },
    };
  }
}
