import { COMPATIBILITY_PREFIXES, FRAMEWORKS_PREFIX, SYSTEM_PYTHON } from "../machine.ts";

export const IMAGE = "python";
/** In the texts below, these stand for the program with its arguments, and for the command after the training. */
export const PROGRAM = "%PROGRAM%";
export const NEXT = "%NEXT%";

/** A way to start the program. */
export interface Start {
  /** The rows of one group need the same tools, and share a test file. */
  readonly group: "shells" | "parents" | "launchers" | "containers" | "ray";
  /** The job's command line. Without one, the job is the batch script `job.sbatch`. */
  readonly line?: string;
  /** The files that the project has besides train.py. */
  readonly files?: Readonly<Record<string, string>>;
  readonly options?: readonly string[];
  /** Absent if the command runs once on each node. */
  readonly ranks?: { readonly count: number; readonly variable: string };
  /** What it takes of the machine, in plain jobs. */
  readonly cost?: number;
}

const TRAIN = `${SYSTEM_PYTHON} ${PROGRAM}`;
const ONE_RANK = { count: 1, variable: "" };
const MPI = {
  group: "launchers",
  options: ["--mpi", "--processes", "2"],
  ranks: { count: 2, variable: "OMPI_COMM_WORLD_RANK" },
  cost: 2,
} as const;
const TORCHRUN = { group: "launchers", ranks: { count: 2, variable: "RANK" }, cost: 4 } as const;
const TORCHRUN_LINE = `${FRAMEWORKS_PREFIX}/bin/torchrun --nproc-per-node $((2 / GPUMESH_NODE_COUNT)) ${PROGRAM}`;
/** Otherwise all such jobs of one node want the port 29500. */
const STANDALONE = '[ "$GPUMESH_NODE_COUNT" != 1 ] || export PET_STANDALONE=1';
const CONTAINER = { group: "containers", options: ["--image", IMAGE], cost: 2 } as const;
const RAY = {
  group: "ray",
  options: [
    "--launcher=ray",
    `--env=PATH=${COMPATIBILITY_PREFIXES.get("ray")}/bin:/usr/bin:/bin`,
    // Without these, Ray asks the clouds' metadata services what machine it is on.
    "--env=NO_GCE_CHECK=true",
    "--env=TPU_SKIP_MDS_QUERY=1",
    "--env=RAY_USAGE_STATS_ENABLED=0",
  ],
  ranks: ONE_RANK,
  cost: 8,
} as const;

const SCRIPT = { line: "bash run.sh", files: { "run.sh": script(TRAIN) } };
/** Linux cuts the name of a process to 15 characters, so this one does not end in `sh`. */
const LONG_NAME = { line: "./finetune_llama_lora.sh", files: { "finetune_llama_lora.sh": script(TRAIN) } };

const DRIVER = `import subprocess
subprocess.run("${TRAIN}".split(), check=True)
subprocess.run("${NEXT}", shell=True)
`;
const READING_DRIVER = DRIVER.replace("check=True", "check=True, stdout=subprocess.PIPE");
/** As `pixi run` does, it catches SIGTERM only to pass it on. */
const PIXI = `#!${SYSTEM_PYTHON}
import signal, subprocess, sys
child = subprocess.Popen(sys.argv[2:])
signal.signal(signal.SIGTERM, lambda *_: child.terminate())
sys.exit(child.wait())
`;
/** At SIGTERM, it hangs up, and takes a second to exit. */
const SERVER = `import os, signal, socket, sys, time

def serve(line):
    signal.signal(signal.SIGTERM, lambda *_: (line.close(), time.sleep(1), os._exit(0)))
    time.sleep(1e6)

if __name__ == "__main__":
    port = socket.create_server(f"\\0stops-{sys.argv[1]}", family=socket.AF_UNIX)
    serve(port.accept()[0])
`;
/** Trains with the server `$SERVER`, or else with a child as its engine. It takes their end for that of its work. */
const CLIENT = `import multiprocessing, os, runpy, socket, sys, threading, time
from server import serve

def watch():
    line.recv(1)
    if not is_over:
        os.system("${NEXT}")

if "SERVER" in os.environ:
    line = socket.socket(socket.AF_UNIX)
    while line.connect_ex("\\0stops-" + os.environ["SERVER"]):
        time.sleep(0.1)
else:
    line, other_end = socket.socketpair()
    multiprocessing.get_context("fork").Process(target=serve, args=(other_end,), daemon=True).start()
    other_end.close()
is_over = False
threading.Thread(target=watch, daemon=True).start()
sys.argv.pop(0)
try:
    runpy.run_path(sys.argv[0])
finally:
    is_over = True
`;
const SERVED = { "server.py": SERVER, "client.py": CLIENT };
const TRAIN_SERVED = `${SYSTEM_PYTHON} -B client.py ${PROGRAM}`;
const RAY_TASK = `import os, ray, runpy, sys
from ray.util.scheduling_strategies import NodeAffinitySchedulingStrategy

@ray.remote(max_retries=0)
def train(folder, words):
    os.chdir(folder)
    sys.argv = words
    runpy.run_path(words[0])

ray.init()
here = NodeAffinitySchedulingStrategy(ray.get_runtime_context().get_node_id(), soft=False)
ray.get(train.options(scheduling_strategy=here).remote(os.getcwd(), sys.argv[1:]))
`;

export const STARTS = {
  plain: { group: "shells", line: andNext(TRAIN) },
  tee: { group: "shells", line: andNext(`${TRAIN} | tee train.log`) },
  script: { group: "shells", ...SCRIPT },
  "long script name": { group: "shells", ...LONG_NAME },
  background: { group: "shells", line: andNext(`${TRAIN} & wait $!`) },
  source: { group: "shells", line: andNext(`source /dev/null && ${TRAIN}`) },
  "trap that exits": { group: "shells", ...withTrap("exit 0") },
  "trap that returns": { group: "shells", ...withTrap("echo stopping") },

  timeout: { group: "parents", line: andNext(`timeout 1h ${TRAIN}`) },
  make: { group: "parents", line: "make", files: { Makefile: `all:\n\t${TRAIN}\n\t${NEXT}\n` } },
  driver: { group: "parents", line: `${SYSTEM_PYTHON} driver.py`, files: { "driver.py": DRIVER } },
  "driver that reads": {
    group: "parents",
    line: `${SYSTEM_PYTHON} driver.py`,
    files: { "driver.py": READING_DRIVER },
  },
  pixi: { group: "parents", line: andNext(`./pixi run ${TRAIN}`), files: { pixi: PIXI } },
  "beside its server": {
    group: "parents",
    line: SCRIPT.line,
    files: { ...SERVED, "run.sh": script(`SERVER=$$ ${TRAIN_SERVED}`, `${SYSTEM_PYTHON} server.py $$ &`) },
  },
  "above its engine": { group: "parents", line: andNext(TRAIN_SERVED), files: SERVED },
  sbatch: { group: "parents", files: { "job.sbatch": script(TRAIN, "#SBATCH -n 2") }, ranks: ONE_RANK },
  srun: {
    group: "parents",
    files: { "job.sbatch": script(`srun ${TRAIN}`, "#SBATCH -n 2") },
    ranks: { count: 2, variable: "SLURM_PROCID" },
    cost: 2,
  },

  mpi: { ...MPI, line: andNext(TRAIN) },
  "mpi with long script name": { ...MPI, ...LONG_NAME },
  torchrun: { ...TORCHRUN, line: TORCHRUN_LINE },
  "torchrun in a script": { ...TORCHRUN, ...SCRIPT, files: { "run.sh": script(TORCHRUN_LINE, STANDALONE) } },

  container: { ...CONTAINER, line: andNext(TRAIN) },
  "container with long script name": { ...CONTAINER, ...LONG_NAME },

  "ray driver": { ...RAY, line: andNext(`python3 ${PROGRAM}`) },
  "ray task": { ...RAY, line: andNext(`python3 task.py ${PROGRAM}`), files: { "task.py": RAY_TASK } },
} as const satisfies Record<string, Start>;

function andNext(line: string): string {
  return `${line} && { ${NEXT}; }`;
}

function script(line: string, head = ""): string {
  return `#!/bin/bash\n${head}\nset -e\n${line}\n${NEXT}\n`;
}

function withTrap(action: string): Pick<Start, "line" | "files"> {
  return { line: SCRIPT.line, files: { "run.sh": script(TRAIN, `trap '${action}' TERM`) } };
}
