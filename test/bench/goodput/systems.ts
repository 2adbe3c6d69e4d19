import { join } from "node:path";
import { TestMesh } from "../../harness/test-mesh.ts";
import type { Hosts } from "../../hosts/hosts.ts";
import { FRAMEWORKS_PREFIX, repositoryRoot } from "../../machine.ts";
import { startSlurmDaemons } from "../../slurm/slurm-daemons.ts";
import { nextMessage, startTied, type TiedProcess } from "../raft/tied-process.ts";
import { NOTICE_SECONDS } from "./schedule.ts";

/** The hosts up to this number run no jobs. */
export const HEADS = 3;
const ENVIRONMENT = {
  PATH: `${FRAMEWORKS_PREFIX}/bin:/usr/bin:/bin`,
  GLOO_SOCKET_IFNAME: "eth0",
  OMP_NUM_THREADS: "1",
};

/**
 * A spot node of the mesh is given up after about 40 s. Slurm delays a requeued job by `cred_expire`, 120 s by default (slurm.conf(5), AuthInfo).
 */
const SHORT_TIMEOUTS = { settings: ["SlurmdTimeout=40"], credentialLifetime: 5 };

interface Site {
  readonly hosts: Hosts;
  /** The numbers of the hosts that run jobs. */
  readonly workers: readonly number[];
  readonly folder: string;
  /** The arguments of torchrun after its options. */
  readonly script: string;
  readonly cleanUp: AsyncDisposableStack;
}

/** Starts a batch system, and submits the training. Returns how a host gets an eviction notice. */
type StartSystem = (site: Site) => Promise<(host: number) => unknown>;

export const SYSTEMS = {
  gpumesh: startMesh,
  slurm: (site) => startSlurm(site, {}),
  "tuned slurm": (site) => startSlurm(site, SHORT_TIMEOUTS),
} satisfies Record<string, StartSystem>;

function onHost(hosts: Hosts, number: number): readonly string[] {
  return [
    ...hosts.inNetwork(number),
    "unshare",
    "--uts",
    "sh",
    "-c",
    `hostname host-${number} && exec "$@"`,
    "sh",
  ];
}

/** The workers are spot nodes, each with a metadata server on its own loopback. */
async function startMesh({ hosts, workers, script, cleanUp }: Site): ReturnType<StartSystem> {
  const clouds = new Map<string, { readonly server: TiedProcess; readonly metadataUrl: unknown }>();
  for (const number of workers) {
    const program = join(repositoryRoot, "test/journeys/metadata-server.ts");
    const server = startTied([...hosts.inNetwork(number), process.execPath, program], {
      logFile: "/dev/null",
      ipc: true,
    });
    cleanUp.defer(() => server.stop());
    clouds.set(`n${number}`, { server, metadataUrl: await nextMessage(server, "a metadata server") });
  }
  const mesh = await TestMesh.start({
    daemons: HEADS + workers.length,
    slots: 1,
    spot: (number) => number > HEADS,
    pool: (number) => (number > HEADS ? "default" : "heads"),
    program: () => join(repositoryRoot, "daemon/main.js"),
    host: (number) => hosts.address(number),
    wrap: (number) => onHost(hosts, number),
    clientAddress: (daemon) => hosts.endpoint(Number(daemon.name.slice(1)), 7480, daemon.folder),
    beforeStart: (daemon) => {
      const cloud = clouds.get(daemon.name);
      if (cloud !== undefined) daemon.configure({ cloud: "aws", metadataUrl: cloud.metadataUrl });
    },
  });
  cleanUp.defer(() => mesh.stop());
  await mesh.submit({
    nodeCount: 2,
    command: `torchrun ${script}`,
    checkpoint: "out",
    environmentVariables: ENVIRONMENT,
  });
  return (host) => clouds.get(`n${host}`)?.server.child.send(Date.now() + NOTICE_SECONDS * 1_000);
}

/** All hosts share the folder, and its traffic is free. A notice drains the node and requeues the job, as a site's hook would. */
async function startSlurm(
  { hosts, workers, folder, script, cleanUp }: Site,
  timeouts: Partial<typeof SHORT_TIMEOUTS>,
): ReturnType<StartSystem> {
  const numberOf = (host: string): number => Number(host.slice("host-".length));
  const slurm = await startSlurmDaemons({
    folder: join(folder, "slurm"),
    controllerHost: "host-1",
    nodes: workers.map((number) => `host-${number}`),
    resources: "CPUs=1",
    settings: [],
    ...timeouts,
    wrap: (host) => onHost(hosts, numberOf(host)),
    address: (host) => hosts.address(numberOf(host)),
  });
  cleanUp.defer(slurm.stop);
  const variables = Object.entries(ENVIRONMENT).map(([name, value]) => `${name}=${value}`);
  const first = hosts.address(0).replace(/0$/, "$(hostname | cut -d - -f 2)");
  const torchrun = `torchrun --nnodes 2 --node-rank \\$SLURM_NODEID --master-addr ${first} ${script}`;
  await slurm.run(
    "sbatch",
    "--requeue",
    "-N2",
    "-D",
    folder,
    "--wrap",
    `srun env ${variables.join(" ")} sh -c "exec ${torchrun}"`,
  );
  return async (host) => {
    await slurm.run("scontrol", "update", `NodeName=host-${host}`, "State=DRAIN", "Reason=eviction");
    await slurm.run("scontrol", "requeue", "1");
  };
}
