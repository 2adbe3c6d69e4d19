import { callOf, commandsOf, parseShell } from "../../../model/command-line/shell-syntax.ts";
import { isAbsolute, join } from "node:path";
import type { Job__Output as Job } from "../../../proto/gen/gpumesh/v1/Job.ts";
import { priorityPoints, type JobSpec } from "../../../model/job/job.ts";
import { BATCH_COMMAND, forbidsRequeue } from "../../../model/job/no-requeue.ts";
import { formatSlurmInstant } from "../instant.ts";
import { nativeName } from "../job-name.ts";
import { tres } from "./format.ts";
import { classify } from "./job-state.ts";
import { compressHostlist, formatRanges } from "./ranges.ts";
import { listComponents } from "../../../model/job/components.ts";

/** A job in Slurm's terms, or several tasks of an array that never had nodes. Times are Unix ms, and 0 if unknown. */
export type JobRow = Readonly<ReturnType<typeof jobRow>>;

const TEXT_LENGTH_MAX = 4_096;

export function jobRow(job: Job, now: number) {
  const spec = JSON.parse(job.specJson) as JobSpec;
  const [state, reason] = classify(job);
  const batch = readBatchCommand(spec);
  const option = (name: string): string | undefined =>
    batch?.options.find((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
  const typedName = option("job-name");
  return {
    job,
    ...identify(job, job.member ? [job.member.index] : []),
    ...times(job, spec, state === "PENDING" ? 0 : job.startedAtMs, now),
    ...resources(spec, state === "PENDING" ? undefined : job.attempts.at(-1)),
    ...(job.components.length > 0 && sumComponents(job, spec)),
    state,
    reason,
    name: typedName && nativeName(typedName) === job.name ? typedName : job.name,
    isBatch: batch !== null,
    /** The value of one of sbatch's options. */
    option,
    command: (batch?.command ?? job.invocation?.command ?? "").slice(0, TEXT_LENGTH_MAX),
    /** Relative for a job that runs in an uploaded copy. */
    directory: within(spec.workingDirectory, option("chdir")),
    priority: priorityPoints(spec.priority),
    dependency: reason === "Dependency" ? describeDependencies(spec) : "(null)",
    mayRequeue: !forbidsRequeue(spec),
    restarts: Math.max(0, (job.attempts.at(-1)?.number ?? 0) - (job.state === "queued" ? 0 : 1)),
    exitCode: state === "TIMEOUT" ? "0:0" : `${job.exitCode}:0`,
  };
}

/**
 * The ids of a row with these tasks of the job's array; none for a single job.
 *
 * @param atOnce the array's limit on running tasks
 */
export function identify({ id, member }: Job, indexes: readonly number[], atOnce = 0) {
  const [first = 0] = indexes;
  if (!member) return { id: String(id), number: id, indexes, tasks: "N/A" };
  const { arrayId } = member;
  if (indexes.length === 1)
    return { id: `${arrayId}_${first}`, number: arrayId + 1 + first, indexes, tasks: String(first) };
  const tasks = formatRanges(indexes.map(String)) + (atOnce > 0 ? `%${atOnce}` : "");
  return { id: `${arrayId}_[${tasks}]`, number: arrayId, indexes, tasks };
}

/** A row for each task. */
export function unfold(row: JobRow): readonly JobRow[] {
  return row.indexes.length <= 1
    ? [row]
    : row.indexes.map((index) => ({ ...row, ...identify(row.job, [index]) }));
}

export function instant(ms: number, unknown = "Unknown"): string {
  return ms > 0 && ms < Infinity ? formatSlurmInstant(ms) : unknown;
}

export function within(folder: string | null, path = "."): string {
  return isAbsolute(path) ? path : join(folder ?? ".", path);
}

function times(
  { endedAtMs, attempts, pausedMs = 0 }: Job,
  { maxRunSeconds = Infinity, begin = 0 }: JobSpec,
  startedAt: number,
  now: number,
) {
  return {
    startedAt,
    expectedStart: startedAt || begin,
    expectedEnd: endedAtMs || (startedAt && startedAt + pausedMs + maxRunSeconds * 1_000),
    limitSeconds: maxRunSeconds,
    usedSeconds:
      startedAt &&
      Math.max(
        0,
        Math.floor(((attempts.at(-1)?.endedAtMs || endedAtMs || now) - startedAt - pausedMs) / 1_000),
      ),
  };
}

/** The size of whole nodes is known only while the job has them. */
function resources({ shape, nodeCount }: JobSpec, attempt: Job["attempts"][number] | undefined) {
  const parts = attempt?.parts ?? [];
  const [slots, gpus] =
    shape.kind === "share" ? [Math.ceil(shape.slots), shape.gpus] : [1, shape.gpusAtLeast];
  const cpus = parts.reduce((sum, part) => sum + part.slots, 0) || slots * nodeCount;
  const nodes = parts.map(({ node }) => node);
  const { memoryMiB = 0 } = shape;
  return {
    nodes,
    nodeList: compressHostlist(nodes),
    cpus,
    cpusPerNode: slots,
    memoryMiB,
    gres: gpus > 0 ? `gres:gpu:${gpus}` : "N/A",
    tres: tres(
      cpus,
      memoryMiB * nodeCount,
      nodeCount,
      parts.flatMap((part) => part.gpus).length || gpus * nodeCount,
    ),
  };
}

/** A job with components is one row, with the nodes and the sums of all. */
function sumComponents({ components, nodeCount, gpus }: Job, spec: JobSpec) {
  const sum = (amount: (one: ReturnType<typeof listComponents<JobSpec>>[number]) => number): number =>
    listComponents(spec).reduce((all, one) => all + one.nodeCount * amount(one), 0);
  const cpus = sum(({ shape }) => (shape.kind === "share" ? Math.ceil(shape.slots) : 1));
  const memoryMiB = sum(({ shape }) => shape.memoryMiB ?? 0);
  const asked = sum(({ shape }) => (shape.kind === "share" ? shape.gpus : shape.gpusAtLeast));
  const nodes = [...new Set(components.flatMap((one) => one.nodes))];
  return {
    nodes,
    nodeList: compressHostlist(nodes),
    cpus,
    tres: tres(cpus, memoryMiB, nodeCount, Math.ceil(gpus ?? asked)),
  };
}

const SLURM_RULES: Readonly<Record<string, string>> = { after: "afterany", afterstart: "after" };

function describeDependencies({ after = [], singleton }: JobSpec): string {
  const jobs = after.map(({ rule, job }) => `${SLURM_RULES[rule] ?? rule}:${job}`);
  return [...jobs, ...(singleton ? ["singleton"] : [])].join(",");
}

/** Reads back the command line that sbatch has written with `shellWord`; null for a native job. */
function readBatchCommand({ toolkit }: JobSpec) {
  const [, line] = (toolkit.kind === "customToolkit" && BATCH_COMMAND.exec(toolkit.commandLine)) || [];
  if (line === undefined) return null;
  const [call = []] = commandsOf(parseShell(`batch ${line}`)).map(callOf);
  const words = call.slice(1).map((word) => word.slice(0, TEXT_LENGTH_MAX));
  const end = words.indexOf("--");
  return { options: words.slice(0, end), command: words.slice(end + 1).join(" ") };
}
