import { hostname } from "node:os";
import { startSlurmDaemons } from "../../slurm/slurm-daemons.ts";
import type { Contender } from "./contender.ts";

export async function startSlurm(folder: string): Promise<Contender> {
  const { environment, run, controllerPid, crash, stop } = await startSlurmDaemons({
    folder,
    controllerHost: hostname(),
    nodes: ["n1", "n2", "n3"],
    resources: "NodeHostname=localhost CPUs=2",
    settings: ["MaxJobCount=100000"],
  });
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
    unfinished: async () => (await run("squeue", "-hr")).length,
    controller: () => Promise.resolve(controllerPid()),
    crash,
    stop,
  };
}
