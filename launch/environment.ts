import { dataVariable } from "../model/data/data-set.ts";
import { VARIABLES_LENGTH_MAX } from "../model/text/environment-limits.ts";
import { expander, toDefinition } from "../model/text/expand.ts";
import type { Definition, Expanded, Expander } from "../model/text/expand.ts";
import { dropOwnEntry } from "../model/text/search-paths.ts";
import { mainId } from "../model/job/components.ts";
import type { JobSpec } from "../model/job/job.ts";
import { rankCount, ranksOfPart } from "../model/job/ranks.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import { addressVariable, hasPort, serverPort } from "../model/job/server.ts";
import { checkpointFolder, markOfSidecar } from "./checkpoint-folder.ts";
import { hostAndPort, hostOf, partAt } from "./gang.ts";
import { gpuEnvironment, sharingSettings } from "./gpu.ts";
import { hubVariables } from "./hub.ts";
import type { CheckpointFolder, LaunchInput, LaunchRefused } from "./launch-input.ts";
import { CODE_FOLDER_NAME, findFirstJob, hasEmptyFolder, layoutOf } from "./layout.ts";
import { hasCodeFolder } from "../model/job/code-folder.ts";
import type { Layout } from "./layout.ts";
import { mpiEnvironment } from "./mpi.ts";
import { ncclEnvironment } from "./nccl.ts";
import { pythonPath, pythonSettings } from "./python.ts";
import { withSetup } from "./setup.ts";
import { sharedFolder } from "./shared-folder.ts";
import { tensorFlowEnvironment } from "./tensorflow.ts";
import { batchAiTorchEnvironment, nodeRank, rendezvousEnvironment } from "./torch.ts";
import { threadSettings } from "./threads.ts";
import { placeOfData } from "./data-places.ts";

/** Every process of the attempt carries the attempt's token in this variable. */
const ATTEMPT_TOKEN_VARIABLE = "GPUMESH_ATTEMPT_TOKEN";

export interface NodeEnvironment {
  readonly kind: "environment";
  readonly environment: Readonly<Record<string, string>>;
  readonly outputs: readonly string[];
  /** The folder that all of the job's nodes share; null without one. */
  readonly shared: string | null;
  readonly folders: readonly string[];
  readonly logDirectory: string;
  readonly workingDirectory: string;
  readonly checkpoint: CheckpointFolder | null;
  readonly expander: Expander;
}

/**
 * The environment of every process of the job on this node, and the folders that it names. It has three layers:
 * settings that the user's own variables override, the user's variables, and variables that only gpumesh sets. These
 * are `GPUMESH_*`, the same facts under Batch AI's names, and the GPUs.
 */
export function nodeEnvironment(input: LaunchInput): NodeEnvironment | LaunchRefused {
  return assemble(input, sourcesOf(input), previousOutputs(input));
}

/** The parts of the environment, before the user's variables and folders have their values. */
interface Sources {
  readonly settings: Readonly<Record<string, string>>;
  readonly facts: Readonly<Record<string, string>>;
  readonly expand: Expander;
}

function sourcesOf(input: LaunchInput): Sources {
  const layout = layoutOf(input);
  const settings: Record<string, string> = {
    ...(input.spec.container === undefined ? { HOME: input.paths.home, PATH: input.paths.path } : {}),
    TMPDIR: layout.tmp,
    // Their servers would be shared with the account's other jobs, whose GPUs and end they have.
    TMUX_TMPDIR: layout.tmp,
    SCREENDIR: `${layout.tmp}/screen`,
    ...compileCaches(input),
    ...ncclEnvironment(input),
    ...threadSettings(input, ranksOfPart(input.spec, input.partIndex).count),
    ...mpiEnvironment(input),
    ...rendezvousEnvironment(input),
    ...sharingSettings(input.spec.shape),
    ...pythonSettings(input),
    ...nodeRank(input),
  };
  const facts: Record<string, string> = {
    ...gangFacts(input, layout),
    ...batchAiTorchEnvironment(input),
    ...tensorFlowEnvironment(input),
    ...gpuEnvironment(input),
  };
  return { settings, facts, expand: expander({ ...settings, ...facts }, definitionsOf(input, layout)) };
}

/**
 * The output folders that the previous attempt had on this node. The node itself checks whether a folder exists.
 * Every variable is set, if only to an empty text, as in Batch AI: a script may use it without a fault on the first
 * attempt.
 */
function previousOutputs(input: LaunchInput): Readonly<Record<string, string>> {
  const { spec, attempt, paths } = input;
  const { previous } = attempt;
  const before =
    previous === null || paths.previousDir === null
      ? null
      : sourcesOf({
          ...input,
          attempt: {
            ...attempt,
            number: previous,
            ...(input.previousStartsInAttemptFolder && { startsInAttemptFolder: true }),
          },
          paths: { ...paths, attemptDir: paths.previousDir, shortAttemptDir: paths.previousDir },
        });
  const entries = spec.outputDirectories.map(({ id }) => {
    const name = outputVariable(id);
    const found = before === null ? null : absolute(before.expand.value(name), name);
    return [`AZ_BATCHAI_PREV_OUTPUT_${id}`, found?.kind === "text" ? found.text : ""] as const;
  });
  return Object.fromEntries(entries);
}

function assemble(
  input: LaunchInput,
  { settings, facts, expand }: Sources,
  previous: Readonly<Record<string, string>>,
): NodeEnvironment | LaunchRefused {
  const { spec } = input;
  const directories: Record<string, string> = {};
  for (const name of directoryVariables(input)) {
    const found = absolute(expand.value(name), name);
    if (found.kind === "refused") return found;
    directories[name] = found.text;
  }
  const logs = directories[LOG_VARIABLE];
  if (logs === undefined) throw new Error("Every job has a folder for its output files");
  const ownFolder =
    hasCodeFolder(spec) || hasEmptyFolder(input)
      ? `${input.paths.sharedDir ?? "$GPUMESH_ATTEMPT_DIR"}/${CODE_FOLDER_NAME}`
      : "$GPUMESH_ATTEMPT_DIR";
  const workingDirectory = absolute(
    expand.path(spec.workingDirectory ?? ownFolder, "workingDirectory"),
    "workingDirectory",
  );
  if (workingDirectory.kind === "refused") return workingDirectory;

  const checkpoint = checkpointFolder(input, workingDirectory.text, expand);
  if (checkpoint?.kind === "refused") return checkpoint;
  const places = {
    GPUMESH_WORKING_DIRECTORY: workingDirectory.text,
    AZ_BATCHAI_JOB_WORK_DIR: workingDirectory.text,
    ...(checkpoint && { GPUMESH_CHECKPOINT_DIR: checkpoint.path }),
    ...markOfSidecar(input, checkpoint),
  };

  const withPlaces = expander({ ...settings, ...facts, ...places }, definitionsOf(input, layoutOf(input)));
  const user: Record<string, string> = {};
  for (const { name, literal } of spec.environment) {
    const found = withPlaces.value(name);
    if (found === null) throw new Error(`The variable ${name} was defined`);
    if (found.kind === "refused") return found;
    // In a container, the image may still have that search path.
    user[name] = literal || spec.container ? found.text : dropOwnEntry(name, found.text);
  }

  const folders = { ...directories, ...previous };
  // Literal secrets cannot grow, and hold a whole batch script.
  const fixed = new Set(spec.secrets?.filter((one) => !one.expand).map(({ name }) => name));
  const counted = Object.entries({ ...user, ...folders }).filter(([name]) => !fixed.has(name));
  const length = counted.reduce((sum, [, text]) => sum + text.length, 0);
  if (length > VARIABLES_LENGTH_MAX) {
    const reason = `the variables and directories expand to ${length} characters in total`;
    return { kind: "refused", reason: `${reason}: the limit is ${VARIABLES_LENGTH_MAX}` };
  }
  const both = Object.entries(folders).flatMap(([name, path]) => [
    [name, path],
    [name.replace("AZ_BATCHAI_", "GPUMESH_"), path],
  ]);
  const environment = {
    ...settings,
    ...user,
    ...pythonPath(input, user),
    ...hubVariables(input, user),
    ...facts,
    ...(Object.fromEntries(both) as Record<string, string>),
    ...places,
  };
  return {
    kind: "environment",
    environment: withSetup(environment, spec, layoutOf(input)),
    folders: Object.values(folders).filter((path) => path !== ""),
    outputs: spec.outputDirectories.map(({ id }) => directories[outputVariable(id)] ?? ""),
    shared: directories[SHARED_VARIABLE] ?? null,
    logDirectory: logs,
    workingDirectory: workingDirectory.text,
    checkpoint,
    expander: expand,
  };
}

/** The facts about the gang and this node, under gpumesh's and Batch AI's names. */
function gangFacts(input: LaunchInput, layout: Layout): Readonly<Record<string, string>> {
  const { spec, attempt, partIndex } = input;
  const part = partAt(attempt, partIndex);
  const head = hostOf(partAt(attempt, 0));
  const hosts = attempt.parts.map(hostOf).join(",");
  const gpus = String(part.gpus.length);
  const { mountRoot: mounts = layout.mounts, poolMountRoot: mountsOfPool = layout.mounts } = input.paths;
  const master = hostAndPort(head, attempt.launch.rendezvousPort);
  return {
    [ATTEMPT_TOKEN_VARIABLE]: attempt.launch.token,
    GPUMESH_JOB_ID: String(mainId({ id: input.job, spec })),
    GPUMESH_JOB_NAME: spec.name,
    ...(spec.component && { GPUMESH_COMPONENT: spec.component.name }),
    ...(input.paths.meshId && {
      GPUMESH_RUN_ID: `${input.paths.meshId}-${findFirstJob(input)}`,
    }),
    ...arrayFacts(spec),
    ...(spec.git && { GPUMESH_GIT_COMMIT: `${spec.git.commit}${spec.git.dirty ? "-dirty" : ""}` }),
    ...dataFacts(input),
    ...serverFacts(input),
    GPUMESH_WORKSPACE: spec.workspace,
    GPUMESH_EXPERIMENT: spec.experiment,
    GPUMESH_POOL: spec.pool,
    GPUMESH_ATTEMPT: String(attempt.number),
    GPUMESH_ATTEMPT_DIR: input.paths.attemptDir,
    GPUMESH_BIN: input.paths.rshProgram.replace(/\/[^/]*$/, ""),
    GPUMESH_NODE: part.node,
    GPUMESH_NODE_INDEX: String(partIndex),
    GPUMESH_NODE_COUNT: String(attempt.parts.length),
    GPUMESH_NODES: attempt.parts.map(({ node }) => node).join(","),
    GPUMESH_HOST_LIST: hosts,
    GPUMESH_MASTER_NODE: master,
    GPUMESH_PROCESS_COUNT: String(rankCount(spec)),
    GPUMESH_NUM_GPUS: gpus,
    GPUMESH_NUM_SLOTS: String(Math.ceil(part.slots)),
    GPUMESH_JOB_TEMP: layout.jobTemp,
    ...(attempt.main === undefined && { GPUMESH_CHECKPOINT_MARK: layout.checkpointMark }),
    GPUMESH_STOP_FILE: layout.stopFile,
    ...(declaresSaveOnNotice(spec) && { GPUMESH_SAVES_ON_NOTICE: "1" }),
    ...(spec.resumeBucket && { GPUMESH_FROM_BUCKET: "1" }),
    GPUMESH_HOSTFILE: layout.hostFile,
    GPUMESH_MOUNT_ROOT: mountsOfPool,
    GPUMESH_JOB_MOUNT_ROOT: mounts,
    AZ_BATCH_NODE_ID: part.node,
    AZ_BATCH_HOST_LIST: hosts,
    AZ_BATCH_MASTER_NODE: master,
    AZ_BATCHAI_CLUSTER_NAME: spec.pool,
    AZ_BATCHAI_MPI_MASTER_NODE: head,
    AZ_BATCHAI_JOB_MASTER_NODE_IP: head,
    AZ_BATCHAI_NUM_GPUS: gpus,
    AZ_BATCHAI_NUM_GPUS_PER_NODE: gpus,
    AZ_BATCHAI_GPU_COUNT_FOUND: gpus,
    AZ_BATCHAI_JOB_TEMP: layout.jobTemp,
    AZ_BATCHAI_JOB_TEMP_DIR: layout.jobTemp,
    AZ_BATCHAI_MOUNT_ROOT: mountsOfPool,
    AZ_BATCHAI_JOB_MOUNT_ROOT: mounts,
    AZ_BATCHAI_MPI_HOST_FILE: layout.hostFile,
  };
}

/** A link of this name in TMPDIR shows that the attempt uses its account's cache. */
export const COMPILE_CACHE_NAME = "compile-cache";

/**
 * The variables are those of torch/_inductor/runtime/cache_dir_utils.py. All jobs of an account get one path, because
 * Triton's entries hold absolute ones (`get_group` in triton/runtime/cache.py).
 */
function compileCaches({
  spec,
  paths: { compileCache: cache },
}: LaunchInput): Readonly<Record<string, string>> {
  return spec.checkpoint && cache
    ? { TORCHINDUCTOR_CACHE_DIR: `${cache}/inductor`, TRITON_CACHE_DIR: `${cache}/triton` }
    : {};
}

function arrayFacts({ member }: JobSpec): Readonly<Record<string, string>> {
  if (member === undefined) return {};
  return { GPUMESH_ARRAY_ID: String(member.array), GPUMESH_ARRAY_INDEX: String(member.index) };
}

function serverFacts({ spec, attempt }: LaunchInput): Readonly<Record<string, string>> {
  const { addresses = [] } = attempt;
  return {
    ...(hasPort(spec) && { PORT: String(serverPort(attempt)) }),
    ...Object.fromEntries(addresses.map(({ name, address }) => [addressVariable(name), address])),
  };
}

function dataFacts({ spec: { data = [] }, paths }: LaunchInput): Readonly<Record<string, string>> {
  return Object.fromEntries(data.map((one) => [dataVariable(one.name), placeOfData(one, paths).target]));
}

const LOG_VARIABLE = "AZ_BATCHAI_STDOUTERR_DIR";
const SHARED_VARIABLE = "AZ_BATCHAI_SHARED_JOB_TEMP";
const inputVariable = (id: string): string => `AZ_BATCHAI_INPUT_${id}`;
const outputVariable = (id: string): string => `AZ_BATCHAI_OUTPUT_${id}`;

function directoryVariables({ spec, attempt }: LaunchInput): readonly string[] {
  return [
    LOG_VARIABLE,
    ...(sharedFolder(spec, attempt, "") === null ? [] : [SHARED_VARIABLE]),
    ...spec.inputDirectories.map(({ id }) => inputVariable(id)),
    ...spec.outputDirectories.map(({ id }) => outputVariable(id)),
  ];
}

/** The user's variables and the job's folders, which may refer to each other. */
function definitionsOf({ spec, attempt }: LaunchInput, layout: Layout): ReadonlyMap<string, Definition> {
  const definitions = new Map(spec.environment.map(toDefinition));
  const folder = (name: string, template: string): void => {
    definitions.set(name, { template, as: "path" });
    definitions.set(name.replace("AZ_BATCHAI_", "GPUMESH_"), { template, as: "path" });
  };
  const prefix = spec.stdOutErrPathPrefix;
  folder(LOG_VARIABLE, prefix === null ? layout.logs : `${prefix}/${layout.segment}/stdouterr`);
  const shared = sharedFolder(spec, attempt, layout.segment);
  if (shared !== null) folder(SHARED_VARIABLE, shared);
  for (const { id, path } of spec.inputDirectories) folder(inputVariable(id), path);
  for (const { id, pathPrefix, pathSuffix, createNew } of spec.outputDirectories) {
    const segment = createNew === false ? "" : `/${layout.segment}`;
    folder(outputVariable(id), `${pathPrefix}${segment}/${pathSuffix}`);
  }
  return definitions;
}

/** An absolute path without empty and `.` segments. */
function absolute(found: Expanded | null, what: string): Expanded {
  if (found === null) throw new Error(`The folder ${what} was defined`);
  if (found.kind === "refused") return found;
  if (!found.text.startsWith("/")) {
    const reason = `${what} expands to ${JSON.stringify(found.text)}, which is not an absolute path: start it with "/"`;
    return { kind: "refused", reason };
  }
  const segments = found.text.split("/").filter((segment) => segment !== "" && segment !== ".");
  return { kind: "text", text: `/${segments.join("/")}` };
}
