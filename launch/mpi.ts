import type { NetworkInterface } from "../model/node/inventory.ts";
import type { JobSpec, Part } from "../model/job/job.ts";
import { isUnderMpirun, ranksOfPart } from "../model/job/ranks.ts";
import { hostOf, partAt } from "./gang.ts";
import type { LaunchFile, LaunchInput } from "./launch-input.ts";
import { layoutOf, RANK_MARK_NAME } from "./layout.ts";
import { quoteWord } from "./shell.ts";

/**
 * MPI over the mesh: `mpirun` runs only on the head, and starts its daemons on the other nodes by `gpumesh-rsh`.
 * There they get that node's own environment from its gpumesh daemon. So `-x` forwards nothing, because GPUs,
 * interfaces and folders differ between nodes.
 *
 * Open MPI 4 reads only OMPI_MCA_*. The mpirun of Open MPI 5 is PRRTE's, which reads PRTE_MCA_*, while its ranks read
 * OMPI_MCA_*. MPICH reads HYDRA_*, and Intel MPI I_MPI_*. Each ignores the variables of the others.
 */

/**
 * The names by which mpirun knows the parts' nodes. The head has its own hostname, because mpirun starts local ranks
 * itself only for that name. The other nodes have their node names, or an alias if mpirun would read the node's name
 * as its own.
 */
export function hostNames(parts: readonly Part[]): readonly string[] {
  const own = (parts[0]?.hostname ?? "").toLowerCase();
  const ownNames: ReadonlySet<string> = new Set([own, own.split(".")[0] ?? own, "localhost"]);
  return parts.map((part, index) => {
    if (index === 0) return part.hostname;
    return ownNames.has(part.node.toLowerCase()) ? aliasOf(part) : part.node;
  });
}

/**
 * This name never resolves (RFC 6761), so mpirun cannot take it for its own machine. It differs before the first dot,
 * because PRRTE also uses that part alone as a name of the node (src/util/hostfile/hostfile.c, hostfile_parse_line).
 */
function aliasOf({ node }: Part): string {
  return `gpumesh-${node}.invalid`;
}

/**
 * The part that a host means to mpirun, or to the user's own mpirun. The host may be a name of `hostNames`, a node's
 * name, or an address or hostname that only one part has. Null if the gang has no such node.
 */
export function partOfHost(parts: readonly Part[], host: string): number | null {
  const byName = hostNames(parts).indexOf(host);
  if (byName !== -1) return byName;
  const choices = [
    (part: Part) => part.node === host,
    (part: Part) => hostOf(part) === host,
    (part: Part) => part.hostname === host,
  ];
  for (const fits of choices) {
    const found = parts.flatMap((part, index) => (fits(part) ? [index] : []));
    if (found.length > 0) return found.length === 1 ? (found[0] ?? null) : null;
  }
  return null;
}

/** The host files: one for Open MPI, and one for MPICH and Intel MPI. The first line is the head. */
export function hostFiles(input: LaunchInput): readonly LaunchFile[] {
  const layout = layoutOf(input);
  const hosts = hostNames(input.attempt.parts)
    .map((name, index) => ({ name, slots: slotsOf(input, index) }))
    .filter(({ slots }) => slots > 0);
  const file = (path: string, line: (name: string, slots: number) => string): LaunchFile => ({
    path,
    content: hosts.map(({ name, slots }) => `${line(name, slots)}\n`).join(""),
    mode: 0o644,
  });
  return [
    file(layout.hostFile, (name, slots) => `${name} slots=${slots}`),
    file(layout.mpichHostFile, (name, slots) => `${name}:${slots}`),
  ];
}

/** Every rank writes to this file before it begins. So an empty file proves that no rank has begun. */
export function rankMark(input: LaunchInput): LaunchFile {
  return { path: layoutOf(input).rankMark, content: "", mode: 0o644 };
}

/**
 * The slots of the part: one for each of its ranks. For a command that starts its own processes, one for each GPU, or
 * for each CPU slot without GPUs.
 */
function slotsOf({ spec, attempt }: LaunchInput, partIndex: number): number {
  if ("processCount" in spec.toolkit) return ranksOfPart(spec, partIndex).count;
  const { gpus, slots } = partAt(attempt, partIndex);
  return Math.max(1, gpus.length > 0 ? gpus.length : Math.ceil(slots));
}

/** Settings that the user's own variables of the same names override. */
export function mpiEnvironment(input: LaunchInput): Readonly<Record<string, string>> {
  const { rshProgram } = input.paths;
  const { parts } = input.attempt;
  const { hostFile, mpichHostFile } = layoutOf(input);
  // A flat tree whose daemons all start at once: every daemon is mpirun's own child, so mpirun notices its loss.
  const radix = String(Math.max(RADIX_DEFAULT, parts.length));
  const concurrent = String(Math.max(CONCURRENT_DEFAULT, parts.length));
  return {
    OMPI_MCA_plm_rsh_agent: rshProgram,
    OMPI_MCA_orte_default_hostfile: hostFile,
    OMPI_MCA_orte_keep_fqdn_hostnames: "1",
    OMPI_MCA_routed_radix: radix,
    OMPI_MCA_plm_rsh_num_concurrent: concurrent,
    // Without this, each node waits 2 s for ranks that are already dead. If ranks should end in order, the mesh has
    // asked them before.
    OMPI_MCA_odls_base_sigkill_timeout: "0",
    // Of all versions of Open MPI 5, only 5.0.1 to 5.0.5 translate some of the settings above by themselves (PRRTE,
    // schizo_ompi.c, translate_params).
    PRTE_MCA_plm_ssh_agent: rshProgram,
    PRTE_MCA_prte_default_hostfile: hostFile,
    PRTE_MCA_prte_keep_fqdn_hostnames: "1",
    PRTE_MCA_rml_base_radix: radix,
    PRTE_MCA_plm_ssh_num_concurrent: concurrent,
    OMPI_MCA_btl: "^openib",
    // The mechanisms for single copies need a capability that containers lack.
    OMPI_MCA_btl_vader_single_copy_mechanism: "none",
    OMPI_ALLOW_RUN_AS_ROOT: "1",
    OMPI_ALLOW_RUN_AS_ROOT_CONFIRM: "1",
    HYDRA_LAUNCHER: "ssh",
    HYDRA_LAUNCHER_EXEC: rshProgram,
    HYDRA_HOST_FILE: mpichHostFile,
    // Without this, the ranks of all nodes would have the head's environment, with its GPUs.
    HYDRA_ENV: "none",
    I_MPI_HYDRA_BOOTSTRAP: "ssh",
    I_MPI_HYDRA_BOOTSTRAP_EXEC: rshProgram,
    I_MPI_HYDRA_HOST_FILE: mpichHostFile,
    ...(isUnderMpirun(input.spec) ? { HWLOC_PLUGINS_PATH: NO_PLUGINS } : {}),
    ...interfaceSettings(input),
    ...(shareMachine(parts) ? SHARED_MACHINE_SETTINGS : {}),
  };
}

/**
 * A folder without plugins of hwloc, with which mpirun and its agents examine the hardware of their machine. The
 * plugins would load the libraries of GPUs and displays. hwloc finds the network cards without plugins; the agents
 * tell the ranks where these are.
 */
const NO_PLUGINS = "/";

/**
 * Settings for nodes that share one machine. Open MPI names its shared memory segments by host name and rank on the
 * node, so these nodes' ranks would use each other's segments. Ranks that wait by spinning would also hold the cores
 * that the others need.
 */
const SHARED_MACHINE_SETTINGS = { OMPI_MCA_btl: "^openib,vader", OMPI_MCA_mpi_yield_when_idle: "1" };

/** Whether several nodes of the gang are on one machine, as in a development mesh. */
function shareMachine(parts: readonly Part[]): boolean {
  return new Set(parts.map(({ hostname }) => hostname)).size < parts.length;
}

/** Open MPI's own defaults. */
const RADIX_DEFAULT = 64;
const CONCURRENT_DEFAULT = 128;

/**
 * mpirun gives the head's settings to every node. So they name the interfaces of all nodes, and a rank uses the one
 * that its own node has. Open MPI accepts subnets only for IPv4 (split_and_resolve in btl_tcp_component.c and
 * oob_tcp_component.c). PRRTE gets no such setting: 3.0.7 and 3.0.8 find no subnet and report that at each start, and
 * PRRTE ends at once if the job excludes interfaces.
 */
function interfaceSettings({ spec, attempt, partIndex }: LaunchInput): Readonly<Record<string, string>> {
  const own = partAt(attempt, partIndex).network;
  if (own === null) return {};
  const hydra = { HYDRA_IFACE: own.name, I_MPI_HYDRA_IFACE: own.name };
  const networks = attempt.parts.flatMap(({ network }) => network ?? []);
  if (networks.length < attempt.parts.length) return hydra;
  const all = [...new Set(networks.map(openMpiName))];
  // A rank ends if its node has no interface with one of these names.
  const isOnAll = all.length === 1 || !networks.some(needsName);
  return {
    ...hydra,
    ...(chooses(spec, "oob") ? {} : { OMPI_MCA_oob_tcp_if_include: all.join(",") }),
    ...(chooses(spec, "btl") || !isOnAll ? {} : { OMPI_MCA_btl_tcp_if_include: all.join(",") }),
    ...(chooses(spec, "btl") || !isUnderMpirun(spec) ? {} : { [OWN_INTERFACE]: openMpiName(own) }),
  };
}

/** The interface that a rank uses instead of the one that the head's mpirun has told it. */
const OWN_INTERFACE = "GPUMESH_MPI_INTERFACE";

function openMpiName(network: NetworkInterface): string {
  return needsName(network) ? network.name : network.cidr;
}

/** Google Cloud gives machines /32 addresses, and such a subnet matches all (opal/util/net.c, opal_net_prefix2netmask). */
function needsName({ cidr }: NetworkInterface): boolean {
  return cidr.includes(":") || cidr.endsWith("/32");
}

/**
 * Whether the job itself includes or excludes interfaces, as the `mpirun` lines of Batch AI's own recipes do. Open
 * MPI crashes if some are excluded and others included.
 */
function chooses({ toolkit, environment }: JobSpec, framework: "oob" | "btl"): boolean {
  const commandLine = "commandLine" in toolkit ? toolkit.commandLine : "";
  const texts = [commandLine, ...environment.map(({ name }) => name)];
  return texts.some((text) => text.includes(`${framework}_tcp_if_`));
}

/**
 * Words in front of the commands of a job that may use Open MPI, for exclusions of interfaces that only the node knows.
 * An exclusion in the image's variables is dropped. One in Open MPI's files cannot be undone, even by an empty variable
 * (mca_base_var.c, mca_base_var_check_exclusive), so the inclusion is dropped instead.
 */
export function exclusionWords(spec: JobSpec): readonly string[] {
  const mayCallMpirun = spec.toolkit.kind === "customToolkit" && spec.nodeCount > 1;
  const isNeeded = isUnderMpirun(spec) || mayCallMpirun || spec.container !== undefined;
  return isNeeded ? ["/bin/sh", "-c", EXCLUSION_SCRIPT, "sh"] : [];
}

const EXCLUSION_SCRIPT = `excludes() (
  program=$(command -v mpirun) && program=$(readlink -f "$program") || exit
  etc=\${OPAL_PREFIX:-\${program%/bin/*}}/etc
  [ "$etc" != /usr/etc ] || etc=/etc/openmpi
  grep -q "^[[:space:]]*$1_tcp_if_exclude" "$HOME/.openmpi/mca-params.conf" "$etc/openmpi-mca-params.conf"
) 2>/dev/null
if excludes oob; then unset OMPI_MCA_oob_tcp_if_include; fi
if excludes btl; then unset OMPI_MCA_btl_tcp_if_include ${OWN_INTERFACE}; fi
[ -z "$OMPI_MCA_oob_tcp_if_include" ] || unset OMPI_MCA_oob_tcp_if_exclude
[ -z "$OMPI_MCA_btl_tcp_if_include$${OWN_INTERFACE}" ] || unset OMPI_MCA_btl_tcp_if_exclude
exec "$@"`;

/**
 * The command that starts every rank, in a form that Open MPI and Hydra (MPICH, Intel MPI) both accept. Each finds
 * its own host file in the environment. mpirun gives its own folder and limits to its ranks. So each rank first sets
 * those of its own node, and then runs the user's line.
 */
export function mpirunCommand(
  processCount: number,
  line: string,
  { isOneMachine = false } = {},
): readonly string[] {
  // With one dash, Open MPI 5.0.11 takes `none` for the program. Two were run with it, 4.1, MPICH 4.0 and Intel MPI 2021.17.
  const options = ["-np", String(processCount), "--bind-to", "none", "--map-by", "slot"];
  const ranks = ["/bin/sh", "-c", rankScript(), "rank", line];
  return [
    "/bin/sh",
    "-c",
    (isOneMachine ? OFFLINE_SCRIPT : "") + headScript(processCount),
    "mpirun",
    ...options,
    ...ranks,
  ];
}

/** Moves a rank that mpirun has started beside itself to the node that the host file gives it. */
const MOVE_SCRIPT = String.raw`rank=$OMPI_COMM_WORLD_RANK
while IFS=' =' read -r host _ slots && [ "$rank" -ge "$slots" ]; do rank=$((rank - slots)); done <"$GPUMESH_HOSTFILE"
export OMPI_COMM_WORLD_LOCAL_RANK="$rank" OMPI_COMM_WORLD_LOCAL_SIZE="$slots"
[ "$rank" != "$OMPI_COMM_WORLD_RANK" ] || exec "$@"
unset OMPI_ARGV
line="$(export -p | grep -E '^export (PMIX|OMPI)_'); exec"
for word; do line="$line '$(printf %s "$word" | sed "s/'/'\\\\''/g")'"; done
exec "$GPUMESH_BIN/gpumesh-rsh" "$host" "$line"`;

/**
 * On a machine that has only loopback, the daemons of Open MPI 5.0.11 find no interface and end, whatever
 * `prte_if_include` says. So mpirun starts all ranks of a development mesh itself there.
 */
const OFFLINE_SCRIPT = `if ! grep -qv ^Iface /proc/net/route && mpirun --version | grep -q 'Open MPI) 5'; then
  options="$1 $2 $3 $4 $5 $6 --host localhost:$2"
  shift 6
  unset PRTE_MCA_prte_default_hostfile OMPI_MCA_orte_default_hostfile
  set -- $options /bin/sh -c ${quoteWord(MOVE_SCRIPT)} sh "$@"
fi
`;

/**
 * For each remote shell, Open MPI closes every possible file number, and there may be a million. mpirun itself needs
 * only a few open files for each rank and node, so it gets a lower limit. The ranks on the head get the original
 * limit back. Hydra gives the head's limit to all ranks, but another node's limit may be lower.
 */
function headScript(processCount: number): string {
  return `export GPUMESH_OPEN_FILES="$(ulimit -S -n)"
ulimit -S -n ${4_096 + 8 * processCount} 2>/dev/null
exec mpirun "$@"`;
}

/**
 * mpirun ends all ranks when one has failed or has never called MPI_Finalize, even if others still save their work.
 * So at a stop the shims suspend this shell, which they know by its name, until the savers of all nodes have ended (shim/stop.sh).
 *
 * Hydra continues when a rank ends with a code other than 0, although the others may wait for that rank for ever.
 * Only a rank that dies of a signal ends the job. PMI_RANK is set by Hydra. Hydra also gives the head's HYDRA_IFACE
 * to all ranks, as the interface for MPICH's device ch3 (src/pm/hydra, where MPIR_CVAR_NEMESIS_TCP_NETWORK_IFACE is
 * set). Its ranks write to pipes, where Python would hold its output back.
 *
 * On a full disk a rank waits until it can write its mark, so that the job does not fail for a file of the mesh.
 */
function rankScript(): string {
  return `until echo begun >>"$GPUMESH_ATTEMPT_DIR/${RANK_MARK_NAME}"; do
  [ -w "$GPUMESH_ATTEMPT_DIR/${RANK_MARK_NAME}" ] && sleep 1 || exit
done
[ "$HWLOC_PLUGINS_PATH" != ${NO_PLUGINS} ] || unset HWLOC_PLUGINS_PATH
[ -z "$GPUMESH_OPEN_FILES" ] || ulimit -S -n "$GPUMESH_OPEN_FILES" 2>/dev/null
cd "$GPUMESH_WORKING_DIRECTORY" || exit
[ -z "$${OWN_INTERFACE}" ] || export OMPI_MCA_btl_tcp_if_include="$${OWN_INTERFACE}"
[ -z "$PMI_RANK" ] || [ -z "$HYDRA_IFACE" ] || export MPIR_CVAR_NEMESIS_TCP_NETWORK_IFACE="$HYDRA_IFACE"
printf gpumesh-sh 2>/dev/null >/proc/self/comm
asked=
trap asked=1 TERM
/bin/sh -c "$1"
code=$?
[ -z "$asked" ] || [ ! -s "$GPUMESH_STOP_FILE" ] || exit 0
[ "$code" != 0 ] || exit 0
[ -z "$PMI_RANK" ] || kill -KILL $$
[ "$code" -le 128 ] || kill "-$((code - 128))" $$
exit "$code"`;
}
