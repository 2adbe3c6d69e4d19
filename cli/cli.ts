import { once } from "node:events";
import type { Source } from "../jobfile/references/resolver.ts";
import type { Readable, Writable } from "node:stream";
import type { Command } from "commander";
import type { Mesh } from "./client/client.ts";
import type { ConnectionOptions } from "./client/connection.ts";
import type { ClientContext } from "./client/context.ts";
import { jobId } from "../model/ids.ts";
import { memberId } from "../model/job/job-array.ts";
import { CliError, EXIT } from "./exit-code.ts";
import { jsonDocument } from "./output/json.ts";
import { visibleLines } from "./output/visible.ts";
import type { StdinSurvey } from "./stdin-survey.ts";
import { StatusLine } from "./output/status-line.ts";

type Output = Writable & { readonly columns?: number | undefined };

/**
 * The caller of a command. The agent runs the commands of many callers at once, so a command takes directory, environment
 * and streams from here, never from the process, and keeps no state in modules.
 */
export interface Cli {
  /** The absolute path of the working directory. */
  readonly cwd: string;
  readonly stdin: Readable;
  /** Absent if no process stands behind `stdin`. */
  readonly surveyStdin?: () => StdinSurvey;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /**
   * Calls `handler` at each Ctrl-C or SIGTERM, which then has no other effect, until the returned function is called.
   */
  onInterrupt(handler: () => void): () => void;
  /** The files of `--env-file` by their resolved paths, which no upload has, and the secrets from them and from `--env NAME`. */
  readonly envFiles?: { readonly paths: readonly string[]; readonly values: ReadonlyMap<string, Source> };
  /** Present while the command runs in the agent. */
  readonly agent?: {
    readContext(folder: string): Promise<ClientContext>;
    readonly connection: Required<Pick<ConnectionOptions, "openLine">> & { readonly signal: AbortSignal };
  };
  /** Notes that the agent printed before it handed the command over. They are not repeated. */
  readonly shownNotes?: Set<string>;
}

/** Makes the agent hand a command over to the caller's process, which runs it from the start. */
export class NeedsOwnProcess extends Error {}

/** A spread would read `stdin`, which a command in the agent lacks. */
export function withEnvFiles(cli: Cli, envFiles: NonNullable<Cli["envFiles"]>): Cli {
  const own = Object.getOwnPropertyDescriptors({ envFiles });
  return Object.defineProperties({}, { ...Object.getOwnPropertyDescriptors(cli), ...own }) as Cli;
}

/** A download of so many bytes is bulk work. */
export const BULK_BYTES_MIN = 4_000_000;

/** Call this before interactive or bulk work, and before the command has changed anything or written to stdout. */
export function requireOwnProcess({ agent }: Pick<Cli, "agent">): void {
  if (agent !== undefined) throw new NeedsOwnProcess();
}

/** The path by which this process opens a file that the caller named. Unlike `resolve`, it leaves `link/..` to the kernel. */
export function callerPath(cli: Cli, path: string): string {
  return cli.agent === undefined || path === "" || path.startsWith("/") ? path : `${cli.cwd}/${path}`;
}

/** The options that every command has. */
export interface GlobalOptions {
  readonly context?: string;
  /** Only `job show` takes yaml. */
  readonly output: "table" | "json" | "yaml";
  /** Seconds; absent if the user gave none. */
  readonly timeout?: number;
}

/** Carries out a command and returns the exit code. */
export type Action<Options> = (
  cli: Cli,
  options: Options & GlobalOptions,
  words: readonly string[],
) => Promise<number>;

/** Lets `command` run `action`. Its words are the command's arguments; a list gives one word for each value. */
export type Bind = <Options>(command: Command, action: Action<Options>) => void;

/** Writes to stdout at the pace of its reader. */
export async function print(cli: Pick<Cli, "stdout">, data: string | Uint8Array): Promise<void> {
  await write(cli.stdout, data);
}

export async function write(stream: Writable, data: string | Uint8Array): Promise<void> {
  if (data.length > 0 && !stream.write(data)) await once(stream, "drain");
}

/** The width of the terminal in columns. Infinity if the output goes elsewhere, or if the terminal says 0. */
export function terminalWidth({ stdout }: Pick<Cli, "stdout">): number {
  const { columns = 0 } = stdout;
  return columns > 0 ? columns : Infinity;
}

/** Writes a message for users to stderr, apart from the command's output. */
export function note(cli: Cli, message: string): void {
  const text = `${visibleLines(message)}\n`;
  if (cli.shownNotes?.delete(text) !== true) cli.stderr.write(text);
}

/** Prints `value` as JSON for programs, or the result of `text` for users. `text` gets the width of their terminal. */
export async function present(
  cli: Pick<Cli, "stdout">,
  { output }: Pick<GlobalOptions, "output">,
  value: unknown,
  text: (width: number) => string,
): Promise<void> {
  await print(cli, output === "json" ? jsonDocument(value) : text(terminalWidth(cli)));
}

/** How long to try, in seconds, if the user gave no `--timeout`. */
interface Timeouts {
  /** While some daemon answers. Usually there is no leader then. */
  readonly answered: number;
  readonly unanswered: number;
}

const DEFAULT_TIMEOUTS: Timeouts = { answered: 30, unanswered: 30 };

/** Runs `work` with a connection to the mesh, and then closes it. gRPC is loaded only here. */
export async function withMesh<T>(
  cli: Cli,
  options: GlobalOptions,
  work: (mesh: Mesh, folder: string) => Promise<T>,
  timeouts = DEFAULT_TIMEOUTS,
): Promise<T> {
  const { connectMesh, contextFolder, readContext } = await import("./client/client.ts");
  const { renewContext } = await import("./client/renew-context.ts");
  const { preferAddresses } = await import("./client/context.ts");
  const folder = callerPath(cli, contextFolder(options.context, cli.environment));
  const context = await (cli.agent?.readContext(folder) ?? readContext(folder, new Date(), cli.environment));
  // Nothing waits for it here. If it is still busy when the command is done, the process ends up to 2 s later.
  if (cli.agent === undefined) void renewContext(folder, context);
  let addresses: readonly string[] = [];
  const progress = new StatusLine(cli);
  const mesh = await connectMesh({
    ...cli.agent?.connection,
    context,
    renewIn: folder,
    onAddresses: (told) => void (addresses = told),
    retryForMs: (options.timeout ?? timeouts.answered) * 1_000,
    unansweredForMs: (options.timeout ?? timeouts.unanswered) * 1_000,
    onProgress: (text) => (text === null ? progress.end() : progress.update(() => text)),
    onTrouble: (remainingMs) => {
      const seconds = Math.ceil(remainingMs / 1_000);
      note(cli, `Still waiting for the mesh, for up to ${seconds} s more.`);
    },
  });
  try {
    return await work(mesh, folder);
  } catch (error) {
    const { adviceOnClocks } = await import("./clock-advice.ts");
    const advice = await adviceOnClocks(error, folder).catch(() => null);
    if (advice !== null) note(cli, advice);
    throw error;
  } finally {
    mesh.close();
    // A context may be read-only.
    if ([...new Set(addresses)].some((address, nth) => address !== context.addresses[nth]))
      await preferAddresses(folder, addresses).catch(() => undefined);
  }
}

/** Takes a job's number, or `12_7` for task 7 of array 12. */
export function jobNumber(text: string | undefined): number {
  const [, number, index] = /^(\d{1,15})(?:_(\d{1,9}))?$/.exec(text ?? "") ?? [];
  if (number === undefined || Number(number) < 1) {
    const wanted = "give its number, e.g. 12, or 12_7 for task 7 of array 12";
    throw new CliError(`${JSON.stringify(text ?? "")} is not a job id: ${wanted}`, EXIT.usage);
  }
  return index === undefined ? Number(number) : memberId(jobId(Number(number)), Number(index));
}
