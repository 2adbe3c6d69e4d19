import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { Command } from "commander";
import { errorMessage } from "../../runtime/errors.ts";
import { runAs } from "../executor/run-as.ts";
import { collectRarely, optimize } from "../main/optimizer.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { setReadAhead } from "../volumes/mount-point.ts";
import { parseFileEvents } from "../volumes/observers/file-events.ts";
import { fitReadAhead } from "../volumes/sftp/read-ahead.ts";
import { RepeatDecoder } from "../volumes/sftp/read-cache.ts";
import { SftpSession } from "../volumes/sftp/session.ts";
import { connectSession } from "./connect-sftp-session.ts";

/** How long the other node gets to hear that the session is over. */
const END_MS_MAX = 500;
/** The changes of other nodes are seen at once. */
const OPTIONS = "passive,dir_cache=no,attr_timeout=0,entry_timeout=0,negative_timeout=0";
/** The largest requests that sshfs makes (main in sshfs.c). */
const SIZES = "max_read=65536,max_write=65536";
/**
 * The kernel checks modes, at one more request for each name in a path. The other node cannot: it serves every request as
 * the job's account, also that of a process which has given up root.
 */
const FOR_ALL_ACCOUNTS = "allow_other,default_permissions";
/** Of the memory, for what was read last from a working directory. */
export const CACHE_SHARE = 1 / 32;
const isRoot = process.getuid?.() === 0;

interface MountedFolder {
  /** The data folder of this node's daemon. */
  readonly data: string;
  /** `NODE:/PATH`, or `NODE:12.1/shared` for the folder that the nodes of an attempt share. */
  readonly source: string;
  readonly target: string;
  readonly job: number;
  /** The job's user, by name; empty for the one that the other node gives to such jobs. */
  readonly user: string;
  readonly readOnly: boolean;
  /**
   * Shared mappings, such as `numpy.memmap`, fail without the page cache (`fuse_file_mmap` in Linux). Each open drops
   * it. But it splits writes at pages, so lines that two nodes append to one file at once may be torn.
   */
  readonly pageCache: boolean;
}

/** `gpumeshd mount-folder`, which daemons run for the volumes of jobs. */
export function mountFolderCommand(): Command {
  return new Command("mount-folder")
    .description("mount a folder of another node; daemons run this")
    .requiredOption("--data <dir>", "data folder of this node's daemon")
    .requiredOption("--source <node:path>", "the folder")
    .requiredOption("--target <dir>", "where to mount it")
    .option("--job <number>", "the job that uses it", Number, 0)
    .option("--user <name>", "whose rights it has on the other node", "")
    .option("--read-only", "only for reading", false)
    .option("--page-cache", "let programs map its files", false)
    .action(async (options: MountedFolder) => {
      process.exit(await mountFolder(options));
    });
}

/** Mounts a folder of another node, and serves it over a stream of the mesh until it is unmounted. Returns the exit code. */
async function mountFolder({
  data,
  source,
  target,
  user,
  job,
  readOnly,
  pageCache,
}: MountedFolder): Promise<number> {
  const colon = source.indexOf(":");
  const [node, path] = [source.slice(0, colon), source.slice(colon + 1)];
  const more = readOnly ? ["ro"] : [];
  if (isRoot) more.push(FOR_ALL_ACCOUNTS);
  // Since 3.7.6, and in Debian 12, sshfs refuses links that are absolute or contain "..", such as a venv's Python.
  const { stdout: help } = spawnSync("sshfs", ["-h"], { encoding: "utf8" });
  if (help.includes("no_contain_symlinks")) more.push("no_contain_symlinks");
  if (!pageCache) more.push("direct_io");
  // An account may have another number on the first node, which checks each access by that one.
  const as = runAs(user || undefined);
  const owner = pageCache && as.kind === "user" ? as.user : null;
  if (owner !== null) more.push(`uid=${owner.uid}`, `gid=${owner.gid}`);
  const words = ["-f", "-o", [OPTIONS, SIZES, ...more].join(","), `mesh:${path}`, target];
  const sshfs = spawn("sshfs", words, { stdio: ["pipe", "pipe", "inherit"] });
  process.on("SIGTERM", () => sshfs.kill());
  optimize();
  collectRarely();
  const cacheBytes = pageCache ? Math.floor(process.availableMemory() * CACHE_SHARE) + 2 ** 20 : 0;
  const decoder = cacheBytes === 0 ? null : new RepeatDecoder(cacheBytes);
  const tap = pageCache ? parseFileEvents(fitReadAhead((kiB) => setReadAhead(target, kiB))) : null;
  const session = new SftpSession(sshfs, (received) => {
    const replies = decoder?.decode(received) ?? received;
    tap?.replies(replies);
    return replies;
  });
  if (tap !== null) sshfs.stdout.on("data", tap.requests);
  const wanted = { user, job, raw: true, cacheBytes, shared: path.startsWith("/") ? "" : path };
  const over = connectSession(session, new DataFolder(data), node, wanted)
    .catch(errorMessage)
    .then((cause) => {
      // The daemon takes the last line for the cause, so sshfs must not add "remote host has disconnected".
      if ((sshfs.exitCode ?? sshfs.signalCode) === null) process.stderr.write(`${cause}\n`);
      return sshfs.kill("SIGKILL");
    });
  const [code] = (await once(sshfs, "exit")) as [number | null];
  session.end();
  await Promise.race([over, sleep(END_MS_MAX)]);
  return code ?? 1;
}
