import { statSync } from "node:fs";
import { join, relative } from "node:path";
import { setImmediate } from "node:timers/promises";
import { shellWord } from "../../../model/text/shell-word.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { ListedFile } from "../../../transfer/listed-file.ts";
import { note, type Cli } from "../../cli.ts";
import type { ExecOptions, UserCommand } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { Progress } from "../../output/progress.ts";
import type { FolderFile, Listing } from "../submit/code/files-of-folder.ts";
import { estimatePackedBytes, packFolder } from "../submit/code/pack-folder.ts";
import { findChanges, type Changes, type SentVersions, type Version, type Versions } from "./changes.ts";
import { CONFLICT_CODE, formatUpdate, LIST_ENDS, parseReceived, RECEIVE } from "./copy-scripts.ts";

/** Each message has a cost of its own, and tar's pieces are small. */
const MESSAGE_BYTES = 262_144;
const CONFLICTS_SHOWN_MAX = 20;

export interface Sending {
  readonly folder: string;
  /** As the user has named it. */
  readonly shell: string;
  /** Where the user is, relative to the folder. */
  readonly subfolder: string;
  /** Is called once the nodes are asked, so that both work at the same time. */
  readonly list: () => Listing;
  /** Those with a copy of their own. */
  readonly nodes: readonly string[];
  /** Begins a command in the job. The caller stops it after a failure or Ctrl-C. */
  readonly exec: (options: ExecOptions) => UserCommand;
}

/** Brings each node's copy up to date with the folder, and says what has changed. Throws if a copy is not up to date. */
export async function sendChanges(cli: Cli, sending: Sending): Promise<void> {
  const { folder, list, nodes, exec } = sending;
  const copies = nodes.map((node) => new Copy(node, exec));
  // The requests leave before the listing blocks this process.
  await setImmediate();
  const { files, warnings } = list();
  const present = new Map(files.map((file) => [file.path, toVersion(folder, file)]));
  const plans = await Promise.all(
    copies.map(async (copy) => {
      const sent = await copy.readSent();
      const changes = findChanges(sent, present);
      return { copy, sent, changes, written: files.filter(({ path }) => changes.written.has(path)) };
    }),
  );
  for (const warning of warnings) note(cli, `warning: ${warning}`);
  const bytes = estimatePackedBytes(plans.flatMap(({ written }) => written));
  const progress = new Progress(cli, `sending ${folder}`, bytes);
  const ends = await Promise.all(
    plans.map(({ copy, sent, changes, written }) =>
      copy.update(changes, sent, packFolder(folder, written, { exactTimes: true }), (more) =>
        progress.add(more),
      ),
    ),
  ).finally(() => progress.end());
  const conflicts = new Set(ends.flatMap((end) => end.conflicts));
  if (conflicts.size > 0) throw refuseConflicts([...conflicts], sending);
  report(
    cli,
    plans.map(({ changes }) => changes),
    new Set(ends.flatMap(({ kept }) => kept)),
  );
}

function refuseConflicts(paths: readonly string[], { shell, subfolder }: Sending): CliError {
  const shown = paths.slice(0, CONFLICTS_SHOWN_MAX);
  const words = shown.map((path) => shellWord(relative(`/${subfolder}`, `/${path}`))).join(" ");
  const what = paths.length === 1 ? `${paths[0]} has` : `${paths.length} files have`;
  const which = shown.length < paths.length ? `the first ${shown.length}` : "them";
  return new CliError(
    `${what} changed both here and in ${shell}, so nothing was run.
To fetch the shell's versions: gpumesh job files get ${shellWord(shell)}
To give ${which} up for yours: gpumesh run --in ${shellWord(shell)} --no-upload -- rm -f -- ${words}`,
    EXIT.failed,
  );
}

/** One node's copy, through one command there. */
class Copy {
  readonly #node: string;
  readonly #command: UserCommand;
  readonly #output = { stdout: [] as Uint8Array[], stderr: [] as Uint8Array[] };
  readonly #listed = Promise.withResolvers<string>();

  constructor(node: string, exec: Sending["exec"]) {
    this.#node = node;
    let tail = "";
    this.#command = exec({
      node,
      commandLine: RECEIVE,
      onOutput: async (stream, data) => {
        this.#output[stream].push(data);
        if (stream === "stderr") return;
        tail = (tail + Buffer.from(data).toString("latin1")).slice(-LIST_ENDS.length);
        if (tail === LIST_ENDS) this.#listed.resolve(this.#takeOutput());
      },
    });
  }

  async readSent(): Promise<SentVersions> {
    const ended = this.#command.exit.then((exit) => Promise.reject(this.#fault(exit)));
    return parseReceived(await Promise.race([this.#listed.promise, ended]));
  }

  /** Returns the files that the job has changed: those that it has therefore not deleted, or those for which it has changed nothing. */
  async update(
    changes: Changes,
    sent: SentVersions,
    archive: AsyncIterable<Uint8Array>,
    onBytes: (bytes: number) => void,
  ): Promise<Record<"kept" | "conflicts", readonly string[]>> {
    if (Object.values(changes).some(({ size }: Versions) => size > 0))
      for await (const message of inMessages(Buffer.from(formatUpdate(changes, sent)), archive)) {
        await this.#command.write(message);
        onBytes(message.length);
      }
    this.#command.end();
    const exit = await this.#command.exit;
    if (exit.code !== 0 && exit.code !== CONFLICT_CODE) throw this.#fault(exit);
    const paths = this.#takeOutput()
      .split("\0")
      .slice(0, -1)
      .map((path) => path.slice("./".length));
    return exit.code === 0 ? { kept: paths, conflicts: [] } : { kept: [], conflicts: paths };
  }

  #takeOutput(): string {
    return Buffer.concat(this.#output.stdout.splice(0)).toString();
  }

  #fault({ code, reason }: Awaited<UserCommand["exit"]>): CliError {
    const why = reason || Buffer.concat(this.#output.stderr).toString().trim() || `exit code ${code}`;
    return new CliError(
      `the files on ${this.#node} were not updated, so nothing was run: ${why}`,
      EXIT.failed,
    );
  }
}

async function* inMessages(start: Buffer, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  let held = start;
  for await (const piece of rest) {
    held = Buffer.concat([held, piece]);
    for (; held.length >= MESSAGE_BYTES; held = held.subarray(MESSAGE_BYTES))
      yield held.subarray(0, MESSAGE_BYTES);
  }
  yield held;
}

function toVersion(folder: string, file: FolderFile): Version {
  const { type, path, size, mode, target = "" } = file;
  if (type !== "file") return type === "symlink" ? { kind: "link", target } : { kind: "folder" };
  const { mtimeMs } = file instanceof ListedFile ? file : statSync(join(folder, path));
  return { kind: "file", size, changedAtMs: mtimeMs, isExecutable: (mode & 0o100) !== 0 };
}

function report(cli: Cli, all: readonly Changes[], kept: ReadonlySet<string>): void {
  const listFiles = (kind: keyof Changes) =>
    new Map(all.flatMap((changes) => [...changes[kind]]).filter(([, one]) => one.kind !== "folder"));
  const written = listFiles("written");
  const deleted = [...listFiles("removed").keys()].filter((path) => !kept.has(path));
  const bytes = written.values().reduce((sum, one) => sum + (one.kind === "file" ? one.size : 0), 0);
  const name = (paths: readonly string[]): string =>
    paths.length === 1 ? `${paths[0]}` : `${paths.length} files`;
  const done = [
    written.size > 0 && `sent ${name([...written.keys()])} (${formatBytes(bytes)})`,
    deleted.length > 0 && `deleted ${name(deleted)}`,
  ].filter(Boolean);
  if (done.length > 0) note(cli, done.join(", "));
  if (kept.size > 0)
    note(
      cli,
      `warning: you have deleted ${name([...kept])}, but the job has changed its copy, so that stays`,
    );
}
