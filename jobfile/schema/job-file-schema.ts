import { z } from "zod";
import { EXPOSED_PORTS_MAX, PORT_MAX, PORTS_ALLOWED } from "../../model/job/exposed-ports.ts";
import { COMMAND_LAUNCHERS } from "../../model/job/toolkit.ts";
import { NAME_ALLOWED } from "../../model/text/resource-name.ts";
import { SLOT_STEP } from "../../model/schema-words.ts";
import { durationAllowed, durationSeconds } from "../../model/text/duration.ts";
import { instantAllowed, parseInstant } from "../../model/text/instant.ts";
import { NODE_LOSS_RULES, PRIORITIES, PRIORITY_POINTS_MAX } from "../../model/job/job.ts";
import { LABEL_ALLOWED, LABEL_PATTERN } from "../../model/node/node-label.ts";
import { STOP_GRACE_SECONDS_MAX } from "../../model/job/time-limits.ts";
import { RESULT_COPIES_MAX } from "../../model/schema-words.ts";
import { COMPONENTS_MAX } from "../../model/job/components.ts";
import { ITEMS_MAX } from "../../model/job/items.ts";
import { ARRAY_TEXT_LENGTH_MAX } from "../array-syntax.ts";
import { NODE_RANGE_ALLOWED, NODE_RANGE_PATTERN } from "../command/node-range.ts";
import { DEPENDENCY_ALLOWED, DEPENDENCY_PATTERN } from "../dependency.ts";
import { GPU_ALLOWED, gpuPattern } from "../gpu-syntax.ts";
import {
  ALTERNATIVES_MAX,
  EXIT_CODE_MAX,
  GPUS_PER_NODE_MAX,
  NODE_COUNT_MAX,
  PROCESSES_MAX,
  RETRIES_MAX,
  SLOTS_PER_NODE_MAX,
} from "../limits.ts";
import { memoryMiB } from "../memory-size.ts";
import {
  cluster,
  containerSettings,
  dataSets,
  environmentList,
  environmentMap,
  inputDirectories,
  mountVolumes,
  nativeContainerSettings,
  pullPolicy,
  nativeEnvironmentList,
  nativeVariable,
  nativeSecrets,
  outputDirectories,
  secretList,
  typedOutputDirectories,
} from "./resource-schema.ts";
import { OUTPUTS_ALLOWED } from "../advice/counterparts.ts";
import {
  absolutePath,
  duration,
  filledText,
  list,
  processCount,
  readable,
  record,
  resourceName,
  text,
  timeLimit,
  wholeNumber,
} from "./schema-parts.ts";
import { resumeShape } from "./resume-schema.ts";
import { volumes } from "../volumes/volume-schema.ts";
import { launch, toolkitShape } from "./toolkit-schema.ts";
import { LONG_NAMES, type ShortName } from "../../model/job/long-names.ts";
import { TOOLKIT_NAMES } from "../toolkit-names.ts";
import { NODE_TIMEOUT_SECONDS_MAX } from "../../model/job/pause.ts";
import { READY_TIMEOUT_DEFAULT } from "../../model/job/server.ts";

const READY_ALLOWED = "a path such as /health, the word port, or {command: LINE}";

/**
 * The single definition of what a job file may contain: checks, types, faults and the JSON Schema for editors come
 * from here. Rules that involve several properties are in `job-rules.ts`.
 */

const nodeCount = wholeNumber(1, NODE_COUNT_MAX);
const stdOutErrPathPrefix = absolutePath("the parent folder of the job's output folder").describe(
  "An absolute path, PREFIX, below which the job's logs go: PREFIX/WORKSPACE/EXPERIMENT/JOB/ATTEMPT/stdouterr. Default: the attempt's own folder on each node.",
);

const exitCodes = list(wholeNumber(1, EXIT_CODE_MAX));
const MEMORY = "a size with its unit, such as 512 MiB or 64 GiB";
const SLOT_AMOUNT = `a number from 0 to ${SLOTS_PER_NODE_MAX} in steps of ${SLOT_STEP}, such as 4 or 0.5`;
const CPU_COUNT = `a number of CPUs above 0, such as 0.5 or 8, at most ${SLOTS_PER_NODE_MAX}`;
const memory = readable(memoryMiB, () => MEMORY).optional();
const resources = record({
  memory: memory.describe("The long name of `memory`."),
  cpus: z
    .number(CPU_COUNT)
    .positive(CPU_COUNT)
    .max(SLOTS_PER_NODE_MAX, CPU_COUNT)
    .describe("The CPU limit, such as 0.5 or 8. Processes that use more are throttled.")
    .optional(),
  processes: wholeNumber(1, PROCESSES_MAX)
    .describe("The maximum number of processes and threads at one time.")
    .optional(),
  bestEffort: z
    .boolean("true or false")
    .describe(
      "If true, a node that cannot enforce these limits runs the job without them. If false, that node refuses the job. Default: false.",
    )
    .optional(),
  allowOomKills: z
    .boolean("true or false")
    .describe(
      "If true, the job may succeed although a process was killed for lack of memory. Default: false.",
    )
    .optional(),
});

const labelWord = z.string(LABEL_ALLOWED).regex(LABEL_PATTERN, LABEL_ALLOWED);
const LABEL_KEY = 'the key of a label, such as "rack"';

const USER = 'a user name: 1 to 64 letters, digits, "-", "_", "." and "@", not starting with "-"';
const userName = z.string(USER).regex(/^[\w.@][-\w.@]{0,63}$/, USER);

/** Batch AI's names for properties that have a short name too. */
const batchAiNames = {
  schedulingPriority: z.enum(PRIORITIES, PRIORITIES.join(", ")).optional(),
  cluster: cluster.optional(),
  constraints: record({ maxWallClockTime: timeLimit.optional() }).optional(),
};

/** Batch AI's job properties that both forms know. */
const commonShape = {
  mountVolumes: mountVolumes.optional(),
  containerSettings: containerSettings.optional(),
  ...toolkitShape,
  jobPreparation: record({ commandLine: filledText("a command line to run on each node first") })
    .describe(
      "A command that runs on each node before any rank starts, in the job's container if it has one.",
    )
    .optional(),
  inputDirectories: inputDirectories
    .describe(
      "Folders that the job reads. The variable $GPUMESH_INPUT_ID holds a folder's absolute path, where ID is the folder's `id`.",
    )
    .optional(),
  outputDirectories: outputDirectories
    .describe(
      "Folders that are created for the job on each node. The variable $GPUMESH_OUTPUT_ID holds a folder's path, where ID is the folder's `id`. The path is PREFIX/WORKSPACE/EXPERIMENT/JOB/ATTEMPT/SUFFIX.",
    )
    .optional(),
  secrets: secretList.optional(),
};

/**
 * The properties that an alternative may change. Their values are not checked here, but in the whole job that results
 * from the change.
 */
export const CHANGEABLE = withLongForms([
  "command",
  "launcher",
  "everyNode",
  "mpi",
  "processes",
  "nodes",
  "gpus",
  "slots",
  "memory",
  "pool",
  "wholeNodes",
  "gpu",
  "gpuIds",
  "nodeLabels",
  "sameLabel",
  "spread",
  "resources",
  "launch",
  ...TOOLKIT_NAMES,
]);
const alternative = changeOf(CHANGEABLE);
const ALTERNATIVES = `a list of at most ${ALTERNATIVES_MAX} alternatives`;

/** The same for a component. All other properties belong to the whole job. */
export const OF_COMPONENT: readonly string[] = [
  ...new Set([
    ...CHANGEABLE,
    ...withLongForms(["image", "pull", "entrypoint", "env", "nodelist", "excludeNodes"]),
    ..."ready readyTimeout setup jobPreparation secrets spot failFast detectBash hangAfter onHang".split(" "),
  ]),
];
const COMPONENT_NAME =
  "a name that $GPUMESH_ADDRESS_name can have: up to 32 letters, digits and _, starting with a letter";

function withLongForms(names: readonly string[]): readonly string[] {
  return names.flatMap((name) =>
    name in LONG_NAMES ? [name, LONG_NAMES[name as ShortName].replace(/\..*/, "")] : name,
  );
}

function changeOf(names: readonly string[]) {
  return record(Object.fromEntries(names.map((name) => [name, z.unknown().optional()])));
}

const GPU_AMOUNT = `a whole number from 0 to ${GPUS_PER_NODE_MAX}, or a fraction of one GPU with up to 3 decimals, such as 0.5`;

const PRIORITY = `${PRIORITIES.join(", ")}, or a whole number from -${PRIORITY_POINTS_MAX} to ${PRIORITY_POINTS_MAX}`;
const priorityPoints = z.int(PRIORITY).min(-PRIORITY_POINTS_MAX, PRIORITY).max(PRIORITY_POINTS_MAX, PRIORITY);
const nodeNames = list(text("a node's name")).optional();

/** Properties of gpumesh's own, which only the native form has. */
const nativeOnlyShape = {
  name: resourceName("the job's name").describe(`The job's name: ${NAME_ALLOWED}. Default: job.`).optional(),
  workspace: resourceName("a workspace")
    .describe(
      "The workspace that the job belongs to, for roles, quotas and fair share. Default: the workspace that your role is limited to, or else `default`.",
    )
    .optional(),
  experiment: resourceName("an experiment")
    .describe("A name that groups related jobs. Default: `default`.")
    .optional(),
  priority: z
    .union([z.enum(PRIORITIES, PRIORITY), priorityPoints], PRIORITY)
    .describe(
      "Jobs of higher priority go first in the queue. The name `low` equals -1000, `normal` 0 and `high` 1000. Default: normal.",
    )
    .optional(),
  pool: resourceName("a pool").describe("The pool whose nodes run the job. Default: `default`.").optional(),
  wholeNodes: z
    .boolean("true or false")
    .describe(
      "No other job runs on the job's nodes. Default: true, unless the job asks for a number of GPUs or CPU slots.",
    )
    .optional(),
  gpus: z
    .number(GPU_AMOUNT)
    .min(0, GPU_AMOUNT)
    .max(GPUS_PER_NODE_MAX, GPU_AMOUNT)
    .multipleOf(0.001, GPU_AMOUNT)
    .refine((amount) => amount < 1 || Number.isInteger(amount), GPU_AMOUNT)
    .describe(
      "The number of GPUs on each node. A fraction such as 0.5 asks for part of one GPU. With wholeNodes, this is the minimum number of GPUs that each node must have. Default: 0.",
    )
    .optional(),
  slots: z
    .number(SLOT_AMOUNT)
    .min(0, SLOT_AMOUNT)
    .max(SLOTS_PER_NODE_MAX, SLOT_AMOUNT)
    .multipleOf(SLOT_STEP, SLOT_AMOUNT)
    .describe(
      `CPU slots on each node, in steps of ${SLOT_STEP}. Cannot be combined with wholeNodes. Default: 0, or 1 if gpus is 0.`,
    )
    .optional(),
  gpu: z
    .string(GPU_ALLOWED)
    .regex(gpuPattern, GPU_ALLOWED)
    .describe(
      "The kind of GPU, by name or memory, and optionally how many on each node: `A100`, `A100|H100`, `24GB..80GB`, `A100:4`. Default: any. See docs/jobs/resources.md.",
    )
    .optional(),
  gpuIds: z
    .enum(["uuid", "index"], "uuid or index")
    .describe(
      "Whether CUDA_VISIBLE_DEVICES lists the GPUs by UUID or by index. Use `index` for programs that expect numbers. Default: `index` if the job's command, setup or image mentions DeepSpeed, vLLM or SGLang, or if vLLM or SGLang is installed in its environment. Other jobs use the pool's gpuIds.",
    )
    .optional(),
  nodeLabels: z
    .record(labelWord, labelWord, "a map of labels that each node must have, such as {zone: a}")
    .describe("Labels that each of the job's nodes must have, such as `{zone: a, disk: nvme}`.")
    .optional(),
  nodelist: nodeNames.describe("The job runs on no other nodes than these."),
  excludeNodes: nodeNames.describe("The job never runs on these nodes."),
  hold: z
    .boolean("true or false")
    .describe("The job stays queued until you run `gpumesh job release`. Default: false.")
    .optional(),
  singleton: z
    .boolean("true or false")
    .describe("The job waits until your earlier jobs of the same name have ended. Default: false.")
    .optional(),
  orderOnly: z
    .boolean("true or false")
    .describe(
      "The job only waits for the jobs of `after` and `singleton`, and does not start from the files that they left. Default: false.",
    )
    .optional(),
  ready: z
    .union(
      [
        z.string(READY_ALLOWED).regex(/^(?:port|\/[!-~]{0,1023})$/, READY_ALLOWED),
        record({ command: filledText("a command line that succeeds once the server is ready") }),
      ],
      READY_ALLOWED,
    )
    .describe(
      "Makes the job a server, which gets a free `$PORT`. With a path such as `/health`, it is ready once an HTTP GET succeeds. With `port`, it is ready once the port is open. With `{command: LINE}`, it is ready once that command succeeds. See docs/jobs/servers.md.",
    )
    .optional(),
  readyTimeout: duration
    .describe(
      `A server fails if it is not ready this long after its start. Default: ${READY_TIMEOUT_DEFAULT}.`,
    )
    .optional(),
  expose: z
    .array(
      z.int(PORTS_ALLOWED).min(1, PORTS_ALLOWED).max(PORT_MAX, PORTS_ALLOWED),
      `a list of ${PORTS_ALLOWED}`,
    )
    .max(EXPOSED_PORTS_MAX, PORTS_ALLOWED)
    .describe(
      "Ports of the job that contributors of its workspace may reach with `gpumesh job forward`, such as `[6006]` for TensorBoard. Default: none.",
    )
    .optional(),
  sameLabel: z
    .string(LABEL_KEY)
    .regex(LABEL_PATTERN, LABEL_KEY)
    .describe(
      "The name of a node label, such as `rack`. All of the job's nodes must have the same value for this label. Default: the nodes are as close together as capacity allows.",
    )
    .optional(),
  spot: z
    .enum(["only", "prefer", "never"], "only, prefer or never")
    .describe(
      "Whether the job runs on spot machines. Default: it runs on any machine. See docs/operating/spot.md.",
    )
    .optional(),
  spread: z
    .boolean("true or false")
    .describe("The job goes to the emptiest nodes. Default: false, which fills up one node after the other.")
    .optional(),
  alternatives: z
    .array(alternative, ALTERNATIVES)
    .max(ALTERNATIVES_MAX, ALTERNATIVES)
    .describe(
      `Up to ${ALTERNATIVES_MAX} fallbacks, in order of preference. Each is a set of changes to this file. If the job as written does not fit on the available nodes, gpumesh uses the first alternative that fits.`,
    )
    .optional(),
  components: z
    .record(
      z.string().regex(/^[A-Za-z]\w{0,31}$/, COMPONENT_NAME),
      changeOf(OF_COMPONENT),
      "a map of names to components, such as {gen: {command: ..., ready: /health}, train: {command: ...}}",
    )
    .describe(
      `Programs that start, stop and restart together, by name: 2 to ${COMPONENTS_MAX}. Each is a set of changes to the top level, and has its own command, nodes, GPUs, pool, image, setup and variables. One with \`ready\` is a server. The job succeeds when all others have. See docs/jobs/components.md.`,
    )
    .optional(),
  minNodeCount: wholeNumber(1, NODE_COUNT_MAX)
    .describe(
      `The smallest number of nodes on which the job may run when fewer than \`nodes\` are free. It can be at most ${ALTERNATIVES_MAX} less than \`nodes\`. Cannot be combined with \`alternatives\`.`,
    )
    .optional(),
  moveUpAfter: duration
    .describe(
      "A duration, such as 1h. Once a job has run this long on fewer nodes or second-choice hardware, it restarts on the hardware that you preferred as soon as that is free. Default: the job stays where it is.",
    )
    .optional(),
  totalGpus: wholeNumber(1, NODE_COUNT_MAX)
    .describe(
      "The job's total number of GPUs, divided evenly among as few nodes as possible. Cannot be combined with `nodes`, `minNodeCount`, `gpus` or `alternatives`.",
    )
    .optional(),
  resources: resources.describe("Limits on the job's CPUs and processes on each node.").optional(),
  runAs: userName
    .describe(
      "The Unix user that runs the job's commands. Default: each node chooses the account. See docs/reference/security.md.",
    )
    .optional(),
  launch: launch.optional(),
  volumes: volumes
    .describe(
      "Storage that each node mounts. Each key is a folder below $GPUMESH_JOB_MOUNT_ROOT, and each value a URL or an object. See docs/jobs/volumes.md.",
    )
    .optional(),
  shared: z
    .boolean("true or false")
    .describe(
      "With `shared: true`, all nodes of the job work in one folder, which the first node serves. With `false`, each node has its own folder. Default: true for a job on a copy, and for one in an empty folder if its nodes can share it. See docs/jobs/shared-folder.md.",
    )
    .optional(),
  sharedWorkingDirectory: z
    .boolean("true or false")
    .describe("An earlier name of `shared`. If you set both, `shared` takes precedence.")
    .optional(),
  data: dataSets
    .describe(
      "Data sets that the job reads, from `gpumesh data put` or from your project. See docs/jobs/data.md.",
    )
    .optional(),
  setup: filledText("a command line that installs what the code needs")
    .describe(
      "A command that installs dependencies, such as `pip install -r requirements.txt`. Each node caches the result for later jobs. See docs/jobs/setup.md.",
    )
    .optional(),
  outputs: record(
    {
      keep: wholeNumber(1, RESULT_COPIES_MAX).describe(
        "The number of nodes that keep the files when the job has ended.",
      ),
    },
    OUTPUTS_ALLOWED,
  )
    .describe(
      "Replication of the files that the job writes. Default: a second node gets a copy in the background, after the job has ended. See docs/jobs/results.md.",
    )
    .optional(),
  after: list(z.string(DEPENDENCY_ALLOWED).regex(DEPENDENCY_PATTERN, DEPENDENCY_ALLOWED))
    .describe(
      "Jobs that this job waits for. `afterok:12`, or just `12`, waits for job 12 to succeed. `afternotok:12` waits for it to end without success. `after:13_7` waits for task 7 of array 13 to end in any way. `afterstart:12` waits only for job 12 to start. `ready:12` waits until the server 12 is ready. With `aftercorr:13`, each task of this array waits for the task with the same index in array 13.",
    )
    .optional(),
  array: text('indexes such as "0-999%50"', ARRAY_TEXT_LENGTH_MAX)
    .describe(
      "Makes the job an array, which runs one job for each index. With `0-999%50`, at most 50 of them run at the same time. See docs/jobs/arrays.md.",
    )
    .optional(),
  maxFailures: wholeNumber(0, ITEMS_MAX)
    .describe(
      "For an array: how many tasks may fail. The array succeeds with up to this many failed tasks. One more makes it fail, and cancels its queued tasks. Default: all tasks run, and the array fails if one does.",
    )
    .optional(),
  begin: readable(parseInstant, (text) => `${instantAllowed(text)}; for a delay, submit with --begin 2h`)
    .describe("The job does not start before this time, such as 2026-12-24T18:00:00Z.")
    .optional(),
  deadline: readable(parseInstant, instantAllowed)
    .describe(
      "The time by which the job must have ended, such as 2026-12-24T18:00:00Z. A running job is stopped early enough to end by then. A queued job does not start if it could not finish by then.",
    )
    .optional(),
  retries: wholeNumber(0, RETRIES_MAX)
    .describe(
      "How many times the job is retried after a failed attempt. A restart after the loss of a node does not count as a retry. Default: 0. See docs/jobs/retries.md.",
    )
    .optional(),
  retryOnExitCodes: exitCodes
    .describe(
      "If the job has `retries`, it is retried only after these exit codes. Cannot be combined with failOnExitCodes. Default: every failure is retried.",
    )
    .optional(),
  failOnExitCodes: exitCodes
    .describe(
      "Exit codes after which the job is not retried, even if it has `retries`. Cannot be combined with retryOnExitCodes.",
    )
    .optional(),
  hangAfter: readable(
    (text) => (text === "never" ? 0 : durationSeconds(text)),
    (text) => `${durationAllowed(text)}, or never`,
  )
    .describe(
      "After this time without output, checkpoint or computation, the job counts as hung. Give a duration, or `never`. Default: 10m, or 5m if `onHang` is `restart` or `fail`.",
    )
    .optional(),
  onHang: z
    .enum(["report", "restart", "fail"], "report, restart or fail")
    .describe(
      "The action to take when the job hangs. With `restart` or `fail`, gpumesh saves the stack traces with the job's logs, and then ends the attempt. Default: `report`. See docs/jobs/debugging.md.",
    )
    .optional(),
  ...resumeShape,
  failFast: z
    .boolean("true or false")
    .describe(
      "If true, the command ends at its first failed step, also inside a pipe. If false, only the last step's exit code counts. Default: true. See docs/jobs/submitting.md.",
    )
    .optional(),
  detectBash: z
    .boolean("true or false")
    .describe(
      "If true, a command or a `setup` runs in bash wherever there is one. If false, it runs in `/bin/sh`, unless it calls `source`. Default: true. See docs/reference/submitting.md.",
    )
    .optional(),
  savesOnNotice: z
    .boolean("true or false")
    .describe(
      "Declares that the job saves a checkpoint when it gets SIGTERM, within its grace period. The scheduler then assumes that preempting the job loses at most one grace period of work. Default: false. See docs/jobs/preemption.md.",
    )
    .optional(),
  onPreempt: filledText("a command line to run on each node before SIGTERM")
    .describe(
      "A command that runs on each node before SIGTERM, when the job is preempted or must leave its nodes. See docs/jobs/preemption.md.",
    )
    .optional(),
  stopGrace: readable(
    (text) => (Number(durationSeconds(text)) <= STOP_GRACE_SECONDS_MAX ? durationSeconds(text) : null),
    (text) => (durationSeconds(text) === null ? durationAllowed(text) : "at most 10m"),
  )
    .describe("The grace period between SIGTERM and SIGKILL, at most 10m. Default: 30s.")
    .optional(),
  onNodeLost: z
    .enum(NODE_LOSS_RULES, NODE_LOSS_RULES.join(", "))
    .describe(
      "Whether a running job restarts, waits or fails when it loses a node. Default: `restart`. In a mesh of two nodes the default is `wait`, unless exactly one of the two is a spot node. See docs/jobs/retries.md.",
    )
    .optional(),
  requeue: z
    .boolean("true or false")
    .describe(
      "With `requeue: false`, a job that has started fails instead of running again, for example after a preemption. Default: true. See docs/slurm/scripts.md.",
    )
    .optional(),
  nodeTimeout: z
    .preprocess(
      (value) => (value === 0 || value === "0" ? "0s" : value),
      readable(
        (text) => (Number(durationSeconds(text)) <= NODE_TIMEOUT_SECONDS_MAX ? durationSeconds(text) : null),
        (text) => (durationSeconds(text) === null ? durationAllowed(text) : "at most 1h"),
      ),
    )
    .describe(
      "The longest time that the job stays paused while it waits for a lost node. You can set up to 1h. Default: the mesh's setting. If the mesh has none, the default is 5m, or 30s for a spot node. See docs/jobs/retries.md.",
    )
    .optional(),
};

const COMMAND = "a command line, or a list of its words";

const VARIABLE = "NAME=VALUE; for a value from your environment, use secrets or --env NAME";
const WORKDIR =
  "an absolute path, or one that starts with a $VARIABLE; only gpumesh job submit and gpumesh sweep create upload a relative folder";
const workingDirectory = absolutePath("the folder in which commands start");

/** The command and how it starts, see `expand-command.ts`. */
export const commandShape = {
  command: z
    .union([filledText("a command line"), list(text("a word")).min(1, COMMAND)], COMMAND)
    .describe(
      "The command to run, as you would type it after `gpumesh run --`. Give one string, or a list of words. A launcher such as torchrun starts on each node. Any other command starts only on the first node. See docs/jobs/launchers.md.",
    )
    .optional(),
  launcher: z
    .enum(COMMAND_LAUNCHERS, COMMAND_LAUNCHERS.join(", "))
    .describe(
      "Sets up a cluster of this framework on the job's nodes, and runs `command` in it. See docs/jobs/launchers.md.",
    )
    .optional(),
  everyNode: z
    .boolean("true or false")
    .describe("Run `command` on each node, not only on the first. Default: false.")
    .optional(),
  mpi: z
    .boolean("true or false")
    .describe("Start `command` as the ranks of an MPI job. Default: false.")
    .optional(),
  processes: processCount
    .describe(
      "The total number of ranks of a job with `mpi: true` or `launcher: horovod`. Default: one rank per node with `mpi`, and one per GPU with Horovod.",
    )
    .optional(),
};

const basicShape = {
  nodes: z
    .union(
      [nodeCount, z.string(NODE_RANGE_ALLOWED).regex(NODE_RANGE_PATTERN, NODE_RANGE_ALLOWED)],
      NODE_RANGE_ALLOWED,
    )
    .describe(
      "Nodes that the job runs on, all at once. With a range such as `2:4`, it takes as many as are free. Default: 1.",
    )
    .optional(),
  time: timeLimit
    .describe(
      "The time limit, such as 12h. A job that exceeds it is stopped and fails with exit code 124. It can be at most 3,650 days, or 7 days in a Batch AI file. `time: none` asks for the longest time that the pool allows. Default: the pool's default time limit, or no limit if the pool sets none.",
    )
    .optional(),
  image: filledText("a container image")
    .describe("The container image in which the job runs. Default: none. See docs/jobs/containers.md.")
    .optional(),
  pull: pullPolicy
    .describe(
      "When nodes pull the image: if it is missing, or always. Default: missing, but nodes check the registry for the tag latest or no tag, and a gang's nodes must have the same build.",
    )
    .optional(),
  entrypoint: z
    .boolean("true or false; a command line belongs in command")
    .describe(
      "Run the image's entry point once on each node, and give the job the environment that it sets up. Default: false.",
    )
    .optional(),
  memory: memory.describe(
    "Memory that is reserved for the job on each node, such as 64GiB. The kernel kills processes that take more. Default: no reservation and no limit.",
  ),
  env: z
    .union(
      [
        environmentMap,
        list(
          z.union(
            [z.string(VARIABLE).regex(/^[^=]+=/, { error: VARIABLE, abort: true }), nativeVariable],
            VARIABLE,
          ),
        ),
      ],
      "a map of names to values, or a list of NAME=VALUE",
    )
    .describe(
      "Environment variables for the job's commands: a map, or a list of `NAME=VALUE` or of objects. See docs/jobs/environment.md.",
    )
    .optional(),
  workdir: z
    .string(WORKDIR)
    // The JSON Schema leaves a refinement out, so editors accept a relative folder.
    .refine((path) => workingDirectory.safeParse(path).success, WORKDIR)
    .describe(
      "The folder in which commands start. An absolute path names a folder on the nodes. A path such as `.` or `~/project` names a folder on your own machine, and `gpumesh job submit` uploads that folder, as it does with --workdir. A relative path starts from the directory in which you type the command. Default: the attempt's own folder.",
    )
    .optional(),
};

/** Only editors and `asMeant` meet these with a valid value: `canonical` has renamed them before a job is checked. */
const longShape = {
  ...batchAiNames,
  nodeCount: nodeCount.optional(),
  gpusPerNode: nativeOnlyShape.gpus,
  slotsPerNode: nativeOnlyShape.slots,
  nodeNames: record({ only: nodeNames, except: nodeNames }).optional(),
  environmentVariables: z
    .union([nativeEnvironmentList, environmentMap], "a list of {name, value} or a map of names to values")
    .optional(),
  workingDirectory: workingDirectory.optional(),
  maxRetries: nativeOnlyShape.retries,
};

const { imageSourceRegistry, pull, entrypoint } = nativeContainerSettings.shape;
const containerDetails = record({
  ...nativeContainerSettings.shape,
  imageSourceRegistry: record({
    ...imageSourceRegistry.shape,
    image: imageSourceRegistry.shape.image.describe("The long name of `image`.").optional(),
  }).optional(),
  pull: pull.describe("The long name of `pull`."),
  entrypoint: entrypoint.describe("The long name of `entrypoint`."),
}).describe("Further settings of the container of `image`. See docs/jobs/containers.md.");

const schemaReference = { $schema: text("a URL").optional() };

/**
 * Batch AI's `properties`, API 2018-05-01, with the older properties of 2018-03-01 and 2017-09-01-preview. `cluster`
 * may be missing, because Batch AI's command line added it.
 */
export const batchAiProperties = record({
  ...batchAiNames,
  ...commonShape,
  // gpumesh's own, which `gpumesh job submit` can add.
  workspace: nativeOnlyShape.workspace,
  after: nativeOnlyShape.after,
  priority: wholeNumber(-PRIORITY_POINTS_MAX, PRIORITY_POINTS_MAX, "; for a name, use schedulingPriority")
    .describe("Before 2018-05-01: -1000 to 1000.")
    .optional(),
  experimentName: filledText("an experiment").describe("Before 2018-05-01: the experiment.").optional(),
  outputDirectories: typedOutputDirectories.optional(),
  nodeCount,
  stdOutErrPathPrefix,
  environmentVariables: environmentList.optional(),
});

/** A whole Batch AI document. The properties that a request or a template has around `properties` are accepted. */
export const batchAiJobFile = record({
  ...schemaReference,
  name: resourceName("the job's name").optional(),
  type: text().optional(),
  apiVersion: text().optional(),
  location: text().optional(),
  tags: z.record(z.string(), text(), "a map of tags").optional(),
  properties: batchAiProperties,
});

/** gpumesh's own form. */
export const nativeJobFile = record({
  ...schemaReference,
  ...commandShape,
  ...basicShape,
  ...nativeOnlyShape,
  ...commonShape,
  ...longShape,
  stdOutErrPathPrefix: stdOutErrPathPrefix.optional(),
  containerSettings: containerDetails.optional(),
  secrets: nativeSecrets
    .describe(
      "Environment variables whose values are never shown. If you give only a name, the value comes from your environment, or else from the mesh's secret of that name. See docs/jobs/secrets.md.",
    )
    .optional(),
});

/** A valid job after `canonical` and `expandCommand`. */
export type CheckedProperties = Omit<
  z.infer<typeof nativeJobFile>,
  keyof typeof commandShape | keyof typeof longShape | "nodes" | "env"
> & {
  readonly nodes?: number | undefined;
  readonly env?: z.infer<typeof longShape.environmentVariables>;
};
export type BatchAiJobFile = z.infer<typeof batchAiJobFile>;

export const NATIVE_ONLY_NAMES: readonly string[] = Object.keys(nativeJobFile.shape).filter(
  (name) => !(name in batchAiProperties.shape) && name !== "$schema",
);

/** JSON Schema (draft 2020-12) of both forms, for editors and other tools. */
export function jobFileJsonSchema(): Readonly<Record<string, unknown>> {
  const forms = [nativeJobFile, batchAiJobFile].map((form) => {
    const { $schema: _, ...schema } = z.toJSONSchema(form, { io: "input" });
    return schema;
  });
  return {
    $schema: "https://json-schema.org/draft/2020-12/schema",
    title: "gpumesh job file",
    anyOf: forms,
  };
}
