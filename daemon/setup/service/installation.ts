import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { z } from "zod";
import { findProcesses } from "../../../runtime/find-processes.ts";
import { readDisposable, syncToDisk, writeDurablySync } from "../../../runtime/node-files.ts";
import { hasErrorCode } from "../../../runtime/errors.ts";

/** What `uninstall` and `upgrade` need to know of an installed node. */
export interface InstalledNode {
  readonly data: string;
  /** The folder of the client's credentials that came with the node. */
  readonly contextDir: string;
}

const nodeSchema = z.object({ data: z.string(), contextDir: z.string() });
const COMMANDS = ["gpumesh", "gpumeshd"];
const CURRENT = "current";

/** The paths of the installed programs. Each version has a folder, and the link `current` names the one in use. */
export class Installation {
  readonly #folder: string;
  readonly #commands: string;
  readonly #sudoCommands: string;

  /**
   * @param commands the folder on everybody's PATH for links to the programs
   * @param sudoCommands gets links too, because sudo's `secure_path` on RHEL lacks /usr/local/bin
   */
  constructor(folder = "/opt/gpumesh", commands = "/usr/local/bin", sudoCommands = "/usr/bin") {
    this.#folder = folder;
    this.#commands = commands;
    this.#sudoCommands = sudoCommands;
  }

  /** Where the daemon of the version in use starts. */
  get program(): string {
    return join(this.#current, "bin/gpumeshd");
  }

  clientOf(version = CURRENT): string {
    return join(this.#folder, version, "bin/gpumesh");
  }

  /** For compiled code, so that none of it is left elsewhere. */
  get compileCache(): string {
    return join(this.#folder, "cache");
  }

  /** For the state of a service that has no folder of its own. */
  get serviceFolder(): string {
    return join(this.#folder, "service");
  }

  /** The version to which this Node belongs; null if it is not one of this installation. */
  versionOf(node: string): string | null {
    const version = dirname(dirname(node));
    return dirname(version) === this.#folder ? basename(version) : null;
  }

  /** The version in use; null if there is none. */
  version(): string | null {
    return lstatSync(this.#current, { throwIfNoEntry: false }) === undefined
      ? null
      : readlinkSync(this.#current);
  }

  /** Puts a version in use. Running programs go on with theirs. */
  async use(version: string): Promise<void> {
    await link(version, this.#current);
    mkdirSync(this.#commands, { recursive: true });
    for (const command of COMMANDS) {
      const program = join(this.#current, "bin", command);
      await link(program, join(this.#commands, command));
      await linkIfFree(program, join(this.#sudoCommands, command));
    }
  }

  /** Removes the versions that are not in use. A version whose shims still run jobs stays until the next call. */
  removeOtherVersions(): void {
    const names = readdirSync(this.#folder).filter((name) => ![CURRENT, this.version()].includes(name));
    for (const path of names.map((name) => join(this.#folder, name)))
      if (holdsPrograms(path) && !isInUse(path)) rmSync(path, { recursive: true });
  }

  writeNode(node: InstalledNode): void {
    writeDurablySync(join(this.#folder, "node.json"), `${JSON.stringify(node, null, 2)}\n`, 0o644);
  }

  /** Null if no node was set up, or if the record is damaged: the installer then writes it again. */
  readNode(): InstalledNode | null {
    const path = join(this.#folder, "node.json");
    return readDisposable(path, (text) => nodeSchema.parse(JSON.parse(text))) ?? null;
  }

  /** Removes the links and the record, but no version: the caller may run from it. */
  forget(): void {
    const links = COMMANDS.flatMap((command) => [
      join(this.#commands, command),
      join(this.#sudoCommands, command),
    ]);
    for (const path of links) {
      const found = lstatSync(path, { throwIfNoEntry: false });
      if (found?.isSymbolicLink() === true && readlinkSync(path).startsWith(`${this.#folder}/`)) rmSync(path);
    }
    for (const name of [CURRENT, "node.json"]) rmSync(join(this.#folder, name), { force: true });
  }

  get #current(): string {
    return join(this.#folder, CURRENT);
  }
}

/** Makes or replaces a link at once, so that nobody ever finds none. */
async function link(target: string, path: string): Promise<void> {
  rmSync(`${path}.new`, { force: true });
  symlinkSync(target, `${path}.new`);
  renameSync(`${path}.new`, path);
  await syncToDisk(dirname(path));
}

/** Leaves a package's file of that name, and a read-only system, as they are. */
async function linkIfFree(target: string, path: string): Promise<void> {
  try {
    symlinkSync(target, path);
    await syncToDisk(dirname(path));
  } catch (error) {
    if (!hasErrorCode(error, "EEXIST", "EROFS")) throw error;
  }
}

/** A version, or the part of one that an interrupted installer has left. */
function holdsPrograms(folder: string): boolean {
  return existsSync(join(folder, "build")) || basename(folder).startsWith("new.");
}

/** Whether a process runs a program or script from this folder. */
function isInUse(folder: string): boolean {
  return findProcesses(`${folder}/`).length > 0;
}
