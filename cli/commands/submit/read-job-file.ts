import { createReadStream, statSync } from "node:fs";
import type { Readable } from "node:stream";
import type { Command } from "commander";
import { errorMessage } from "../../../runtime/errors.ts";
import { callerPath, note, requireOwnProcess, type Cli } from "../../cli.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { JOB_FILE_BYTES_MAX } from "../../../jobfile/limits.ts";
import { ACCOUNT_PLACEHOLDER } from "../../../jobfile/batch-ai/placeholders.ts";
import { oddLetter } from "../../../jobfile/text/odd-character.ts";
import { splitLocalFolder, type FileWithFolder } from "./local-folder.ts";

export interface FileOption {
  readonly file?: string;
}

export const FILE_HELP = "the job file: YAML or JSON, native or Batch AI's job.json; - for stdin";

/** Lets a command take a file: `job validate a.yaml`, or with `-f`. */
export function addFile(command: Command, help: string): Command {
  return command.argument("[file]", help).option("-f, --file <file>", "the same as the argument");
}

/** Lets a command take one file or several. */
export function addFiles(command: Command, help: string): Command {
  return command.argument("[files...]", help).option("-f, --file <file>", "the same as the argument");
}

export function filesOf({ file }: FileOption, words: readonly string[]): readonly string[] {
  const paths = file === undefined ? words : [file, ...words];
  if (paths.filter((path) => path === "-").length > 1)
    throw new CliError('"-" (stdin) can be given only once', EXIT.usage);
  return paths;
}

/** The one file of a command with `addFile`. */
export function fileOf(options: FileOption, words: readonly string[]): string {
  const [only, ...others] = filesOf(options, words);
  if (only === undefined) throw new CliError("give a file, or - for stdin", EXIT.usage);
  if (others.length > 0) throw new CliError("give one file", EXIT.usage);
  return only;
}

const nameOf = (path: string): string => (path === "-" ? "stdin" : path);

export async function readJobFiles(cli: Cli, paths: readonly string[]): Promise<readonly string[]> {
  const texts: string[] = [];
  for (const path of paths) texts.push(await readJobFile(cli, path));
  return texts;
}

/** For a command that uploads nothing. */
export async function readJobFile(cli: Cli, path: string): Promise<string> {
  return (await readSubmittedFile(cli, path)).text;
}

export async function readSubmittedFile(cli: Cli, path: string): Promise<FileWithFolder> {
  return splitLocalFolder(cli, await readFileText(cli, path));
}

/** The text of a file, or of stdin for `-`. Throws a usage error that names the file and what is wrong with it. */
export async function readFileText(cli: Cli, path: string): Promise<string> {
  try {
    const file = callerPath(cli, path);
    // A pipe can be read only once, and may block.
    if (path === "-" || !statSync(file).isFile()) requireOwnProcess(cli);
    const text = await readText(path === "-" ? cli.stdin : createReadStream(file), nameOf(path));
    // Batch AI's command line did this too.
    return text.replaceAll(
      ACCOUNT_PLACEHOLDER,
      () => cli.environment["AZURE_BATCHAI_STORAGE_ACCOUNT"] ?? ACCOUNT_PLACEHOLDER,
    );
  } catch (error) {
    // Only there does the error name the path as it was typed.
    requireOwnProcess(cli);
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT") throw new CliError(`there is no file ${path} on this machine`, EXIT.usage);
    if (code === "EISDIR") throw new CliError(`${path} is a folder: give a file in it`, EXIT.usage);
    if (error instanceof CliError) throw error;
    const why = errorMessage(error);
    throw new CliError(`${path} cannot be read: ${why}`, EXIT.usage);
  }
}

/** Twice the limit of a job file, because in UTF-16 each character takes two bytes. */
const READ_BYTES_MAX = 2 * JOB_FILE_BYTES_MAX;

/** Reads a stream to its end. Throws a usage error if it is not text, or is longer than a job file may be. */
export async function readText(stream: Readable, name: string): Promise<string> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of stream as AsyncIterable<Buffer | string>) {
    const data = Buffer.from(piece);
    pieces.push(data);
    bytes += data.length;
    if (bytes > READ_BYTES_MAX)
      throw new CliError(`${name} has more than ${JOB_FILE_BYTES_MAX} bytes, the limit`, EXIT.usage);
  }
  const { textOfBytes } = await import("../../../runtime/text-of-bytes.ts");
  const read = textOfBytes(Buffer.concat(pieces));
  if (read.kind === "text") return read.text;
  throw new CliError(`${name} ${read.reason}`, EXIT.usage);
}

/** Call it only for a file that was accepted. For a file with faults, the faults say more. */
export function noteOddLetter(cli: Cli, path: string, file: string): void {
  const odd = oddLetter(file);
  if (odd !== null)
    note(cli, `${nameOf(path)}: ${odd.place} has ${odd.name}, which a shell treats as an ordinary character`);
}
