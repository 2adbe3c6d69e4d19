import { opendir } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { errorMessage } from "../../../runtime/errors.ts";
import { startProgram } from "../../executor/fork-server/fork-server.ts";
import { dropPrivileges, findUser } from "../../executor/run-as.ts";
import { listSmallFolder } from "./list-small-folder.ts";
import type { WrittenFolder } from "./made-results.ts";
import { JOURNAL_PREFIX } from "../../../model/job/upload-list.ts";
import { REBOOT_MARK } from "./reboot-mark.ts";

const SILENT_MS_MAX = 60_000;
const RECORD = /(\d+) (\d+) (-?[\d.]+) (\d+) (\S+) ([^\0]*)\0([^\0]*)\0/gy;
const IS_LOCKED_FOLDER = "-type d ( ! -readable -o ! -executable ) ! -empty".split(" ");
const PRINT_FILE = ["-printf", String.raw`%s %m %T@ %n %D:%i %P\0%l\0`];
/** 1, because nobody asks for the bytes of an empty file. The zero tells it from a file's size. */
const LOCKED_SIZE = "01";
const PRINT_FOLDER = ["-printf", String.raw`${LOCKED_SIZE} %m %T@ 1 - %P\0\0`, "-prune"];

/** The only entry of a listed folder that is locked itself. */
export const LOCKED_CONTENTS = "*";

/** Prints each entry of the working directory after the letter of its type, sorted. */
export const LIST_TREE = String.raw`find . -printf '%y%p\0' | sort -z`;
/**
 * Among a job's results: the entries that it has removed, as `LIST_TREE` prints them, its empty folders after a `+`,
 * `LIST_TOUCHED_UPLOADS`, and the uploads that it has written back unchanged after a `~`.
 */
export const TREE_CHANGES_NAME = ".gpumesh-tree";

/** Users do not see that list, the journal of `run --in`, or the mark of a reboot. */
export function isShown({ path = "" }: { readonly path?: string }): boolean {
  return (
    path !== `code/${TREE_CHANGES_NAME}` && !path.startsWith(`code/${JOURNAL_PREFIX}`) && path !== REBOOT_MARK
  );
}

export interface FoundFile {
  readonly path: string;
  readonly size: number;
  readonly changedAtMs: number;
  /** The target of a link; empty for a file. */
  readonly link: string;
  readonly mode: number;
  /** The same for all hard links to one file; absent for a file with one name. */
  readonly linkGroup?: string;
  /** As in the API's JobFile. */
  readonly version?: string;
}

/** The arguments with which find(1) selects the job's own files and links. An action has to follow. */
export function findArguments({
  path,
  newerThan,
  except = [],
}: Omit<WrittenFolder, "name">): readonly string[] {
  const literal = (name: string): string => `${path}/${name}`.replaceAll(/[*?[\\]/g, String.raw`\$&`);
  const pruned = except.flatMap((name) => ["-path", literal(name), "-prune", "-o"]);
  const newer = newerThan === undefined ? [] : ["-cnewer", newerThan];
  // Output files that were on a volume have left copies, and a link to these in their folder's place.
  return ["-H", path, ...pruned, "(", "-type", "f", "-o", "-type", "l", ")", ...newer];
}

export interface FindOptions {
  readonly prefix?: string;
  readonly encoding?: BufferEncoding;
  readonly onlyUnreadable?: boolean;
}

/**
 * Lists as the job's user, who cannot see more than the job. Yields some files in each turn of the event loop, so their
 * number does not matter. Files may go meanwhile: then find fails, and has listed the rest.
 *
 * A folder that the user cannot read is listed as a file. Reading it fails, so each download, copy and export names it.
 */
export async function* findFiles(
  folder: Omit<WrittenFolder, "name">,
  user: string | undefined,
  options: FindOptions = {},
): AsyncGenerator<FoundFile[], void> {
  const found = user === undefined ? undefined : findUser(user);
  const isOther = found !== undefined && found.uid !== process.getuid?.();
  const few = await listSmallFolder(folder, isOther ? found.uid : undefined, options);
  if (few !== null) {
    if (few.length > 0) yield few;
    return;
  }
  const { prefix = "", encoding = "utf8", onlyUnreadable = false } = options;
  const filter = onlyUnreadable ? ["-type", "f", "!", "-readable", "!", "-empty"] : [];
  const actions = [...filter, ...PRINT_FILE, "-o", ...IS_LOCKED_FOLDER, ...PRINT_FOLDER];
  const argv = ["/usr/bin/find", ...findArguments(folder), ...actions];
  const child = startProgram({
    argv: isOther ? [...dropPrivileges(found), ...argv] : argv,
    env: { LC_ALL: "C" },
  });
  const fault = (why: string): Error => new Error(`the files in ${folder.path} cannot be listed: ${why}`);
  const giveUp = (): void => void child.stdout.destroy(fault(`no answer for ${SILENT_MS_MAX / 1_000} s`));
  let [rest, silence] = ["", setTimeout(giveUp, SILENT_MS_MAX)];
  try {
    for await (const text of child.stdout.setEncoding(encoding) as AsyncIterable<string>) {
      clearTimeout(silence);
      const files: FoundFile[] = [];
      const locked = new Map<string, FoundFile>();
      rest = (rest + text).replaceAll(
        RECORD,
        (_, ...[size, mode = "", seconds, names, inode = "", path, link = ""]: string[]) => {
          const facts = {
            changedAtMs: Math.floor(Number(seconds) * 1_000),
            mode: Number.parseInt(mode, 8) & 0o777,
            ...(Number(names) > 1 && { linkGroup: inode }),
          };
          const file = {
            path: prefix + (path || LOCKED_CONTENTS),
            size: link === "" ? Number(size) : 0,
            link,
            ...facts,
          };
          if (size === LOCKED_SIZE) locked.set(path ?? "", file);
          else if (path) files.push(file);
          return "";
        },
      );
      for (const [path, file] of locked) {
        const onDisk = Buffer.concat([Buffer.from(`${folder.path}/`), Buffer.from(path, encoding)]);
        if (!(await isKnownEmpty(onDisk))) files.push(file);
      }
      if (files.length > 0) yield files;
      await nextTurn();
      silence = setTimeout(giveUp, SILENT_MS_MAX);
    }
    const { signal } = await child.ended.catch((error: unknown) => {
      throw fault(errorMessage(error));
    });
    if (signal !== null) throw fault(`find ended with ${signal}`);
  } finally {
    clearTimeout(silence);
    child.kill("SIGKILL");
  }
}

/** With the daemon's rights, since find takes any folder that it cannot open for one with entries. */
async function isKnownEmpty(folder: Buffer): Promise<boolean> {
  try {
    await using entries = await opendir(folder);
    return (await entries.read()) === null;
  } catch {
    return false;
  }
}
