import { Writable } from "node:stream";
import { ReadStream, WriteStream } from "node:tty";
import type { CommandOptions, UserCommand } from "../../client/client.ts";
import { note, write, type Cli } from "../../cli.ts";
import { commandLineOf } from "../submit/command-line.ts";

/** A word of a shell command line: bash if the machine has it, else sh. */
export const A_SHELL = '"$(command -v bash || echo sh)"';

/** The words of a command as one command line; a shell if there are none. */
export function commandLineOrShell(words: readonly string[]): string {
  return words.length === 0 ? `exec ${A_SHELL}` : commandLineOf(words);
}

/**
 * Connects a command with this process's input and output, as a terminal if both are terminals. Returns its exit code.
 *
 * @param begin starts the command with these options
 */
export async function runExecSession(
  cli: Cli,
  begin: (options: Omit<CommandOptions, "commandLine">) => UserCommand,
): Promise<number> {
  const { stdin, stdout } = cli;
  const terminal =
    stdin instanceof ReadStream && stdout instanceof WriteStream ? { input: stdin, output: stdout } : null;
  const size = () => ({ rows: terminal?.output.rows ?? 0, columns: terminal?.output.columns ?? 0 });
  const type = cli.environment["TERM"] ?? "dumb";
  const command = begin({
    onOutput: (stream, data) => write(cli[stream], data),
    ...(terminal === null ? {} : { terminal: { ...size(), type } }),
  });
  const resized = (): void => command.resize(size());
  // The second Ctrl-C has its usual effect.
  const release = cli.onInterrupt(() => {
    release();
    command.stop();
  });
  const input = inputOf(command);
  terminal?.input.setRawMode(true);
  terminal?.output.on("resize", resized);
  stdin.pipe(input);
  const { code, reason } = await command.exit.finally(() => {
    stdin.unpipe(input).pause();
    terminal?.output.off("resize", resized);
    terminal?.input.setRawMode(false);
    release();
  });
  // The cursor may be behind a prompt, so the reason begins on a new line.
  if (reason !== "") note(cli, terminal === null ? reason : `\n${reason}`);
  return code;
}

export function inputOf(command: UserCommand): Writable {
  return new Writable({
    // Each message has a cost of its own, and ssh delivers 32 KiB at a time.
    highWaterMark: 262_144,
    writev: (pieces, done) =>
      void command.write(Buffer.concat(pieces.map(({ chunk }) => chunk as Buffer))).then(() => done()),
    final(done) {
      command.end();
      done();
    },
  });
}
