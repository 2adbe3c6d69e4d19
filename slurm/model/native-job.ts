import { defined, given } from "../../model/defined.ts";
import { describeFault, type Fault } from "../../model/fault.ts";
import { isUrl } from "../../model/job/locate-path.ts";
import type { JobDefaults } from "../../model/pool/pool-rules.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { toShortPath } from "../../model/job/long-names.ts";
import { ALTERNATIVES_MAX } from "../../jobfile/limits.ts";
import { patchBetween } from "../../jobfile/merge-patch.ts";
import { NODE_OPTIONS } from "./allocation.ts";
import { refuseForeignDirectives } from "./batch-script.ts";
import { LABELS_OF_NODES_ONLY, nodeChoices, type KnownLabels } from "./constraint.ts";
import type { PlannedScript } from "./container/job-container.ts";
import { DEPENDENCY_FORMAT, parseDependencies, SINGLETON } from "./dependencies.ts";
import { SlurmError } from "./getopt.ts";
import { readGpuBinding } from "./gpu-binding.ts";
import { expandNodeList } from "./hostlist.ts";
import { INSTANT_FORMATS, parseSlurmInstant } from "./instant.ts";
import { nativeName } from "./job-name.ts";
import type { Options } from "./options.ts";
import { nodeCounts, nodeNeeds, readResources, taskCount } from "./resources.ts";
import { parseSignalOption } from "./signal-option.ts";
import { distributionOf } from "./step.ts";
import { parseTimeLimit, TIME_FORMATS } from "./time-limit.ts";
import { STOP_GRACE_SECONDS_MAX } from "../../model/job/time-limits.ts";
import { SBATCH_SIGNAL_START } from "../../model/job/saves-on-notice.ts";
import { PRIORITY_POINTS_MAX } from "../../model/job/job.ts";

const BATCH = 'exec "$GPUMESH_BIN/slurm/batch"';
export const GRACE_SECONDS_MIN = 30;

/** The native job file of a script, without its working directory and secrets. Throws a SlurmError. */
export function nativeJob(script: PlannedScript, now: number, labels: KnownLabels = null) {
  const { path, arguments: words, options, container } = script;
  refuseForeignDirectives(script);
  distributionOf(options);
  readGpuBinding(options);
  options.parsed(
    "requeue",
    (text) => /^(?:expedite)?$/i.exec(text),
    "no value; the opposite is --no-requeue",
  );
  options.parsed("open-mode", (text) => /^(?:append|truncate)$/.exec(text), "append or truncate");
  if (isUrl(options.text("export") ?? ""))
    throw options.error("export", "give variables; for a bucket: gpumesh job submit --export URL SCRIPT");
  const signal = options.parsed(
    "signal",
    parseSignalOption,
    "a signal and the seconds before the time limit: USR1@90, or B:USR1@90 for the script",
  );
  return defined({
    ...queueProperties(options, now, labels),
    array: options.text("array"),
    maxFailures: options.count("max-failures", 0),
    hold: options.has("hold") || undefined,
    onNodeLost: options.has("no-requeue") ? "fail" : undefined,
    requeue: options.has("no-requeue") ? false : undefined,
    stopGrace: signal && `${clamp(signal.seconds, GRACE_SECONDS_MIN, STOP_GRACE_SECONDS_MAX)}s`,
    savesOnNotice: signal && true,
    onPreempt: signal && `${SBATCH_SIGNAL_START}${options.text("signal")}`,
    image: container?.image,
    entrypoint: container?.entrypoint || undefined,
    inputDirectories: container?.mounts.map(({ source }, nth) => ({ id: `MOUNT${nth}`, path: source })),
    customToolkitSettings: {
      commandLine: [BATCH, ...[...options.words(NODE_OPTIONS), "--", path, ...words].map(shellWord)].join(
        " ",
      ),
    },
  });
}

/** The properties that say where and when a job runs. Throws a SlurmError. */
export function queueProperties(options: Options, now: number, labels: KnownLabels) {
  const [only, except] = ["nodelist", "exclude"].map((name) =>
    given(options.text(name) || undefined, expandNodeList),
  );
  const seconds = options.parsed("time", parseTimeLimit, TIME_FORMATS) ?? Infinity;
  const [begin, deadline] = ["begin", "deadline"].map((name) => {
    const at = options.parsed(name, (text) => parseSlurmInstant(text, now), INSTANT_FORMATS);
    return at === undefined ? undefined : formatInstant(at);
  });
  const nice = options.parsed(
    "nice",
    (text) => (/^(?:[-+]?\d+)?$/.test(text) ? Number(text || 100) : null),
    "a whole number",
  );
  const pools = options.text("partition")?.split(",") ?? [undefined];
  const sizes = shapes(options, only);
  const hasGpus = sizes.some((shape) => "gpuIds" in shape);
  const choices = nodeChoices(options, labels, hasGpus ? { type: readResources(options).gpuType } : null);
  if (choices.length > 1 && choices.length * pools.length > ALTERNATIVES_MAX + 1)
    throw options.error(
      "constraint",
      `give at most ${ALTERNATIVES_MAX + 1} ways to meet it, in all partitions together`,
    );
  const [preferred = {}, ...others] = sizes.flatMap((shape) =>
    pools.flatMap((pool) => choices.map((choice) => defined({ pool, ...shape, ...choice }))),
  );
  const dependencies = readDependencies(options);
  const after = dependencies.filter((one) => one !== SINGLETON);
  return defined({
    name: nativeName(options.text("job-name") ?? ""),
    ...preferred,
    nodelist: only,
    excludeNodes: except,
    alternatives:
      others.length === 0
        ? undefined
        : others.slice(0, ALTERNATIVES_MAX).map((other) => patchBetween(preferred, other)),
    time: seconds === Infinity ? undefined : `${seconds / 60}m`,
    priority: nice && clamp(-nice, -PRIORITY_POINTS_MAX, PRIORITY_POINTS_MAX),
    begin,
    deadline,
    after: after.length === 0 ? undefined : after,
    singleton: dependencies.includes(SINGLETON) || undefined,
    orderOnly: options.has("order-only") || undefined,
  });
}

/** The properties for what a script says by a value such as 0, where a default of its pools would otherwise fill the gap. */
export function overrideDefaults(options: Options, ofPools: readonly JobDefaults[]) {
  const hasDefault = (name: string): boolean => ofPools.some((defaults) => name in defaults);
  const asked = readResources(options);
  const isUnlimited = options.parsed("time", parseTimeLimit, TIME_FORMATS) === Infinity;
  const takesAllMemory = [asked.memoryPerNode, asked.memoryPerCpu, asked.memoryPerGpu].includes(0);
  const takesNoGpu = !nodeNeeds(asked, 1, 1).gpus && !takesWholeNodes(options);
  const failsByDefault = ofPools.some((defaults) => defaults["onNodeLost"] === "fail");
  return {
    ...(isUnlimited && hasDefault("time") && { time: "none" }),
    ...(takesAllMemory && hasDefault("resources") && { resources: { bestEffort: true } }),
    ...(takesNoGpu && hasDefault("gpu") && { gpus: 0 }),
    ...(options.has("requeue") && failsByDefault && { onNodeLost: "restart" }),
  };
}

/** All nodes of a gang are equal, so each gets what the one with the most tasks needs. */
function shapes(options: Options, listed: readonly string[] | undefined) {
  const asked = readResources(options);
  const isExclusive = takesWholeNodes(options);
  // Without --nodes, a job has all nodes of --nodelist (sbatch(1)).
  const most = new Set(listed).size;
  return nodeCounts({ ...asked, nodes: asked.nodes ?? (listed && { least: most, most }) }).map(
    (nodeCount) => {
      const tasks = Math.ceil((taskCount(asked, nodeCount) ?? nodeCount) / nodeCount);
      const { cpus, gpus = 0, memoryMiB } = nodeNeeds(asked, nodeCount, tasks);
      return {
        nodes: nodeCount,
        ...(isExclusive ? { wholeNodes: true } : { slots: cpus }),
        ...(gpus > 0 && { gpus }),
        ...((gpus > 0 || isExclusive) && { gpuIds: "index" }),
        ...(memoryMiB > 0 && { memory: `${memoryMiB}MiB`, resources: { bestEffort: true } }),
        ...segmentOf(options, nodeCount),
      };
    },
  );
}

function takesWholeNodes(options: Options): boolean {
  const kind = options.parsed(
    "exclusive",
    (text) => /^(?:|exclusive|allocation|user|mcs)$/.exec(text.toLowerCase())?.[0] ?? null,
    "no value, for whole nodes",
  );
  return kind !== undefined && kind !== "user" && kind !== "mcs";
}

/** A segment lies in one NVLink domain, such as an NVL72 rack. Throws a SlurmError. */
function segmentOf(options: Options, nodeCount: number): { readonly sameLabel?: string } {
  const size = options.count("segment") ?? 1;
  if (size === 1 || nodeCount === 1) return {};
  if (size >= nodeCount) return { sameLabel: "nvlink" };
  throw options.error(
    "segment",
    `a job can have only one segment: give --segment=${nodeCount} for one NVLink domain, or leave the option out`,
  );
}

/** The entries of a native `after`, and `SINGLETON`. Throws a SlurmError. */
function readDependencies(options: Options): readonly string[] {
  const entries = options.parsed("dependency", parseDependencies, `singleton, or ${DEPENDENCY_FORMAT}`) ?? [];
  // A job that is no array has no counterpart, and needs the success of the whole (Slurm's job_scheduler.c).
  return options.has("array") ? entries : entries.map((one) => one.replace("aftercorr:", "afterok:"));
}

/** The options from which a native property comes, the likeliest first. */
const SOURCES: readonly (readonly [path: RegExp, options: string])[] = [
  [/^pool|^cluster/, "partition"],
  [/^nodelist|^nodeNames/, "nodelist exclude"],
  [/^excludeNodes/, "exclude"],
  [/^nodes/, "nodes nodelist ntasks gpus"],
  [/slots/, "cpus-per-task cpus-per-gpu ntasks-per-node ntasks mincpus"],
  [/nodeLabels/, "constraint"],
  [/sameLabel/, "segment"],
  [/gpu$/, "constraint gpus-per-node gres gpus-per-task gpus"],
  [/gpu/, "gpus-per-node gres gpus-per-task gpus"],
  [/memory/, "mem mem-per-cpu mem-per-gpu"],
  [/^after|^singleton/, "dependency"],
  [/^array/, "array"],
  [/^maxFailures/, "max-failures"],
  [/^time|^constraints/, "time"],
  [/^deadline/, "deadline"],
  [/^begin/, "begin"],
];

/** The faults of the native job, each with the directive that has caused it. */
export function errorOfFaults(faults: readonly Fault[], options: Options): SlurmError {
  const lines = faults.map(({ path: ofJob, ...rest }) => {
    // A script has no alternatives of its own, and most faults hold for all of them.
    const fault = { ...rest, path: toShortPath(ofJob.replace(/^alternatives\[\d+\]\./, "")) };
    const name = SOURCES.find(([path]) => path.test(fault.path))?.[1]
      .split(" ")
      .find((one) => options.has(one));
    const why = describeFault(fault) + (name === "constraint" ? `; ${LABELS_OF_NODES_ONLY}` : "");
    return name === undefined ? why : options.error(name, why).message;
  });
  return new SlurmError([...new Set(lines)].join("\n"));
}

function clamp(value: number, least: number, most: number): number {
  return Math.min(Math.max(value, least), most);
}
