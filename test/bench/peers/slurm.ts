import { execFile, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { findTaggedProcesses } from "../../../daemon/executor/processes/tagged-processes.ts";
import { sendSignal } from "../../../daemon/executor/processes/processes.ts";
import { untilOrThrow } from "../../harness/test-daemon.ts";
import { startTied, type TiedProcess } from "../raft/tied-process.ts";
import type { Contender } from "./contender.ts";

const NODES = ["n1", "n2", "n3"];

export function slurmMissing(): string | null {
  return spawnSync("slurmctld", ["-V"]).status === 0
    ? null
    : "there is no slurmctld; on Debian: apt-get install slurmctld slurmd slurm-client munge";
}

/** Debian's Slurm 22.05. Its scheduler runs at once after a submit and every second, not every three. */
export async function startSlurm(folder: string): Promise<Contender> {
  for (const each of ["state", ...NODES]) mkdirSync(join(folder, each), { recursive: true });
  const environment = { SLURM_CONF: join(folder, "slurm.conf") };
  writeFileSync(environment.SLURM_CONF, configuration(folder));
  writeFileSync(join(folder, "key"), randomBytes(64), { mode: 0o600 });
  const start = (name: string, ...words: readonly string[]): TiedProcess =>
    startTied(["env", `SLURM_CONF=${environment.SLURM_CONF}`, ...words], {
      logFile: join(folder, `${name}.log`),
      ipc: false,
    });
  const lines = async (command: string, ...words: readonly string[]): Promise<readonly string[]> => {
    const options = { env: { ...process.env, ...environment }, maxBuffer: 2 ** 26 };
    return (await promisify(execFile)(command, words, options)).stdout.split("\n").slice(0, -1);
  };
  const files = ["socket", "key-file=key", "pid-file", "seed-file"].map((option) => {
    const [name, file = name] = option.split("=");
    return `--${name}=${folder}/${file}`;
  });
  const munge = start("munge", "munged", "--foreground", "--force", ...files);
  await untilOrThrow(
    () => existsSync(join(folder, "socket")),
    10_000,
    () => "munged to serve",
  );
  let controller = start("controller", "slurmctld", "-D");
  const agents = NODES.map((node) => start(node, "slurmd", "-D", "-N", node));
  const idle = async (): Promise<boolean> =>
    (await lines("sinfo", "-hN", "-t", "idle", "-r").catch(() => [])).length === NODES.length;
  await untilOrThrow(idle, 60_000, () => `Slurm's nodes to be idle; see ${folder}`);
  const sbatch = "sbatch --parsable -o /dev/null";
  return {
    name: "slurm",
    environment,
    submit: (line, members) =>
      `${sbatch} ${members === undefined ? "" : `--array 0-${members - 1}`} --wrap '${line}'`,
    hold: `${sbatch} -N3 --exclusive --wrap 'exec sleep 86400'`,
    run: "srun true",
    list: "squeue",
    cancel: (job) => `scancel ${job}`,
    cancelAll: "scancel --state PENDING; scancel --user root",
    unfinished: async () => (await lines("squeue", "-hr")).length,
    controller: () => Promise.resolve(controller.child.pid ?? 0),
    async crash() {
      controller.child.kill("SIGKILL");
      await once(controller.child, "exit");
      controller = start("controller", "slurmctld", "-D");
    },
    async stop() {
      await Promise.all([controller, ...agents, munge].map((each) => each.stop()));
      // Steps leave their parents, and those of jobs that a killed controller has forgotten run on.
      for (const pid of await findTaggedProcesses(`SLURM_CONF=${environment.SLURM_CONF}`))
        sendSignal(pid, "SIGKILL");
    },
  };
}

function configuration(folder: string): string {
  const machines = NODES.map(
    (node, nth) => `NodeName=${node} NodeHostname=localhost NodeAddr=127.0.0.1 Port=${17_001 + nth} CPUs=2`,
  );
  return `ClusterName=bench
SlurmctldHost=${hostname()}(127.0.0.1)
AuthInfo=socket=${folder}/socket
StateSaveLocation=${folder}/state
SlurmdSpoolDir=${folder}/%n
SlurmctldPidFile=${folder}/controller.pid
SlurmdPidFile=${folder}/%n.pid
ProctrackType=proctrack/linuxproc
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1
MaxJobCount=100000
${machines.join("\n")}
PartitionName=main Nodes=ALL Default=YES State=UP
`;
}
