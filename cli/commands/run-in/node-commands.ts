import { note, write, type Cli } from "../../cli.ts";
import type { ExecOptions, Mesh, UserCommand } from "../../client/client.ts";
import { EXIT } from "../../exit-code.ts";
import { LineMixer } from "../../output/line-mixer.ts";
import { inputOf } from "../job/exec-session.ts";

/** The commands that one call of the CLI runs on the nodes of a job. None of them outlives a failure or Ctrl-C. */
export class NodeCommands {
  readonly #cli: Cli;
  readonly #mesh: Mesh;
  readonly #jobId: number;
  readonly #all: UserCommand[] = [];
  #isStopped = false;

  constructor(cli: Cli, mesh: Mesh, jobId: number) {
    this.#cli = cli;
    this.#mesh = mesh;
    this.#jobId = jobId;
  }

  exec(options: ExecOptions): UserCommand {
    const command = this.#mesh.exec(this.#jobId, options);
    this.#all.push(command);
    if (this.#isStopped) command.stop();
    return command;
  }

  /** Returns the work's exit code, or that of Ctrl-C, once all commands have ended. */
  async stopAtFailure(work: () => Promise<number>): Promise<number> {
    let isInterrupted = false;
    // The second Ctrl-C has its usual effect.
    const release = this.#cli.onInterrupt(() => {
      release();
      isInterrupted = true;
      this.#stop();
    });
    try {
      const code = await work();
      return isInterrupted ? EXIT.interrupted : code;
    } catch (error) {
      this.#stop();
      await Promise.allSettled(this.#all.map(({ exit }) => exit));
      if (isInterrupted) return EXIT.interrupted;
      throw error;
    } finally {
      release();
    }
  }

  /**
   * Begins a command on each node, which must wait for a line of input. The returned function gives it that line, and
   * returns the exit code of the node that has failed first, or 0. The first node gets the caller's input.
   */
  prepare(
    nodes: readonly string[],
    how: Pick<ExecOptions, "commandLine" | "launcher">,
  ): () => Promise<number> {
    const cli = this.#cli;
    const lines = new LineMixer(cli);
    let code: number = EXIT.ok;
    const runs = nodes.map((node) => {
      const command = this.exec({
        ...how,
        node,
        onOutput: (stream, data) =>
          nodes.length === 1 ? write(cli[stream], data) : lines.add(stream, `[${node}] `, data),
      });
      return { node, command };
    });
    const awaitEnd = async ({ node, command }: (typeof runs)[number]): Promise<void> => {
      const exit = await command.exit;
      await lines.end(new Set([`[${node}] `]));
      if (exit.code === 0 || this.#isStopped) return;
      ({ code } = exit);
      this.#stop();
      const why = exit.reason || (nodes.length > 1 && `exit code ${code}`);
      if (why) note(cli, `the command failed on ${node}: ${why}`);
    };
    return async () => {
      const ended = Promise.all(runs.map(awaitEnd));
      const [input, ...others] = this.#isStopped ? [] : runs.map(({ command }) => inputOf(command));
      for (const other of others) other.end("\n");
      input?.write("\n");
      if (input) cli.stdin.pipe(input);
      await ended.finally(() => cli.stdin.unpipe(input).pause());
      return code;
    };
  }

  #stop(): void {
    this.#isStopped = true;
    for (const command of this.#all) command.stop();
  }
}
