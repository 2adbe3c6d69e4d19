import { quote } from "../../scheduler/model/text/shell-word.ts";
import { jobTasks, jobVariables } from "../model/allocation.ts";
import { defaultOutput } from "../model/file-pattern.ts";
import { Options } from "../model/options.ts";
import { unpackScript } from "../model/submitted.ts";
import type { Call } from "./call.ts";
import { scriptContainerCode } from "./container.ts";
import { hostNameCode } from "./host-name.ts";
import { assign, fileWord, hostFilesCode, printCode, readFunctions, SIGNALS, STREAMS } from "./shell-code.ts";

const BATCH = readFunctions(new URL("./batch.sh", import.meta.url));
const SCRIPT = '"$gm_dir/slurm_script"';

/**
 * With Slurm's variables, mpirun would take its hosts from them and start its daemons by srun (Open MPI's ras/slurm and
 * plm/slurm, Hydra's rmk). It gets the job's host file instead, and a remote shell that takes the script's variables along.
 */
const MPI_SETTINGS = [
  ...["OMPI_MCA_plm", "OMPI_MCA_ras", "PRTE_MCA_plm", "PRTE_MCA_ras"].map((name) => `${name}=^slurm`),
  "HYDRA_RMK=user",
  ...[
    "OMPI_MCA_plm_rsh_agent",
    "PRTE_MCA_plm_ssh_agent",
    "HYDRA_LAUNCHER_EXEC",
    "I_MPI_HYDRA_BOOTSTRAP_EXEC",
  ].map((name) => `${name}="$GPUMESH_BIN/slurm/rsh"`),
];

/** The answer to `batch OPTIONS -- PATH ARGUMENTS`, the command of a job that sbatch has made. */
export function batchCode(call: Call): string {
  const { words, environment, secrets, allocation } = call;
  const options = new Options("sbatch");
  const [, ...scriptArguments] = options.read(words);
  const script = unpackScript(secrets);
  const [, interpreter = "/bin/sh", rest = ""] = /^#![ \t]*(\S+)(.*)/.exec(script.text) ?? [];
  const shell = [interpreter, rest.trim()].filter((word) => word !== "");
  const file = (pattern: string): string =>
    fileWord(pattern, { ...allocation, name: options.text("job-name") ?? "", step: "batch" });
  const output = options.text("output") ?? defaultOutput(allocation);
  const tasks = jobTasks(allocation, options);
  const addresses = allocation.nodes.map(({ address }) => address);
  // submitit refuses to set the first two if they exist (helpers.py, TorchDistributedEnvironment.export). mpirun mixes
  // the pieces of unbuffered lines.
  const unwanted = [
    "MASTER_ADDR",
    "MASTER_PORT",
    ...(/\bmpi(?:run|exec)\b/.test(script.text) ? ["PYTHONUNBUFFERED"] : []),
  ];
  return [
    SIGNALS,
    STREAMS,
    BATCH,
    `unset gm_answer ${[...script.names, ...unwanted.filter((name) => !(name in secrets))].join(" ")}`,
    `export ${assign(jobVariables(allocation, options))} ${MPI_SETTINGS.join(" ")}`,
    hostFilesCode(
      allocation.nodes.map((node, nth) => [node, tasks[nth] ?? 1]),
      '"$GPUMESH_HOSTFILE"',
      '"$GPUMESH_HOSTFILE.mpich"',
    ),
    `${printCode(script.text, SCRIPT)} && chmod +x ${SCRIPT} && cd -- ${quote(options.text("chdir") ?? ".")} || exit 1`,
    ...(/(?:^|\s)(?:-\w{0,9}l|--login)/.test(rest) ? [keepPathCode(environment["BASH_ENV"])] : []),
    assign({
      gm_rank: 0,
      gm_node_id: 0,
      gm_address: addresses[0],
      gm_mode: options.text("open-mode"),
      gm_time_signal: options.text("signal"),
    }),
    `gm_in=${file(options.text("input") ?? "/dev/null")} gm_out=${file(output)} gm_err=${file(options.text("error") ?? output)}`,
    `gm_enter_container() {\n${scriptContainerCode(call)}\n}`,
    `gm_check_host_name() {\n${hostNameCode(script.text, addresses)}\n}`,
    `gm_batch ${[...shell.map(quote), SCRIPT, ...scriptArguments.map(quote)].join(" ")}`,
  ].join("\n");
}

/** In a login shell, Debian's /etc/profile replaces PATH, and srun would be gone. bash reads BASH_ENV after it. */
function keepPathCode(own: string | undefined): string {
  const then = own ? `BASH_ENV=${quote(own)}; [ ! -r "$BASH_ENV" ] || . "$BASH_ENV"` : "unset BASH_ENV";
  return `export BASH_ENV="$gm_dir/profile"; ${printCode(`PATH=$GPUMESH_BIN/slurm/bin:$PATH; ${then}\n`, '"$BASH_ENV"')}`;
}
