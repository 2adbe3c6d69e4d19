import { constants, realpathSync } from "node:fs";
import { FileChild, FileSystemHangs } from "./file-child.ts";
import { LocalFiles, type FileFacts } from "./local-files.ts";
import { findMountLocation, mountOf, readMounts, type Mounts, type MountLocation } from "./mount-location.ts";
import { perform, type Method, type Outcome, type Request, type Value, type Words } from "./protocol.ts";

const ANSWER_MS_MAX = 10_000;
const MOVES_MAX = 40;

/** An open file, wherever it is. */
export interface OpenFile {
  facts(): Promise<FileFacts>;
  /** Returns fewer bytes than `length` only at the end of the file. */
  read(position: number, length: number): Promise<Buffer>;
  /** @param position null for the current position, or for the end of a file opened to append */
  write(position: number | null, data: Uint8Array): Promise<void>;
  /** Frees the disk space of these bytes. They then read as zeros. */
  makeHole(position: number, length: number): Promise<void>;
  close(): Promise<void>;
}

type Run = (request: Omit<Request, "id">) => Promise<Outcome>;

/**
 * Files at paths that a job, a pool or a user names. Such a file system may hang, and the kernel then blocks every
 * process that uses it. So this daemon itself uses only the file systems that it depends on anyway. For any other it
 * starts a separate process (FileChild). All calls end in time, and name the file system that hangs.
 */
export class Files {
  readonly #local = new LocalFiles();
  /** Folders on the file systems that this process depends on: the system's programs and its own code. */
  readonly #own: string[] = ["/", import.meta.dirname];
  /** The child processes by the folder where their file system is mounted, with the id of the mount. */
  readonly #children = new Map<string, { readonly id: string | undefined; readonly child: FileChild }>();
  readonly #answerMsMax: number;
  onChange = (): void => {};

  constructor(answerMsMax = ANSWER_MS_MAX) {
    this.#answerMsMax = answerMsMax;
  }

  /** Declares that this process depends on the file system of the folder, and may use it directly. */
  dependOn(folder: string): void {
    this.#own.push(realpathSync(folder));
  }

  /** The mount folders of the file systems that do not answer now. */
  hanging(): readonly string[] {
    this.#mounts();
    return [...this.#children].filter(([, { child }]) => child.hangs).map(([mount]) => mount);
  }

  /** The path with its links resolved, if this process may use it directly; else null. */
  ownPath(path: string): string | null {
    const { isOwn, place } = this.#find(path);
    return isOwn ? place.path : null;
  }

  /** Null if nothing is at the path. */
  async look(path: string): Promise<FileFacts | null> {
    return (await this.#at("look", path)).value;
  }

  /** Resolves as soon as the path's file system answers, whatever it says. @throws FileSystemHangs */
  async mustAnswer(path: string): Promise<void> {
    await this.look(path).catch((error: unknown) => {
      if (error instanceof FileSystemHangs) throw error;
    });
  }

  /**
   * Makes the folder and its missing parents.
   *
   * @param as the words before a command that run it as another user; empty for this process's user
   */
  async makeFolder(path: string, as: readonly string[] = []): Promise<void> {
    await this.#at("makeFolder", path, as);
  }

  /** The text of a file; null if there is no such file. */
  async readText(path: string): Promise<string | null> {
    const file = await this.open(path, constants.O_RDONLY);
    if (file === null) return null;
    try {
      return (await file.read(0, (await file.facts()).size)).toString("utf8");
    } finally {
      await file.close();
    }
  }

  /** Null if nothing is at the path. */
  async open(path: string, flags: number): Promise<OpenFile | null> {
    const { value: file, run } = await this.#at("open", path, flags);
    if (file === null) return null;
    const call = async <M extends Method>(method: M, ...words: Words<M>): Promise<Value<M>> =>
      valueOf<M>(await run({ method, words }));
    return {
      facts: () => call("facts", file),
      read: async (position, length) => Buffer.from(await call("read", file, position, length)),
      write: (position, data) => call("write", file, position, data),
      makeHole: (position, length) => call("makeHole", file, position, length),
      close: () => call("close", file),
    };
  }

  /** Runs the method on the file system that the path leads to. `run` sends further requests to the same one. */
  async #at<M extends Method>(method: M, ...words: Words<M>): Promise<{ value: Value<M>; run: Run }> {
    const [given, ...rest] = words as readonly [string, ...unknown[]];
    let path = given;
    for (let moves = 0; moves < MOVES_MAX; moves++) {
      const { isOwn, place } = this.#find(path);
      const run = isOwn ? this.#runHere : this.#runOn(place.mount);
      const outcome = await run({ method, words: [place.path, ...rest] });
      if (!("moved" in outcome)) return { value: valueOf(outcome), run };
      path = outcome.moved;
    }
    throw new Error(`${path} has a symlink loop across file systems`);
  }

  readonly #runHere: Run = async (request) => ({ value: await perform(this.#local, request) });

  #runOn(mount: string): Run {
    const id = this.#mounts().get(mount)?.id;
    const known = this.#children.get(mount)?.child;
    const child = known ?? new FileChild(mount, this.#answerMsMax, () => this.onChange());
    if (known === undefined) this.#children.set(mount, { id, child });
    return child.run.bind(child);
  }

  /**
   * The current mounts. Drops the child processes of file systems that are no longer mounted, even if they still hang.
   */
  #mounts(): Mounts {
    const mounts = readMounts();
    for (const [mount, { id, child }] of this.#children) {
      if (mounts.get(mount)?.id === id) continue;
      this.#children.delete(mount);
      child.stop();
    }
    return mounts;
  }

  #find(path: string): { readonly isOwn: boolean; readonly place: MountLocation } {
    const mounts = readMounts();
    const isOwn = (mount: string): boolean =>
      mounts.get(mount)?.isInMemory === true || this.#own.some((folder) => mountOf(folder, mounts) === mount);
    const place = findMountLocation(path, mounts, isOwn);
    return { isOwn: isOwn(place.mount), place };
  }
}

/** A child process runs the same code as this one, so its answers have the same types. */
function valueOf<M extends Method>(outcome: Outcome): Value<M> {
  if ("moved" in outcome) throw new Error(`it has moved to ${outcome.moved}`);
  return outcome.value as Value<M>;
}

export const files = new Files();
