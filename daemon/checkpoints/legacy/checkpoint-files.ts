import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import { systemPath } from "../../executor/processes/system-programs.ts";
import { asUser, type User } from "../../executor/run-as.ts";
import { untar } from "../../artifacts/untar.ts";
import {
  finishedCheckpoints,
  type Finished,
  type FinishedCheckpoint,
  type FoundEntry,
} from "./finished-checkpoints.ts";

const LIST_BYTES_MAX = 64 * 1024 * 1024;
const CALL_MS_MAX = 60_000;
const env = { PATH: systemPath, LC_ALL: "C" };
const FORMAT = String.raw`%C@ %T@ %y %s %P\0`;
/** Its time says when the attempt was about to begin: what is older was not saved by it. */
const BEGUN = "begun";

/** The mark comes first, because the job may touch it again meanwhile. The job may also remove files: find then says so, and lists the others. */
const LIST = `find "$2" -maxdepth 0 -printf "$3" 2>/dev/null
find "$1" -mindepth 1 -printf "$3" 2>/dev/null; :`;

/**
 * Links cost no space, and outlast that the job removes its old steps. Notes are copied, because programs write over them. They
 * must not be newer than the mark, or they speak of the next step.
 */
const HOLD = `new="$2/.new"; rm -rf "$new"; mkdir -p "$new" || exit
if [ -n "$4" ]; then
  find "$1" -maxdepth 1 -type f -size -1025k ! -name '.*' ! -name '*.tmp' -exec cp -p -t "$new" -- {} + || exit
  [ -z "$(find "$1" -maxdepth 1 -type f ! -name '.*' ! -name '*.tmp' -newercm "$4")" ] || exit 0
fi
if cp -al -- "$1/$3" "$new/" 2>"$2/.why"; then find "$new" -mindepth 1 -printf "$5"
elif [ -e "$1/$3" ]; then cat "$2/.why" >&2; exit 1; fi`;

/** The job wrote to a step after it had touched its mark. */
export class CheckpointChanged extends Error {}

interface Held {
  readonly begunAt: number;
  /** The oldest first. */
  readonly steps: readonly { readonly place: number; readonly step: FinishedCheckpoint }[];
}

/** Folders in which a job's user saves steps. All is done with the rights of that user. */
export class CheckpointFiles {
  readonly #folder: string;
  readonly #held: string;
  readonly #user: User | null;

  /**
   * @param folder where the job saves
   * @param held where the steps are held that are being copied; on the same file system
   * @param user null for the daemon's own
   */
  constructor(folder: string, held: string, user: User | null) {
    this.#folder = folder;
    this.#held = held;
    this.#user = user;
  }

  /** The steps that had been saved when the job touched its mark. */
  async finished(mark: string): Promise<Finished> {
    const [touched, ...found] = entriesIn(await this.#shell(LIST, this.#folder, mark, FORMAT));
    return touched?.path === ""
      ? finishedCheckpoints(found, touched.writtenAt)
      : { steps: [], hasNotes: false };
  }

  /** What is held, also from before a restart of this daemon. */
  async held(): Promise<Held> {
    const entries = entriesIn(await this.#shell(LIST, this.#held, `${this.#held}/${BEGUN}`, FORMAT));
    const places = Map.groupBy(entries, ({ path }) => path.split("/", 1)[0] ?? "");
    const steps = [...places].flatMap(([place, found]) => {
      const [step] = finishedCheckpoints(below(place, found), Infinity).steps;
      return /^\d+$/.test(place) && step !== undefined ? [{ place: Number(place), step }] : [];
    });
    const begunAt = places.get(BEGUN)?.[0]?.writtenAt ?? 0;
    return { begunAt, steps: steps.toSorted((one, other) => one.place - other.place) };
  }

  /**
   * Keeps the step as it is now, whatever the job does with its folder. False if the job is just removing it.
   *
   * @param mark keeps the notes beside the step too, unless they are newer than this file; null for no notes
   */
  async hold({ name, version }: FinishedCheckpoint, place: number, mark: string | null): Promise<boolean> {
    const found = entriesIn(await this.#shell(HOLD, this.#folder, this.#held, name, mark ?? "", FORMAT));
    if (
      !finishedCheckpoints(found, Infinity).steps.some(
        (step) => step.name === name && step.version === version,
      )
    )
      return false;
    await this.#run("mv", "-T", "--", `${this.#held}/.new`, `${this.#held}/${place}`);
    return true;
  }

  async release(places: readonly number[]): Promise<void> {
    const paths = places.map((place) => `${this.#held}/${place}`);
    if (paths.length > 0) await this.#run("rm", "-rf", "--", ...paths);
  }

  /** A step that is held, as a tar file. Throws at its end if the step could not be read, or has changed. */
  async *pack(
    place: number,
    { name, version }: FinishedCheckpoint,
    signal: AbortSignal,
  ): AsyncGenerator<Buffer, void> {
    const script = 'cd "$1" && exec tar --sort=name -cf - -- *';
    const argv = this.#asUser(["/bin/sh", "-c", script, "sh", `${this.#held}/${place}`]);
    const child = spawn(argv[0] ?? "", argv.slice(1), { env, stdio: ["ignore", "pipe", "pipe"], signal });
    const said = text(child.stderr);
    const exit = once(child, "exit") as Promise<[number | null]>;
    exit.catch(() => undefined);
    yield* child.stdout as AsyncIterable<Buffer>;
    const [code] = await exit;
    const { steps } = await this.held();
    const isSame = steps.some((held) => held.place === place && held.step.version === version);
    if (code === 0 && !isSame)
      throw new CheckpointChanged(`the job wrote to checkpoint ${name} after marking it complete`);
    // tar also complains if the job removes its own link to a file, which changes nothing in the file.
    if (code === 1 && isSame) return;
    if (code !== 0)
      throw new Error(`checkpoint ${name} cannot be read: ${(await said).trim().split("\n")[0]}`);
  }

  /** Puts these parts of a step into the job's folder. Of files with the same name the last one counts. */
  async unpack(parts: readonly AsyncIterable<Buffer>[], signal: AbortSignal): Promise<void> {
    await this.#run("mkdir", "-p", "--", this.#folder, this.#held);
    for (const part of parts) {
      const script = "tar -x --no-same-owner -f -";
      await untar(part, { script, cwd: this.#folder, user: this.#user }, signal);
    }
    await this.#run("touch", "--", `${this.#held}/${BEGUN}`);
  }

  #shell(script: string, ...words: readonly string[]): Promise<string> {
    return this.#run("/bin/sh", "-c", script, "sh", ...words);
  }

  async #run(...argv: readonly string[]): Promise<string> {
    const [program = "", ...words] = this.#asUser(argv);
    const options = { env, timeout: CALL_MS_MAX, maxBuffer: LIST_BYTES_MAX };
    return (await promisify(execFile)(program, words, options)).stdout;
  }

  #asUser(argv: readonly string[]): readonly string[] {
    return this.#user === null ? argv : asUser(this.#user, argv);
  }
}

function entriesIn(listing: string): readonly FoundEntry[] {
  return listing.split("\0").flatMap((line) => {
    const [, changed, written, type, size, path] = /^([\d.]+) ([\d.]+) (.) (\d+) (.*)$/s.exec(line) ?? [];
    if (path === undefined) return [];
    const isFolder = type === "d";
    const times = { changedAt: Number(changed) * 1_000, writtenAt: Number(written) * 1_000 };
    return [{ path, isFolder, bytes: isFolder ? 0 : Number(size), ...times }];
  });
}

function below(folder: string, entries: readonly FoundEntry[]): readonly FoundEntry[] {
  return entries.flatMap((entry) =>
    entry.path.startsWith(`${folder}/`) ? [{ ...entry, path: entry.path.slice(folder.length + 1) }] : [],
  );
}
