import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { cgroupMembers } from "../../daemon/executor/processes/cgroup.ts";
import { commandOf } from "../harness/test-daemon.ts";
import { readProc, type Host } from "./host.ts";
import type { Site } from "./site.ts";

const JOB_PROCESS =
  /rank\.sh|shim\.sh|gpumesh-rsh|mpirun|orted|(^|\/)sshfs |sftp-server|containerd-shim|worker-main\.js (checkpoint|unpack)/;

/** All that remains of jobs and faults, once the jobs are removed and the pool is deleted. */
export async function findLeftovers({ owner, hosts, cloud }: Site): Promise<readonly string[]> {
  const nodes = await owner.nodes();
  const containers = await Promise.all(hosts.map(findContainers));
  return [
    ...containers.flat(),
    ...cloud.rented.keys().map((name) => `the cloud still has ${name}`),
    ...hosts.flatMap((host) => {
      const node = nodes.find(({ name }) => name === host.name);
      const held = node?.gpus.filter(({ jobIds, withheld }) => jobIds.length > 0 || withheld !== "") ?? [];
      return [
        ...(node?.state === "idle" ? [] : [`state ${node?.state}: ${node?.reason}`]),
        ...held.map(({ uuid }) => `${uuid} is not free`),
        ...inspect(host),
      ].map((text) => `${host.name}: ${text}`);
    }),
  ];
}

function inspect(host: Host): readonly string[] {
  const daemon = host.findDaemon();
  if (daemon === undefined) return ["no daemon runs"];
  const commands = cgroupMembers(host.machine.cgroup).map((pid) => commandOf(pid).replaceAll("\0", " "));
  const mounts =
    readProc(daemon, "mounts").match(/(?<= )\/(var\/lib\/gpumesh\/|scratch\/|run\/gm-)\S+/g) ?? [];
  const groups = list(host.machine.cgroup).filter((name) => name.startsWith("gpumesh"));
  const parts = groups
    .flatMap((name) => list(join(host.machine.cgroup, name)))
    .filter((name) => name.startsWith("part-"));
  return [
    ...commands.filter((command) => JOB_PROCESS.test(command)).map((command) => `process ${command}`),
    ...mounts.map((path) => `mount ${path}`),
    ...parts.map((name) => `cgroup ${name}`),
    ...list(join(host.scratch, "jobs")).map((name) => `folder jobs/${name}`),
  ];
}

/**
 * Docker 20.10 does not sync its record of a container's layer. After a power cut it forgets such a container, but keeps
 * its folder, which no client can see or remove.
 */
async function findContainers({ name, machine }: Host): Promise<readonly string[]> {
  const ids = list(machine.path("/var/lib/docker/containers"));
  if (ids.length === 0) return [];
  const log = await machine.does("sudo journalctl --boot --unit docker --output cat");
  const known = ids.filter((id) => !log.includes(`"failed to load container mount" container=${id}`));
  return known.map((id) => `${name}: container ${id}`);
}

function list(folder: string): readonly string[] {
  return existsSync(folder) ? readdirSync(folder) : [];
}
