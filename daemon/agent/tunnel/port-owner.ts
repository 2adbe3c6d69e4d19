import { readdir, readFile, readlink } from "node:fs/promises";
import type { Socket } from "node:net";
import { isForbidden, isGone } from "../../executor/processes/processes.ts";

/** TCP_LISTEN of include/net/tcp_states.h. */
const LISTENING = "0A";

interface TcpSocket {
  readonly port: number;
  readonly remotePort: number;
  readonly state: string;
  readonly uid: number;
  /** The target of a link in /proc/PID/fd. */
  readonly link: string;
}

/** The link of a socket that no process has open any more. */
const CLOSED = "socket:[0]";
/** The kernel's table is read in pieces, so a look can miss a row while other sockets come and go. */
const LOOKS_MAX = 3;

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
  const listeners = (await listSockets()).filter((one) => one.state === LISTENING && one.port === port);
  if (listeners.length === 0) return "nobody";
  const files = await Promise.all(job.pids.map(listOpenFiles));
  const links = new Set(files.flat());
  // Root in a container lacks CAP_SYS_PTRACE, and may not see the files of other accounts. Then the account decides.
  const isOwn = ({ link, uid }: TcpSocket): boolean =>
    links.has(link) || (files.includes(null) && uid === (job.uid ?? process.getuid?.()));
  return listeners.every(isOwn) ? "job" : "others";
}

/**
 * Whether the other end of a connection within this machine belongs to the job's account, or to one of its processes.
 *
 * @param job.uid as above
 */
export async function isCallerOfJob(
  { localPort, remotePort }: Pick<Socket, "localPort" | "remotePort">,
  job: { readonly pids: () => readonly number[]; readonly uid: number | null },
): Promise<boolean> {
  for (let look = 0; look < LOOKS_MAX; look++) {
    const ends = (await listSockets()).filter(
      (one) => one.port === remotePort && one.remotePort === localPort && one.link !== CLOSED,
    );
    if (ends.length === 0) continue;
    if (ends.every(({ uid }) => uid === (job.uid ?? process.getuid?.()))) return true;
    const links = new Set((await Promise.all(job.pids().map(listOpenFiles))).flat());
    return ends.every(({ link }) => links.has(link));
  }
  return false;
}

/** The columns are those of the kernel's Documentation/networking/proc_net_tcp.rst. */
async function listSockets(): Promise<readonly TcpSocket[]> {
  const tables = await Promise.all(
    ["tcp", "tcp6"].map((name) => readFile(`/proc/net/${name}`, "latin1").catch(emptyIfGone)),
  );
  return tables
    .flatMap((table) => table.split("\n").slice(1, -1))
    .map((line) => {
      const [, local = "", remote = "", state = "", , , , uid, , inode] = line.trim().split(/\s+/);
      return {
        port: parsePort(local),
        remotePort: parsePort(remote),
        state,
        uid: Number(uid),
        link: `socket:[${inode}]`,
      };
    });
}

function parsePort(address: string): number {
  return Number.parseInt(address.slice(-4), 16);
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
