import { COMMAND_LAUNCHERS } from "../../../model/job/toolkit.ts";
import { RESUME_OPTIONS } from "./common-options.ts";
import type { JobOption } from "./declare-options.ts";
import { DOWNLOAD_OPTIONS } from "./download.ts";
import { ARRAY_HELP } from "./file-options.ts";
import { JOB_OPTIONS, NODES_OPTION, RETRIES_OPTION } from "./job-options.ts";

/** All options of `gpumesh run` for a single job or an array. */
export const RUN_OPTIONS: readonly JobOption[] = [
  ...JOB_OPTIONS,
  NODES_OPTION,
  {
    flags: "--launcher <framework>",
    help: "run the command in a cluster of this framework",
    heading: "Launching",
    sets: ["launcher", "framework"],
    choices: COMMAND_LAUNCHERS,
    conflicts: ["mpi", "everyNode"],
  },
  {
    flags: "--mpi",
    help: "start the command as the ranks of an MPI job: python3 -m mpi4py train.py",
    heading: "Launching",
    sets: [],
  },
  {
    flags: "--processes <number>",
    help: "total number of ranks (default: one on each node with --mpi, one for each GPU with Horovod)",
    heading: "Launching",
    sets: ["processCount"],
  },
  {
    flags: "--every-node",
    help: "run the command on each node, not only on the first",
    heading: "Launching",
    sets: [],
  },
  {
    flags: "--node-timeout <duration>",
    help: "stay paused for a lost node for at most this time (default: 5m; 30s on spot nodes)",
    heading: "Restarts",
    sets: ["nodeTimeout"],
  },
  RETRIES_OPTION,
  { flags: "--array <indexes>", help: ARRAY_HELP, heading: "Arrays and sweeps", sets: ["array"] },
  {
    flags: "--pty",
    help: "run in your terminal, so that breakpoint() works; on one node, without a log",
    heading: "Launching",
    sets: [],
    conflicts: ["nodes", "mpi", "launcher", "array", "param", "detach", "retries", "resumeArgs"],
  },
  ...RESUME_OPTIONS,
  ...DOWNLOAD_OPTIONS,
  {
    flags: "-d, --detach",
    help: "print the job's number, and do not wait",
    heading: "Common options",
    sets: [],
  },
];
