import { sendSignal } from "../../daemon/executor/processes/processes.ts";
import { TestMesh, type TestMeshOptions } from "../harness/test-mesh.ts";
import { Hosts } from "./hosts.ts";

const PORT = 7480;

export interface MeshOnHosts {
  readonly hosts: Hosts;
  readonly mesh: TestMesh;
  readonly stop: () => Promise<void>;
}

interface OnHostsOptions {
  /** The command line that runs another command on the host with that number. Hosts are numbered from 1. */
  readonly wrap?: (hosts: Hosts, number: number) => readonly string[];
  /** Called for each host before any daemon is set up. */
  readonly prepare?: (hosts: Hosts, number: number) => Promise<void>;
  /** See `TestMesh`, as the next one. */
  readonly image?: string | undefined;
  readonly beforeStart?: TestMeshOptions["beforeStart"];
}

/**
 * Starts a mesh with one daemon on each of `count` hosts. Each daemon offers `slots` CPU slots. Removes everything
 * again if it rejects.
 */
export async function startOnHosts(
  count: number,
  slots: number,
  { wrap = (hosts, number) => hosts.wrap(number), prepare, image, beforeStart }: OnHostsOptions = {},
): Promise<MeshOnHosts> {
  const hosts = Hosts.make(count);
  try {
    for (let number = 1; number <= count; number += 1) await prepare?.(hosts, number);
    const mesh = await TestMesh.start({
      daemons: count,
      slots,
      image,
      ...(beforeStart && { beforeStart }),
      host: (number) => hosts.address(number),
      wrap: (number) => wrap(hosts, number),
      clientAddress: (daemon) => hosts.endpoint(Number(daemon.name.slice(1)), PORT, daemon.folder),
    });
    const stop = async (): Promise<void> => {
      await mesh.stop();
      // The mesh does not find the processes of a job that runs as another user: they do not name the data folder.
      for (const pid of hosts.processes()) sendSignal(pid, "SIGKILL");
      hosts.remove();
    };
    return { hosts, mesh, stop };
  } catch (error) {
    hosts.remove();
    throw error;
  }
}

const ALONE = `home=$1
shift
case "$*" in
*" run --data "*)
  for own; do :; done
  mount --bind "$own" /mnt && mount -t tmpfs none "\${own%/*}" && mkdir "$own" && mount --move /mnt "$own" || exit
esac
mount -t tmpfs none "$home" && exec "$@"`;

/** The words that give a daemon a view of the machine without the folder `home`, and without the data folders of the others. */
export function alone(home: string): readonly string[] {
  return ["sh", "-c", ALONE, "sh", home];
}
