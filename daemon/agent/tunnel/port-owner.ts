import { readdir, readFile, readlink } from "node:fs/promises";
import { isForbidden, isGone } from "../../executor/processes/processes.ts";

/** TCP_LISTEN of include/net/tcp_states.h. */
const LISTENING = "0A";

interface Listener {
  readonly uid: number;
  /** The target of a link in /proc/PID/fd. */
  readonly link: string;
}

/**
 * Finds out who listens on a TCP port of this machine. The port is the job's only if all its listeners are: a job could
 * otherwise take the port of a service on a second address.
 *
 * @param job.uid its account; null for the daemon's
 */
export async function findPortOwner(
  port: number,
  job: { readonly pids: readonly number[]; readonly uid: number | null },
): Promise<"job" | "others" | "nobody"> {
  const listeners = await findListeners(port);
  if (listeners.length === 0) return "nobody";
  const files = await Promise.all(job.pids.map(listOpenFiles));
  const links = new Set(files.flat());
  // Root in a container lacks CAP_SYS_PTRACE, and may not see the files of other accounts. Then the account decides.
  const isOwn = ({ link, uid }: Listener): boolean =>
    links.has(link) || (files.includes(null) && uid === (job.uid ?? process.getuid?.()));
  return listeners.every(isOwn) ? "job" : "others";
}

/** The columns are those of the kernel's Documentation/networking/proc_net_tcp.rst. */
async function findListeners(port: number): Promise<readonly Listener[]> {
  const tables = await Promise.all(
    ["tcp", "tcp6"].map((name) => readFile(`/proc/net/${name}`, "latin1").catch(emptyIfGone)),
  );
  return tables
    .flatMap((table) => table.split("\n"))
    .flatMap((line) => {
      const columns = line.trim().split(/\s+/);
      const [address = "", state, uid, inode] = [columns[1], columns[3], columns[7], columns[9]];
      if (state !== LISTENING || Number.parseInt(address.slice(-4), 16) !== port) return [];
      return { uid: Number(uid), link: `socket:[${inode}]` };
    });
}

/** Null if this daemon may not look into the process. */
async function listOpenFiles(pid: number): Promise<readonly string[] | null> {
  try {
    const names = await readdir(`/proc/${pid}/fd`);
    return await Promise.all(names.map((name) => readlink(`/proc/${pid}/fd/${name}`).catch(emptyIfGone)));
  } catch (error) {
    if (isGone(error)) return [];
    if (isForbidden(error)) return null;
    throw error;
  }
}

function emptyIfGone(error: unknown): string {
  if (isGone(error)) return "";
  throw error;
}
