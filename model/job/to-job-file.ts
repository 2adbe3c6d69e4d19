import { given } from "../defined.ts";
import { findLauncher } from "../command-line/find-launcher.ts";
import { isoDuration } from "../text/duration.ts";
import { formatInstant } from "../text/instant.ts";
import { hasBashLine } from "./bash-lines.ts";
import { isLatest } from "./container-image.ts";
import { describeGpuKind } from "./gpu-kind.ts";
import type { Dependency, JobSpec } from "./job.ts";
import { hasInput } from "./job-input.ts";
import { locatePath } from "./locate-path.ts";
import { PROPERTY_ROWS, type PoolDefault, type PropertyWith } from "./job-properties.ts";
import { mayHideFailure } from "./steps.ts";
import type { PythonScript, Toolkit } from "./toolkit.ts";

type Properties = Readonly<Record<string, unknown>>;

type Translated = PropertyWith<{ shown: "translated" }>;

/** Each is called only for a property that the job has. Null stands for a default, which is not printed. */
const TRANSLATIONS: {
  readonly [Name in Translated]: (value: Exclude<JobSpec[Name], undefined>, spec: JobSpec) => Properties;
} = {
  toolkit: (toolkit, spec) => ({
    ...describeStart(toolkit),
    failFast: !spec.failFast && mayHideFailure(spec) ? false : null,
    detectBash: spec.commandShell === "sh" || (!spec.detectBash && hasBashLine(spec)) ? false : null,
  }),
  failFast: () => ({}),
  detectBash: () => ({}),
  commandShell: () => ({}),
  nodeCount: (nodes) => ({ nodes }),
  maxRunSeconds: (seconds) => ({ time: isoDuration(seconds) }),
  priority: (priority) => ({ priority: unless("normal", priority) }),
  shape: sizeProperties,
  gpu: (kind) => ({ gpu: describeGpuKind(kind) }),
  gpuUuids: () => ({ gpuIds: "uuid" }),
  limits: ({ memoryMiB, ...others }) => ({
    memory: given(memoryMiB, (size) => `${size}MiB`),
    resources: memoryMiB === undefined || listSet(others).length > 0 ? others : null,
  }),
  pool: (pool) => ({ pool: unless("default", pool) }),
  workspace: (workspace) => ({ workspace: unless("default", workspace) }),
  experiment: (experiment) => ({ experiment: unless("default", experiment) }),
  nodeLabels: (labels) => ({
    nodeLabels: Object.fromEntries(labels.map((label) => label.split("=") as [string, string])),
  }),
  prefersSpot: () => ({ spot: "prefer" }),
  begin: (at) => ({ begin: formatInstant(at) }),
  deadline: (at) => ({ deadline: formatInstant(at) }),
  after: (dependencies) => ({ after: dependencies.map((one) => `${one.rule}:${nameJob(one)}`) }),
  inputsFrom: (jobs, { after = [] }) => ({
    inputsFrom: jobs.map((job) =>
      nameJob(after.find((one) => one.job === job && one.rule === "afterok") ?? { job }),
    ),
  }),
  container: ({ image, shmBytes, pull, checksTag, allowsOwnBuilds, entrypoint }) => ({
    image,
    pull: pull ?? (allowsOwnBuilds || (isLatest(image) && !checksTag) ? "missing" : undefined),
    entrypoint,
    containerSettings: given(shmBytes, (bytes) => ({ shmSize: `${bytes}b` })),
  }),
  preparation: (commandLine) => ({ jobPreparation: { commandLine } }),
  environment: (env) => ({ env }),
  nodeNames: ({ only, except }) => ({ nodelist: only, excludeNodes: except }),
  workingDirectory: (workdir) => ({ workdir }),
  sharedWorkingDirectory: (sharedWorkingDirectory, { shared }) => (shared ? {} : { sharedWorkingDirectory }),
  data: (sets) => ({
    data: sets.map(({ name, path, upload, from, include, exclude }) => ({
      name,
      path,
      upload,
      from,
      include,
      exclude,
    })),
  }),
  outputDirectories: (all) => ({
    outputDirectories: all.map((one) => ({ ...one, pathSuffix: one.pathSuffix || undefined })),
  }),
  checkpoint: ({ path, savedBy, automatic }, { workingDirectory }) => {
    const isInOwnFolder = workingDirectory === null && locatePath(path) === "workingDirectory";
    const isPlain = automatic && savedBy === "everyNode" && isInOwnFolder;
    return {
      checkpoint: isPlain ? path : { path, savedBy: unless("everyNode", savedBy), shared: automatic },
    };
  },
  maxRetries: (retries) => ({ retries: unless(0, retries) }),
  retryOn: (rule) =>
    rule.kind === "any"
      ? {}
      : { [rule.kind === "only" ? "retryOnExitCodes" : "failOnExitCodes"]: rule.codes },
  hangAfterSeconds: (seconds) => ({ hangAfter: seconds === null ? "never" : isoDuration(seconds) }),
  // `formatJobFile` writes each component by itself.
  sidecars: () => ({}),
};

/** These lists are empty by default. Any other empty list is the user's choice. */
const EMPTY_BY_DEFAULT = new Set(["env", "inputDirectories", "outputDirectories", "secrets"]);

type Declining = ((file: Properties) => Properties) | null;

/** How a job file declines a default of its pool. Null if the spec shows the job's own choice anyway. */
const DECLINED: Readonly<Record<string, Declining>> = {
  time: () => ({ time: "none" }),
  priority: () => ({ priority: "normal" }),
  gpus: null,
  gpu: ({ gpus }) => (gpus ? { gpu: "any" } : { gpus: 0 }),
  slotsPerNode: null,
  resources: null,
  spot: null,
  spread: () => ({ spread: false }),
  shared: () => ({ sharedWorkingDirectory: false }),
  outputs: null,
  export: () => ({ export: false }),
  maxRetries: () => ({ retries: 0 }),
  stopGrace: null,
  onTimeLimit: () => ({ onTimeLimit: "fail" }),
  hangAfter: null,
  onHang: () => ({ onHang: "report" }),
  onNodeLost: null,
  nodeTimeout: null,
} satisfies Record<PoolDefault, Declining>;

export interface Surroundings {
  /** As in a job file, for the spec of a whole array. */
  readonly array?: string | undefined;
  readonly poolDefaults?: Properties;
  /** By pool, for the components in other pools than the job's. */
  readonly otherDefaults?: Readonly<Record<string, Properties>>;
}

/**
 * The job as a job file in YAML, without default values. A comment names the properties that it lacks.
 *
 * @param writeMore further properties, which go before those of `toJobFile`. In a job with components, it gets the
 *   properties of the whole, and then those of each component.
 */
export function formatJobFile(
  spec: JobSpec,
  { array, poolDefaults = {}, otherDefaults = {} }: Surroundings = {},
  writeMore: (part: JobSpec) => Properties = () => ({}),
): string {
  const leftOut = new Set<string>();
  const write = (part: JobSpec, defaults: readonly string[]): Properties =>
    writePart(part, defaults, writeMore(part), leftOut);
  const writeSome = (one: Partial<JobSpec>, own?: true): Properties => {
    const rows = PROPERTY_ROWS.filter(([, row]) => row.own === own);
    const defaults = one.pool === spec.pool ? poolDefaults : (otherDefaults[one.pool ?? ""] ?? {});
    const part = Object.fromEntries(rows.map(([name]) => [name, one[name]])) as unknown as JobSpec;
    return write(
      part,
      rows.flatMap(([, row]) => row.poolDefaults ?? []).filter((name) => name in defaults),
    );
  };
  const { component, sidecars } = spec;
  const components =
    component &&
    sidecars &&
    [{ ...spec, name: component.name }, ...sidecars].map((one) => [one.name, writeSome(one, true)] as const);
  const file = components
    ? { ...writeSome(spec), components: Object.fromEntries(components) }
    : { ...write(spec, Object.keys(poolDefaults)), array };
  const lines = listSet(file).map(([name, value]) => `${name}:${formatValue(value, "  ")}\n`);
  return lines.join("") + (leftOut.size === 0 ? "" : `# Not shown: ${[...leftOut].join(", ")}\n`);
}

/** Adds the words for what it lacks to `leftOut`. @param defaults the names of its pool's defaults */
function writePart(
  spec: JobSpec,
  defaults: readonly string[],
  more: Properties,
  leftOut: Set<string>,
): Properties {
  const file: Record<string, unknown> = { ...toJobFile(spec), ...more };
  for (const [name, { shown }] of PROPERTY_ROWS)
    if (spec[name] !== undefined && typeof shown === "object" && !(shown.leftOut in more))
      leftOut.add(shown.leftOut);
  if (spec.container?.login && !("containerSettings" in more)) leftOut.add("credentials");
  if (hasInput(spec)) leftOut.add("stdin");
  for (const name of defaults) {
    const isPrinted = file[name] !== undefined && file[name] !== null;
    if (isPrinted || leftOut.has(name)) continue;
    const declining = DECLINED[name]?.(file) ?? {};
    for (const [key, value] of Object.entries(declining)) file[key] ??= value;
  }
  return Object.fromEntries(
    listSet(file).filter(([name, value]) => !EMPTY_BY_DEFAULT.has(name) || [value].flat().length > 0),
  );
}

/** The properties that a job file can show of the job. Null and undefined stand for defaults. */
export function toJobFile(spec: JobSpec): Record<string, unknown> {
  const file: Record<string, unknown> = {};
  for (const [name, { shown }] of PROPERTY_ROWS) {
    if (spec[name] === undefined) continue;
    if (shown === "as it is") file[name] = spec[name];
    else if (shown === "translated") Object.assign(file, translate(spec, name as Translated));
  }
  return file;
}

function translate(spec: JobSpec, name: Translated): Properties {
  const translation = TRANSLATIONS[name] as (value: unknown, spec: JobSpec) => Properties;
  return translation(spec[name], spec);
}

function formatValue(value: unknown, indent: string): string {
  if (Array.isArray(value)) return value.map((item) => `\n${indent}- ${formatJson(item)}`).join("") || " []";
  if (typeof value !== "object" || value === null) return ` ${formatJson(value)}`;
  const lines = listSet(value).map(
    ([name, inner]) => `\n${indent}${formatKey(name)}:${formatValue(inner, `${indent}  `)}`,
  );
  return lines.join("") || " {}";
}

/** The key of a label may look like a number or like null. */
function formatKey(name: string): string {
  return /^(?!(?:null|true|false)$)[a-z]\w*$/i.test(name) ? name : formatJson(name);
}

/** Characters that are invisible, or that YAML forbids, are escaped too. */
function formatJson(value: unknown): string {
  return JSON.stringify(value).replaceAll(
    /[\u007F-\u00A0\u2000-\u200F\u2028-\u202F\uFEFF\uFFFD-\uFFFF]/g,
    (character) => String.raw`\u` + character.charCodeAt(0).toString(16).padStart(4, "0"),
  );
}

function listSet(properties: object): readonly (readonly [string, unknown])[] {
  return Object.entries(properties).filter(([, value]) => value !== undefined && value !== null);
}

function unless(byDefault: unknown, value: unknown): unknown {
  return value === byDefault ? null : value;
}

function nameJob({ job, member }: Omit<Dependency, "rule">): string {
  return member === undefined ? String(job) : `${member.array}_${member.index}`;
}

function sizeProperties(shape: JobSpec["shape"]): Properties {
  if (shape.kind === "wholeNode") return { wholeNodes: true, gpus: unless(0, shape.gpusAtLeast) };
  const { gpus, slots, part } = shape;
  return {
    gpus: part?.kind === "fraction" ? part.thousandths / 1_000 : gpus,
    gpu: part?.kind === "mig" ? part.profile : null,
    slots: unless(0, slots),
  };
}

/** With `command` wherever that starts the same, and else as a block. */
export function describeStart(toolkit: Toolkit): Properties {
  if (toolkit.kind === "customToolkit" && isPlainCommand(toolkit.commandLine))
    return { command: toolkit.commandLine };
  if (!("commandLine" in toolkit) || toolkit.commandLine !== toolkit.commandLine.trim())
    return toolkitBlock(toolkit);
  const { commandLine: command } = toolkit;
  if (toolkit.kind === "customMpi") return { command, mpi: true, processes: toolkit.processCount };
  if (toolkit.kind !== "everyNode" || toolkit.processesPerNode !== null) return toolkitBlock(toolkit);
  return toolkit.framework === undefined
    ? { command, everyNode: true }
    : { command, launcher: toolkit.framework };
}

function toolkitBlock(toolkit: Toolkit): Properties {
  const { kind, ...settings } = toolkit;
  const block = (properties: object): Properties => ({ [`${kind}Settings`]: properties });
  switch (toolkit.kind) {
    case "customToolkit":
    case "customMpi":
      return block(settings);
    case "everyNode":
      return { launch: { everyNode: settings } };
    case "torchrun":
    case "deepspeed":
    case "accelerate": {
      const { path, ...script } = toolkit.script;
      return { launch: { [kind]: { script: path, ...script, processesPerNode: toolkit.processesPerNode } } };
    }
    case "tensorFlow":
      return block({
        ...scriptSettings(toolkit.script),
        masterCommandLineArgs: toolkit.masterArguments,
        workerCommandLineArgs: toolkit.workerArguments,
        parameterServerCommandLineArgs: toolkit.serverArguments,
        workerCount: toolkit.workerCount,
        parameterServerCount: toolkit.serverCount,
      });
    case "cntk":
    case "caffe": {
      const { program, processCount } = toolkit;
      const start =
        "configFile" in program
          ? { configFilePath: program.configFile, commandLineArgs: program.arguments }
          : scriptSettings(program);
      return block({ ...start, processCount });
    }
    default:
      return block({
        ...scriptSettings(toolkit.script),
        ...("processCount" in toolkit && { processCount: toolkit.processCount }),
        ...("backend" in toolkit && { communicationBackend: toolkit.backend }),
      });
  }
}

/** Whether `command:` runs the line as it is. */
function isPlainCommand(line: string): boolean {
  const { name, commandLine } = findLauncher(line.trim());
  return name === "" && commandLine === line;
}

function scriptSettings(script: Partial<PythonScript>): Properties {
  return {
    pythonScriptFilePath: script.path,
    pythonInterpreterPath: script.interpreter,
    commandLineArgs: script.arguments,
  };
}
