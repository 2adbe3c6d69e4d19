import { restoreHubVariables } from "../../model/data/hub-variables.ts";
import { LIST_ENTRIES_MAX, TEXT_LENGTH_MAX } from "../../jobfile/limits.ts";
import { secretOfVariable } from "../../model/job/batch-variables.ts";
import { VARIABLES_LENGTH_MAX } from "../../model/text/environment-limits.ts";
import type { Environment } from "./batch-script.ts";
import { CONTAINER_VARIABLE, type PlannedScript } from "./container/job-container.ts";
import { OF_NODE, parseExport, pick, SHELL_NAME, type Variables } from "./exports.ts";
import { SlurmError } from "./getopt.ts";

/** These describe the submitter's machine or another job. They travel only if `--export` names them. */
const OF_SUBMITTER =
  /^(?:SLURMD?_(?!MPI_TYPE|KILL_BAD_EXIT|LABELIO|UNBUFFEREDIO|OVERLAP|WAIT)|SBATCH_SCRIPT_|(?:TMPDIR|USER|LOGNAME|HOSTNAME|XDG_RUNTIME_DIR|CUDA_DEVICE_ORDER|(?:NCCL|GLOO)_SOCKET_IFNAME|NCCL_IB_HCA|UCX_NET_DEVICES)$)/;
/** These would hide the programs, libraries, locales and certificates of a container's image. */
const OF_FILE_SYSTEM = new RegExp(
  `^(?:${String.raw`(?:C|MAN|PYTHON|CLASS|MODULE)?PATH \w*(?:LIBRARY|INCLUDE)_PATH (?:CUDA|PKG_CONFIG|CMAKE_PREFIX)_PATH
    (?:CUDA_|JAVA_|MPI_|NCCL_|PYTHON)?HOME LD_PRELOAD CONDA_\w+ VIRTUAL_ENV BASH_ENV SHELL CC CXX OPAL_PREFIX
    (?:CUDA|NCCL)_VERSION LANG LANGUAGE LC_\w+ SSL_CERT_\w+ \w+_CA_BUNDLE`.replaceAll(/\s+/g, "|")})$`,
);

/** Two UTF-16 units at most for each character, so a piece fits into one secret. */
const SCRIPT_PIECE = new RegExp(`[^]{1,${TEXT_LENGTH_MAX / 2}}`, "gu");

/** The script and the submitter's variables, as the job's secrets: both may hold tokens. Throws a SlurmError. */
export function packSubmitted({ text, options, container }: PlannedScript, caller: Environment): Variables {
  const asked = options.text("export") ?? "ALL";
  const { all, named } = parseExport(asked, caller);
  const isOfImage = (name: string): boolean =>
    container !== undefined && OF_FILE_SYSTEM.test(name) && !container.variables.includes(name);
  const implied = pick(
    restoreHubVariables(caller),
    (name) => (all || name === "HOME") && !OF_SUBMITTER.test(name) && !isOfImage(name),
  );
  const variables = Object.entries(
    pick({ ...implied, ...named }, (name) => SHELL_NAME.test(name) && !OF_NODE.test(name)),
  );
  const pieces = (text.match(SCRIPT_PIECE) ?? []).map(
    (piece, nth) => [`SBATCH_SCRIPT_${nth}`, piece] as const,
  );
  const refuse = (why: string): SlurmError =>
    new SlurmError(
      `${why}: unset the variables that the job does not need, or list the needed variables in --export`,
    );
  for (const [name, value] of variables)
    if (value.length > TEXT_LENGTH_MAX)
      throw refuse(`your variable ${name} has more than ${TEXT_LENGTH_MAX} characters`);
  if (variables.length > VARIABLES_MAX || variables.flat().join("").length > VARIABLES_LENGTH_MAX)
    throw refuse(
      `your environment has more than ${VARIABLES_MAX} variables or ${VARIABLES_LENGTH_MAX} characters`,
    );
  return {
    ...Object.fromEntries(variables.map(([name, value]) => [secretOfVariable(name), value])),
    ...Object.fromEntries(pieces),
    ...(container && { [CONTAINER_VARIABLE]: JSON.stringify(container) }),
    ...(!all && { SLURM_EXPORT_ENV: asked }),
  };
}

/** Leaves some of a job's secrets for the script. */
export const VARIABLES_MAX = LIST_ENTRIES_MAX - 100;

/** The script among a job's secrets, and the names of the variables that hold it. */
export function unpackScript(secrets: Environment): {
  readonly text: string;
  readonly names: readonly string[];
} {
  const names: string[] = [];
  while (`SBATCH_SCRIPT_${names.length}` in secrets) names.push(`SBATCH_SCRIPT_${names.length}`);
  return { text: names.map((name) => secrets[name]).join(""), names };
}
