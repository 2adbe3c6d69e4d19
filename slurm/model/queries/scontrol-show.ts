import { ARRAY_INDEX_MAX } from "../../../model/job/job-array.ts";
import { defaultOutput, fillPattern, type FileOwner } from "../file-pattern.ts";
import { SlurmError } from "../getopt.ts";
import { expandHostlist } from "../hostlist.ts";
import { SLURM_VERSION } from "../usage.ts";
import { allows } from "./arguments.ts";
import { CLUSTER_NAME, type Cluster } from "./cluster.ts";
import { duration, lines, memory, oneLine, tres } from "./format.ts";
import { instant, within, type JobRow } from "./job-row.ts";
import { NODE_STATES, readPartitions, sum, type NodeRow, type Partition } from "./node-row.ts";
import { compressHostlist } from "./ranges.ts";
import { matchedRows, MIN_JOB_AGE_SECONDS, selectJobs, splitIds } from "./select-jobs.ts";

/** Text, or the lines of each record. */
type Shown = string | readonly (readonly string[])[];

const CONFIGURATION = {
  ClusterName: CLUSTER_NAME,
  MaxArraySize: ARRAY_INDEX_MAX + 1,
  MinJobAge: `${MIN_JOB_AGE_SECONDS} sec`,
  SLURM_VERSION,
};

const ENTITIES: Readonly<
  Record<string, (name: string | undefined, cluster: Cluster) => Shown | Promise<Shown>>
> = {
  hostnames: (list, { environment }) =>
    lines(hosts(list ?? environment["SLURM_JOB_NODELIST"] ?? environment["SLURM_NODELIST"])),
  hostlist: (list) => lines([compressHostlist(hosts(list))]),
  config: (_, { now }) =>
    lines([
      `Configuration data as of ${instant(now)}`,
      ...Object.entries(CONFIGURATION).map(([name, value]) => `${name.padEnd(23)} = ${value}`),
    ]),
  async jobs(id, cluster) {
    const selection =
      id === undefined
        ? { sinceMs: cluster.now - MIN_JOB_AGE_SECONDS * 1_000 }
        : { ids: splitIds(id), sinceMs: 0 };
    const rows = matchedRows(await selectJobs(cluster, selection));
    if (rows.length === 0 && id !== undefined) throw new SlurmError("Invalid job id specified");
    return rows.length === 0 ? "No jobs in the system\n" : rows.map(jobRecord);
  },
  async nodes(list, cluster) {
    const wanted = list === undefined ? undefined : hosts(list);
    const nodes = (await readPartitions(cluster))
      .flatMap((one) => one.nodes)
      .filter(({ name, host }) => allows(wanted, name, host));
    const missing = wanted?.find((one) => !nodes.some(({ name, host }) => one === name || one === host));
    if (missing !== undefined) throw new SlurmError(`Node ${missing} not found`);
    return nodes.map(nodeRecord);
  },
  async partitions(name, cluster) {
    const found = (await readPartitions(cluster)).filter((one) => name === undefined || one.name === name);
    if (found.length === 0 && name !== undefined) throw new SlurmError(`Partition ${name} not found`);
    return found.map(partitionRecord);
  },
};

/** `scontrol show ENTITY [NAME]`, or `ENTITY=NAME` */
export async function show(
  [first = "", ...rest]: readonly string[],
  cluster: Cluster,
  isOneLine: boolean,
): Promise<string> {
  const [typed = "", name, ...others] = [...first.split("="), ...rest];
  const start = typed.toLowerCase().replace(/^(job)id$|^(node|partition)name$/, "$1$2");
  const [, read] =
    Object.entries(ENTITIES).find(([entity]) => start !== "" && entity.startsWith(start)) ?? [];
  if (read === undefined)
    throw new SlurmError(`cannot show "${typed}": give one of ${Object.keys(ENTITIES).join(", ")}`);
  if (others.length > 0) throw new SlurmError("too many arguments for keyword:show");
  const shown = await read(name, cluster);
  if (typeof shown === "string") return shown;
  return lines(
    shown
      .map((record) => record.map(oneLine))
      .map((record) => (isOneLine ? record.join(" ") : `${record.join("\n   ")}\n`)),
  );
}

function hosts(list = ""): readonly string[] {
  if (list === "") throw new SlurmError("host list is empty");
  return expandHostlist(list);
}

function jobRecord(row: JobRow): readonly string[] {
  const { job } = row;
  const array = job.member ? ` ArrayJobId=${job.member.arrayId} ArrayTaskId=${row.tasks}` : "";
  return [
    `JobId=${row.number}${array} JobName=${row.name}`,
    `UserId=${job.submittedBy}`,
    `Priority=${row.priority} Account=${row.option("account") ?? "(null)"} QOS=${row.option("qos") ?? "(null)"}`,
    `JobState=${row.state} Reason=${row.reason} Dependency=${row.dependency}`,
    `Requeue=${Number(row.mayRequeue)} Restarts=${row.restarts} BatchFlag=${Number(row.isBatch)} ExitCode=${row.exitCode}`,
    `RunTime=${duration(row.usedSeconds)} TimeLimit=${duration(row.limitSeconds)} TimeMin=N/A`,
    `SubmitTime=${instant(job.submittedAtMs)}`,
    `StartTime=${instant(row.expectedStart)} EndTime=${instant(row.expectedEnd)}`,
    `Partition=${job.pool}`,
    "ReqNodeList=(null) ExcNodeList=(null)",
    `NodeList=${row.nodeList}`,
    ...row.nodes.slice(0, 1).map((node) => `BatchHost=${node}`),
    `NumNodes=${job.nodeCount} NumCPUs=${row.cpus}`,
    `TRES=${row.tres}`,
    `MinCPUsNode=${row.cpusPerNode} MinMemoryNode=${memory(row.memoryMiB)}`,
    `Command=${row.command}`,
    `WorkDir=${row.directory}`,
    ...(row.isBatch ? streamLines(row) : []),
  ];
}

/** Placeholders that only a node can fill stay as they are. */
function streamLines({
  job: { member },
  number,
  indexes,
  name,
  directory,
  option,
}: JobRow): readonly string[] {
  const [job, index] = indexes.length > 1 ? [] : [number, indexes[0]];
  const array = member ? { array: member.arrayId, index } : undefined;
  const owner: FileOwner = { job, array, name, step: "batch" };
  const path = (pattern: string): string => {
    const texts = fillPattern(pattern, owner).map(({ text }) => text);
    return within(directory, texts.join(""));
  };
  const output = option("output") ?? defaultOutput(owner);
  return [
    `StdErr=${path(option("error") ?? output)}`,
    `StdIn=${path(option("input") ?? "/dev/null")}`,
    `StdOut=${path(output)}`,
  ];
}

function nodeRecord(node: NodeRow): readonly string[] {
  return [
    `NodeName=${node.name}`,
    `CPUAlloc=${node.slotsUsed} CPUEfctv=${node.slots} CPUTot=${node.slots}`,
    `AvailableFeatures=${node.features}`,
    `Gres=${node.gres}`,
    `NodeAddr=${node.host} NodeHostName=${node.name}`,
    `RealMemory=${node.memoryForJobsMib} AllocMem=${node.memoryUsedMib}`,
    `State=${NODE_STATES[node.state][1]} ThreadsPerCore=1`,
    `Partitions=${node.pool}`,
    `CfgTRES=${tres(node.slots, node.memoryForJobsMib, 0, node.gpus.length)}`,
    `AllocTRES=${tres(node.slotsUsed, node.memoryUsedMib, 0, node.gpusUsed)}`,
    ...(node.isUp ? [] : [`Reason=${node.reason}`]),
  ];
}

function partitionRecord({ name, isDefault, nodes }: Partition): readonly string[] {
  const cpus = sum(nodes, (node) => node.slots);
  const mebibytes = sum(nodes, (node) => node.memoryForJobsMib);
  const gpus = sum(nodes, (node) => node.gpus.length);
  return [
    `PartitionName=${name}`,
    `AllocNodes=ALL Default=${isDefault ? "YES" : "NO"}`,
    "DefaultTime=NONE",
    "MaxNodes=UNLIMITED MaxTime=UNLIMITED",
    `Nodes=${compressHostlist(nodes.map((node) => node.name)) || "(null)"}`,
    `State=UP TotalCPUs=${cpus} TotalNodes=${nodes.length}`,
    `TRES=${tres(cpus, mebibytes, nodes.length, gpus)}`,
  ];
}
