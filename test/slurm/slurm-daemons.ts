import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { sendSignal } from "../../daemon/executor/processes/processes.ts";
import { findTaggedProcesses } from "../../daemon/executor/processes/tagged-processes.ts";
import { startTied, type TiedProcess } from "../bench/raft/tied-process.ts";
import { untilOrThrow } from "../harness/test-daemon.ts";

/** Sets up a new network namespace. Slurm finds no addresses on a machine that has loopback alone (AI_ADDRCONFIG). */
export const SLURM_NETWORK =
  "ip link set lo up; ip link add one type veth; ip address add 10.0.0.1/24 dev one";

interface SlurmOptions {
  readonly folder: string;
  readonly controllerHost: string;
  readonly nodes: readonly string[];
  /** The end of each node's line in slurm.conf. */
  readonly resources: string;
  /** Further lines of slurm.conf. */
  readonly settings: readonly string[];
  /** In seconds. A requeued job waits so long before it starts again. */
  readonly credentialLifetime?: number;
  /** By default loopback. */
  readonly address?: (host: string) => string;
  /** Words to put before a command that runs on this host. */
  readonly wrap?: (host: string) => readonly string[];
}

interface SlurmDaemons {
  readonly environment: { readonly SLURM_CONF: string };
  /** Runs one of Slurm's commands, and returns the lines of its output. */
  readonly run: (...words: readonly string[]) => Promise<readonly string[]>;
  readonly controllerPid: () => number;
  /** Kills the controller and starts it again. */
  readonly crash: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

/**
 * Debian's Slurm 22.05, with the partition `main`. Its scheduler runs at once after a submit and every second, not every
 * three. It listens on all addresses, so the caller provides a network namespace.
 */
export async function startSlurmDaemons(options: SlurmOptions): Promise<SlurmDaemons> {
  const { folder, controllerHost, nodes, wrap } = options;
  for (const each of ["state", ...nodes]) mkdirSync(join(folder, each), { recursive: true });
  const environment = { SLURM_CONF: join(folder, "slurm.conf") };
  writeFileSync(environment.SLURM_CONF, configuration(options));
  writeFileSync(join(folder, "key"), randomBytes(64), { mode: 0o600 });
  const tag = `SLURM_CONF=${environment.SLURM_CONF}`;
  const logFile = join(folder, "daemons.log");
  const started: TiedProcess[] = [];
  const start = (host: string, ...words: readonly string[]): TiedProcess => {
    const daemon = startTied(["env", tag, ...(wrap?.(host) ?? []), ...words], { logFile, ipc: false });
    started.push(daemon);
    return daemon;
  };
  const run: SlurmDaemons["run"] = async (...words) => {
    const command = [tag, ...(wrap?.(controllerHost) ?? []), ...words];
    return (await promisify(execFile)("env", command, { maxBuffer: 2 ** 26 })).stdout
      .split("\n")
      .slice(0, -1);
  };
  const stop = async (): Promise<void> => {
    await Promise.all(started.map((each) => each.stop()));
    // Steps leave their parents, and those of jobs that a killed controller has forgotten run on.
    for (const pid of await findTaggedProcesses(tag)) sendSignal(pid, "SIGKILL");
  };
  const until = (holds: () => boolean | Promise<boolean>, what: string): Promise<void> =>
    untilOrThrow(holds, 60_000, () => `${what}\n${readFileSync(logFile, "utf8")}`).catch(
      async (error: unknown) => {
        await stop();
        throw error;
      },
    );

  const files = ["socket", "key-file=key", "pid-file", "seed-file"].map((option) => {
    const [name, file = name] = option.split("=");
    return `--${name}=${folder}/${file}`;
  });
  start(controllerHost, "munged", "--foreground", "--force", ...files);
  await until(() => existsSync(join(folder, "socket")), "munged to serve");
  let controller = start(controllerHost, "slurmctld", "-D");
  for (const node of nodes) start(node, "slurmd", "-D", "-N", node);
  await until(
    async () => (await run("sinfo", "-hN", "-t", "idle", "-r").catch(() => [])).length === nodes.length,
    "Slurm's nodes to be idle",
  );
  const crash = async (): Promise<void> => {
    controller.child.kill("SIGKILL");
    await once(controller.child, "exit");
    controller = start(controllerHost, "slurmctld", "-D");
  };
  return { environment, run, controllerPid: () => controller.pid, crash, stop };
}

function configuration(options: SlurmOptions): string {
  const {
    folder,
    controllerHost,
    nodes,
    resources,
    settings,
    credentialLifetime = 120,
    address = () => "127.0.0.1",
  } = options;
  const machines = nodes.map(
    (node, nth) => `NodeName=${node} NodeAddr=${address(node)} Port=${17_001 + nth} ${resources}`,
  );
  return `ClusterName=test
SlurmctldHost=${controllerHost}(${address(controllerHost)})
AuthInfo=socket=${folder}/socket,cred_expire=${credentialLifetime}
StateSaveLocation=${folder}/state
SlurmdSpoolDir=${folder}/%n
SlurmctldPidFile=${folder}/controller.pid
SlurmdPidFile=${folder}/%n.pid
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
${[...settings, ...machines].join("\n")}
PartitionName=main Nodes=ALL Default=YES State=UP
`;
}
