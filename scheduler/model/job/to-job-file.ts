import { given } from "../defined.ts";
import { isoDuration } from "../text/duration.ts";
import { formatInstant } from "../text/instant.ts";
import { describeGpuKind } from "./gpu-kind.ts";
import type { JobSpec } from "./job.ts";
import type { PythonScript, Toolkit } from "./toolkit.ts";

type Properties = Readonly<Record<string, unknown>>;

/** These have the same name and form in a spec and in a job file. */
const SAME = [
  "setup",
  "workingDirectory",
  "stdOutErrPathPrefix",
  "inputDirectories",
  "outputs",
  "shared",
  "checkpointExclude",
  "resumeArgs",
  "maxRetries",
  "onTimeLimit",
  "onHang",
  "onNodeLost",
  "nodeTimeout",
  "stopGrace",
  "onPreempt",
  "savesOnNotice",
  "runAs",
  "gpuIds",
  "nodeNames",
  "sameLabel",
  "spread",
] as const;

/** A job file cannot be derived for these, or not without secrets and files that the spec lacks. */
const LEFT_OUT = [
  "code",
  "pythonEnvironment",
  "items",
  "secrets",
  "volumes",
  "alternatives",
  "after",
  "resumes",
  "resumeBucket",
  "export",
] as const;

/** The job as a job file in YAML, without default values. A comment names the properties that it lacks. */
export function formatJobFile(spec: JobSpec): string {
  const lines = Object.entries(toJobFile(spec)).map(
    ([name, value]) => `${name}:${formatValue(value, "  ")}\n`,
  );
  const lacks = [
    ...LEFT_OUT.filter((name) => name in spec),
    ...(spec.container?.login ? ["credentials"] : []),
  ];
  return lines.join("") + (lacks.length === 0 ? "" : `# Not shown: ${lacks.join(", ")}\n`);
}

function formatValue(value: unknown, indent: string): string {
  if (Array.isArray(value)) return value.map((item) => `\n${indent}- ${JSON.stringify(item)}`).join("");
  if (typeof value !== "object" || value === null) return ` ${JSON.stringify(value)}`;
  return Object.entries(value)
    .filter(([, inner]) => inner !== undefined && inner !== null)
    .map(([name, inner]) => `\n${indent}${name}:${formatValue(inner, `${indent}  `)}`)
    .join("");
}

function toJobFile(spec: JobSpec): Properties {
  const { priority, limits, container, checkpoint, retryOn } = spec;
  const properties = {
    name: spec.name,
    ...toolkitBlock(spec.toolkit),
    nodes: spec.nodeCount,
    ...sizeProperties(spec),
    time: given(spec.maxRunSeconds, isoDuration),
    ...Object.fromEntries(
      (["pool", "workspace", "experiment"] as const).map((name) => [
        name,
        spec[name] === "default" ? null : spec[name],
      ]),
    ),
    [typeof priority === "number" ? "priority" : "schedulingPriority"]:
      priority === "normal" ? null : priority,
    resources: limits && {
      ...limits,
      memoryMiB: undefined,
      memory: given(limits.memoryMiB, (size) => `${size}MiB`),
    },
    containerSettings: container && {
      imageSourceRegistry: { image: container.image },
      shmSize: given(container.shmBytes, (bytes) => `${bytes}b`),
      pull: container.pull,
      entrypoint: container.entrypoint,
    },
    environmentVariables: spec.environment,
    data: spec.data?.map(({ name, path, upload }) => ({ name, path, upload })),
    checkpoint: checkpoint?.automatic ? checkpoint.path : checkpoint,
    outputDirectories: spec.outputDirectories.map((one) => ({
      ...one,
      pathSuffix: one.pathSuffix || undefined,
    })),
    jobPreparation: given(spec.preparation, (commandLine) => ({ commandLine })),
    nodeLabels:
      spec.nodeLabels &&
      Object.fromEntries(spec.nodeLabels.map((label) => label.split("=") as [string, string])),
    spot: spec.prefersSpot ? "prefer" : spec.spot,
    deadline: given(spec.deadline, formatInstant),
    hangAfter: given(spec.hangAfterSeconds, (seconds) => (seconds === null ? "never" : isoDuration(seconds))),
    sharedWorkingDirectory: spec.shared ? null : spec.sharedWorkingDirectory,
    ...(retryOn.kind !== "any" && {
      [retryOn.kind === "only" ? "retryOnExitCodes" : "failOnExitCodes"]: retryOn.codes,
    }),
    ...Object.fromEntries(SAME.map((name) => [name, spec[name] === 0 ? null : spec[name]])),
  };
  return Object.fromEntries(
    Object.entries(properties).filter(([, value]) => [value ?? []].flat().length > 0),
  );
}

function sizeProperties({ shape, gpu: kind }: JobSpec): Properties {
  const gpu = given(kind, describeGpuKind);
  if (shape.kind === "wholeNode") return { wholeNodes: true, gpus: shape.gpusAtLeast || null, gpu };
  const { gpus, slots, part } = shape;
  return {
    gpus: part?.kind === "fraction" ? part.thousandths / 1_000 : gpus,
    gpu: part?.kind === "mig" ? part.profile : gpu,
    slotsPerNode: slots || null,
  };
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

function scriptSettings(script: Partial<PythonScript>): Properties {
  return {
    pythonScriptFilePath: script.path,
    pythonInterpreterPath: script.interpreter,
    commandLineArgs: script.arguments,
  };
}
