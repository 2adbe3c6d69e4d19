import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { sendSignal } from "../../../daemon/executor/processes/processes.ts";
import { findSftpServer } from "../../../daemon/volumes/kinds.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import type { Hosts } from "../../hosts/hosts.ts";
import { startTied } from "../raft/tied-process.ts";

const PORT = 2022;
const START_MS_MAX = 20_000;

export interface SharedFolder {
  readonly path: string;
  /** Words to put before a command, so that it and its descendants have the folder at `path`. */
  readonly mount: readonly string[];
}

/** Why this machine cannot run the file server; undefined when it can. */
export function whyNoFileServer(): string | undefined {
  const isMissing = (program: string): boolean => spawnSync(program, ["-V"]).status !== 0;
  const isComplete = !["sshfs", "socat"].some(isMissing) && Boolean(findSftpServer());
  return isComplete ? undefined : "no file server for Slurm (install sshfs socat openssh-sftp-server)";
}

/** Serves a new folder from that host to sshfs. The connections are not encrypted, so only the links limit the rate. */
export async function startFileServer(
  hosts: Hosts,
  number: number,
  folder: string,
  cleanUp: AsyncDisposableStack,
): Promise<SharedFolder> {
  const served = join(folder, "served");
  const path = join(folder, "shared");
  for (const each of [served, path]) mkdirSync(each);
  const logFile = join(folder, "file-server.log");
  const socat = ["socat", "-d", "-d", `TCP-LISTEN:${PORT},fork,nodelay`, `EXEC:${findSftpServer()},nofork`];
  const server = startTied([...hosts.inNetwork(number), ...socat], { logFile, ipc: false });
  cleanUp.defer(async () => {
    await server.stop();
    // The connection of a dead host never closes.
    for (const pid of hosts.processes(number)) sendSignal(pid, "SIGKILL");
  });
  const readLog = (): string => readFileSync(logFile, "utf8");
  await untilOrThrow(
    () => readLog().includes("listening on"),
    START_MS_MAX,
    () => `the file server to listen\n${readLog()}`,
  );
  const sshfs = `sshfs -o directport=${PORT},auto_cache ${hosts.address(number)}:${served} ${path}`;
  return { path, mount: ["unshare", "--mount", "sh", "-c", `${sshfs} && exec "$@"`, "sh"] };
}
