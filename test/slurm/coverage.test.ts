/**
 * The lists are the smallest set that holds everything in 90 % of 97 public batch scripts, without the container options of
 * pyxis, which Debian's Slurm lacks.
 */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { recordingPath, scriptPath, SCRIPTS } from "./scripts.ts";

const DIRECTIVES = `nodes time job-name ntasks-per-node cpus-per-task output partition gres exclusive error ntasks mem
  gpus-per-task gpus-per-node mem-per-gpu requeue dependency mem-per-cpu signal array chdir ntasks-per-gpu account hint qos
  constraint mail-type overcommit wait-all-nodes mail-user reservation time-min ntasks-per-core`;
const SRUN_OPTIONS = `ntasks nodes nodelist label kill-on-bad-exit wait ntasks-per-node export output error jobid
  cpus-per-task cpu-bind distribution overlap gres-flags unbuffered accel-bind auto-resume mpi=pmix`;
const COMMANDS = ["scontrol show hostnames ", "scontrol show hostname ", "scontrol requeue ", "squeue -j "];
const VARIABLES = `JOB_NODELIST JOB_ID NNODES JOB_NUM_NODES PROCID JOBID CPUS_PER_TASK TMPDIR NODEID ARRAY_TASK_ID
  GPUS_PER_NODE NTASKS_PER_NODE RESTART_COUNT NODELIST NTASKS SUBMIT_DIR GPUS_PER_TASK NODENAME`;

const scripts = SCRIPTS.map((name) => readFileSync(scriptPath(name), "utf8")).join("");
const recordings = SCRIPTS.map((name) => readFileSync(recordingPath(name), "utf8")).join("");

function missing(words: string, text: string, pattern: (word: string) => string): readonly string[] {
  return words.split(/\s+/).filter((word) => !new RegExp(pattern(word), "m").test(text));
}

it("the scripts use the common directives", () => {
  expect(missing(DIRECTIVES, scripts, (name) => `^#SBATCH --${name}([= ]|$)`)).toEqual([]);
});

it("the scripts use the common options of srun", () => {
  expect(missing(SRUN_OPTIONS, scripts, (name) => `^ *srun (.* )?--${name}[= ]`)).toEqual([]);
});

it("the scripts use the common commands", () => {
  expect(COMMANDS.filter((command) => !scripts.includes(command))).toEqual([]);
});

it("the recordings show the common variables", () => {
  expect(missing(VARIABLES, recordings, (name) => `SLURMD?_${name}=`)).toEqual([]);
});
