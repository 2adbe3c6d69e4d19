import { execFile } from "node:child_process";
import { promisify } from "node:util";

/**
 * Whether the scp that has just opened a session on this host was given a path below `~`. It sends `~/f` as `f`
 * (prepare_remote_path in OpenSSH's scp.c), so only its command line tells that from a file in the job's folder.
 */
export async function scpMeansHome(host: string): Promise<boolean> {
  const columns = ["pid=", "ppid=", "args="].flatMap((column) => ["-o", column]);
  const { stdout } = await promisify(execFile)("ps", ["-xww", ...columns], { maxBuffer: Infinity });
  const processes = stdout.split("\n").map((line) => {
    const [pid, parent, program = "", ...words] = line.trim().split(/\s+/);
    const paths = words
      .map((word) => word.replace(/^[^:]*@/, ""))
      .filter((word) => word.startsWith(`${host}:`));
    return { pid: Number(pid), parent: Number(parent), paths: /(?:^|\/)scp$/.test(program) ? paths : [] };
  });
  const ssh = processes.find(({ pid }) => pid === process.ppid);
  const copies = processes.filter(({ paths }) => paths.length > 0);
  // With ControlMaster, scp is no ancestor of this process.
  const scp = copies.find(({ pid }) => pid === ssh?.parent) ?? copies.at(-1);
  return scp?.paths.some((path) => path.startsWith(`${host}:~`)) ?? false;
}
