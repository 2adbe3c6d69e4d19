import { spawn } from "node:child_process";
import { systemPath } from "../executor/processes/system-programs.ts";
import { readMounts } from "../guarded-fs/mount-location.ts";

/** So many folders go to one process. Their names are short. */
const FOLDERS_AT_ONCE = 1_000;

/** What these folders take on the disk, in bytes, one number for each. A folder that is not there takes nothing. */
export async function diskUseOf(folders: readonly string[]): Promise<readonly number[]> {
  const uses = new Map<string, number>();
  for (let at = 0; at < folders.length; at += FOLDERS_AT_ONCE) {
    const some = folders.slice(at, at + FOLDERS_AT_ONCE);
    // With options of GNU coreutils 8.31 and later. Exits with 1 where a file disappears meanwhile.
    const { output } = await run("du", ["-s", "-x", "-0", "-B1", "--", ...some]);
    for (const line of output.split("\0")) {
      const tab = line.indexOf("\t");
      if (tab > 0) uses.set(line.slice(tab + 1), Number(line.slice(0, tab)));
    }
  }
  return folders.map((folder) => uses.get(folder) ?? 0);
}

/**
 * Removes folders of ended attempts, and throws at the end if one could not be removed. Never enters another file system,
 * and leaves a folder in which one is mounted: its files belong to others.
 */
export async function removeFolders(folders: readonly string[]): Promise<void> {
  const mounts = [...readMounts().keys()];
  const mountIn = (folder: string): string | undefined =>
    mounts.find((mount) => `${mount}/`.startsWith(`${folder}/`));
  const free = folders.filter((folder) => mountIn(folder) === undefined);
  const faults: string[] = [];
  for (let at = 0; at < free.length; at += FOLDERS_AT_ONCE) {
    const some = free.slice(at, at + FOLDERS_AT_ONCE);
    // Only root can empty a read-only folder.
    if (process.getuid?.() !== 0)
      await run("find", [...some, ..."-xdev -type d ! -perm -700 -exec chmod u+rwx {} ;".split(" ")]);
    const { code, fault } = await run("rm", ["-rf", "--one-file-system", "--", ...some]);
    if (code !== 0) faults.push(fault);
  }
  const held = folders.map(mountIn).find((mount) => mount !== undefined);
  if (held !== undefined) faults.push(`a file system is still mounted on ${held}: unmount it`);
  if (faults.length > 0) throw new Error(faults[0]);
}

/** Removes what is empty of these folders, from the bottom up. */
export async function removeEmptyFolders(folders: readonly string[]): Promise<void> {
  for (let at = 0; at < folders.length; at += FOLDERS_AT_ONCE) {
    const some = folders.slice(at, at + FOLDERS_AT_ONCE);
    await run("find", [...some, "-xdev", "-depth", "-type", "d", "-empty", "-delete"]);
  }
}

interface Finished {
  readonly code: number | null;
  readonly output: string;
  readonly fault: string;
}

/** Runs a program at the lowest priority, because jobs need the processor. */
function run(program: string, words: readonly string[]): Promise<Finished> {
  return new Promise((resolve, reject) => {
    const child = spawn("nice", ["-n", "19", program, ...words], {
      env: { PATH: systemPath, LC_ALL: "C" },
      stdio: ["ignore", "pipe", "pipe"],
    });
    const texts = { output: "", fault: "" };
    child.stdout.setEncoding("utf8").on("data", (text: string) => (texts.output += text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      if (texts.fault.length < FAULT_LENGTH_MAX) texts.fault += text;
    });
    child.on("error", reject);
    child.on("close", (code) => resolve({ code, output: texts.output, fault: firstLine(texts.fault) }));
  });
}

const FAULT_LENGTH_MAX = 10_000;

function firstLine(text: string): string {
  return text.split("\n", 1)[0] ?? "";
}
