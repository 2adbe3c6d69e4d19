import { lstatSync, mkdirSync, readFileSync, readlinkSync, statSync } from "node:fs";

export interface AgentAddress {
  readonly socketPath: string;
  /** Everything that a command takes from its process and that a front cannot send. Both sides must have the same. */
  readonly identity: string;
}

/** `gpumesh` with this argument is the agent. */
export const AGENT_ARGUMENT = "--serve-agent";

/** Node, its libraries and libc read these by themselves. */
const PROCESS_VARIABLES = /^(?:HOME$|TMPDIR$|TE?MP$|TZ$|LANG$|LOCALDOMAIN$|(?:LC|LD|RES|NODE|GRPC|OPENSSL)_)/;
/** unix(7) allows 107 bytes, and a starting agent appends its pid. */
const SOCKET_PATH_BYTES_MAX = 99;

/** The address of the agent for this process; null if there is no private folder for it, or no /proc. */
export function findAddress(): AgentAddress | null {
  const parent = process.env["XDG_RUNTIME_DIR"] || process.env["TMPDIR"] || "/tmp";
  const user = process.geteuid?.();
  const folder = `${parent}/gpumesh-agent-${user}`;
  try {
    const identity = readIdentity();
    const socketPath = `${folder}/${hash(identity)}`;
    if (!parent.startsWith("/") || Buffer.byteLength(socketPath) > SOCKET_PATH_BYTES_MAX) return null;
    // The front sends its environment, so no other user may be able to replace the socket or its folder.
    const above = statSync(parent);
    const othersMayRename = (above.mode & 0o022) !== 0 && (above.mode & 0o1000) === 0;
    if (othersMayRename || (above.uid !== user && above.uid !== 0)) return null;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const own = lstatSync(folder);
    return own.isDirectory() && own.uid === user && (own.mode & 0o077) === 0
      ? { socketPath, identity }
      : null;
  } catch {
    return null;
  }
}

/** Differs once the file is changed, replaced or removed. */
export function fileVersion(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return `${stats?.ino} ${stats?.ctimeMs}`;
}

function readIdentity(): string {
  const root = statSync("/");
  return JSON.stringify([
    [process.execPath, process.execArgv, import.meta.filename, fileVersion(import.meta.filename)],
    readFileSync("/proc/self/status", "utf8").match(
      /^(?:Umask|Uid|Gid|Groups|CapEff|NoNewPrivs|Seccomp):.*/gm,
    ),
    ["mnt", "net", "pid", "user"].map((kind) => readlinkSync(`/proc/self/ns/${kind}`)),
    [root.dev, root.ino],
    // The end of a login session or service kills its cgroup, which must not break the commands of another one.
    readFileSync("/proc/self/cgroup", "utf8"),
    Object.keys(process.env)
      .filter((name) => PROCESS_VARIABLES.test(name))
      .toSorted()
      .map((name) => [name, process.env[name]]),
  ]);
}

/** FNV-1a, because node:crypto is slow to load. The agent's greeting reveals a collision. */
function hash(text: string): string {
  let sum = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) sum = Math.imul(sum ^ text.charCodeAt(at), 0x01000193);
  return (sum >>> 0).toString(16);
}
