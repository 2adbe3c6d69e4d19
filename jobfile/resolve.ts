import { preferringSpot, withAlternatives } from "../model/job/alternatives.ts";
import { isLatest, type ContainerImage } from "../model/job/container-image.ts";
import { trimPath } from "../model/data/project-data.ts";
import { defined, given } from "../model/defined.ts";
import { durationSeconds } from "../model/text/duration.ts";
import { WHOLE_GPU } from "../model/job/gpu-part.ts";
import { jobId, poolId } from "../model/ids.ts";
import { parseInstant } from "../model/text/instant.ts";
import type { ExitCodeRule, JobSpec, NodeLimits, NodeShape } from "../model/job/job.ts";
import { jobSpec } from "../model/job/job-spec.ts";
import { hasBashLine } from "../model/job/bash-lines.ts";
import { mayHideFailure } from "../model/job/steps.ts";
import { listComponentFiles } from "./components/component-files.ts";
import { dependencyOf, fullDependency, listAwaitedSources } from "./dependency.ts";
import { parseGpus } from "./gpu-syntax.ts";
import { memoryMiB, sizeBytes } from "./memory-size.ts";
import { patched } from "./merge-patch.ts";
import { notSupportedYet } from "./batch-ai/not-supported.ts";
import { sharingOf, sizeOf } from "./implied.ts";
import { DEFAULT_POOL, DEFAULT_WORKSPACE, type JobFile } from "./job-file.ts";
import { NO_TIME_LIMIT } from "./schema/schema-parts.ts";
import { keptSecrets } from "./secrets.ts";
import { expectsGpuNumbers, toolkitOf } from "./to-toolkit.ts";
import { toBucket, toVolumes } from "./volumes/volumes.ts";
import { joinComponents } from "../model/job/component-specs.ts";

export const EXPORT_EVERY_DEFAULT = "1h";

/**
 * The job as the scheduler knows it, with all defaults. Its secrets refer to those of the mesh until the caller gives them other values.
 * Throws for a job for which `notSupportedYet` is not empty.
 */
export function resolve(job: JobFile): JobSpec {
  if (job.components !== undefined)
    return joinComponents(new Map(listComponentFiles(job).map(([name = "", one]) => [name, specOf(one)])));
  const others = job.alternatives?.map((patch) => specOf(patched(job, patch) as JobFile)) ?? [];
  const ways = [specOf(job), ...others];
  const [first = specOf(job), ...rest] = job.spot === "prefer" ? preferringSpot(ways) : ways;
  return withAlternatives(first, rest);
}

function specOf(job: JobFile): JobSpec {
  const missing = notSupportedYet(job);
  if (missing.length > 0) {
    throw new Error(
      `No job spec for what is not supported yet: ${missing.map(({ path }) => path).join(", ")}`,
    );
  }
  const { nodelist: only, excludeNodes: except, time = NO_TIME_LIMIT } = job;
  const { shared, sharedWorkingDirectory } = sharingOf(job);
  const [shape, toolkit] = [shapeOf(job), toolkitOf(job)];
  const lines = { toolkit, ...defined({ setup: job.setup, preparation: job.jobPreparation?.commandLine }) };
  return defined({
    ...sameInBoth(job),
    ...placeOf(job),
    pool: poolId(job.pool ?? DEFAULT_POOL),
    nodeCount: job.nodes ?? 1,
    shape,
    gpu: given(job.gpu, parseGpus)?.kind,
    spot: job.spot === "prefer" ? undefined : job.spot,
    gpuIds: numbersGpus(job) ? ("index" as const) : undefined,
    gpuUuids: job.gpuIds === "uuid" || undefined,
    nodeLabels: labelsOf(job),
    nodeNames: given(only ?? except, () => defined({ only, except })),
    hold: job.hold || undefined,
    singleton: job.singleton || undefined,
    orderOnly: job.orderOnly || undefined,
    // A job with whole nodes shares them with no other job.
    spread: (shape.kind === "share" && job.spread) || undefined,
    shared,
    sharedWorkingDirectory,
    savesOnNotice: job.savesOnNotice || undefined,
    limits: given(job.resources ?? job.memory, () => limitsOf(job)),
    container: given(job.image, (image) => containerOf(image, job)),
    preparation: job.jobPreparation?.commandLine,
    checkpoint: given(job.checkpoint, checkpointOf),
    ...given(job.resumeFrom, parseResumeFrom),
    export: exportOf(job.export, shared),
    onTimeLimit: job.onTimeLimit === "requeue" ? job.onTimeLimit : undefined,
    inputsFrom: job.inputsFrom?.map((source) => dependencyOf(source).job),
    toolkit,
    failFast: (job.failFast !== false && mayHideFailure(lines)) || undefined,
    detectBash: (job.detectBash !== false && hasBashLine(lines)) || undefined,
    commandShell: given(job.detectBash, (isBash) => (isBash ? ("bash" as const) : ("sh" as const))),
    environment: job.env ?? [],
    ...foldersOf(job),
    secrets: given(job.secrets, keptSecrets),
    volumes: given(job.volumes, toVolumes),
    stdOutErrPathPrefix: job.stdOutErrPathPrefix ?? null,
    workingDirectory: job.workdir ?? null,
    maxRetries: job.retries ?? 0,
    retryOn: retryOnOf(job),
    onNodeLost: job.onNodeLost ?? null,
    after: dependenciesOf(job),
    begin: given(job.begin, (instant) => valueOf(parseInstant, instant)),
    deadline: given(job.deadline, (instant) => valueOf(parseInstant, instant)),
    moveUpAfterSeconds: given(job.moveUpAfter, secondsOf),
    onHang: job.onHang === "report" ? undefined : job.onHang,
    hangAfterSeconds: hangAfterSecondsOf(job),
    maxRunSeconds: time === NO_TIME_LIMIT ? undefined : secondsOf(time),
  });
}

/** The job's name, and its place among the others. */
export function placeOf(job: JobFile) {
  const { name = "job", workspace = DEFAULT_WORKSPACE, experiment = "default" } = job;
  return { name, workspace, experiment, pool: job.pool ?? DEFAULT_POOL, priority: job.priority ?? "normal" };
}

function foldersOf({ inputDirectories = [], outputDirectories = [], data }: JobFile) {
  return {
    inputDirectories,
    outputDirectories: outputDirectories.map(({ id, pathPrefix, pathSuffix = "", createNew }) =>
      defined({ id, pathPrefix, pathSuffix, createNew: createNew === false ? (false as const) : undefined }),
    ),
    data: data?.map(({ path, upload, ...others }) =>
      defined({ ...others, path: given(path, trimPath), upload: upload || undefined }),
    ),
  };
}

/** A MIG device has no number. */
function numbersGpus(job: JobFile): boolean {
  if (job.gpuIds !== undefined) return job.gpuIds === "index";
  return given(job.gpu, parseGpus)?.mig === undefined && expectsGpuNumbers(job);
}

/** The properties that have the same name in the job spec and in the job file. */
function sameInBoth(job: JobFile): Omit<Pick<JobFile, keyof JobFile & keyof JobSpec>, "alternatives"> {
  const { alternatives: _, ...one } = job;
  return Object.fromEntries(Object.entries(one).filter(([name]) => name in jobSpec.shape)) as typeof one;
}

const secondsOf = (duration: string): number => valueOf(durationSeconds, duration);

function valueOf(read: (text: string) => number | null, text: string): number {
  const value = read(text);
  if (value === null) throw new Error(`a job file is checked, and has no ${JSON.stringify(text)}`);
  return value;
}

function checkpointOf(checkpoint: NonNullable<JobFile["checkpoint"]>): JobSpec["checkpoint"] {
  if (typeof checkpoint === "string") return { path: checkpoint, savedBy: "everyNode", automatic: true };
  const { path, savedBy = "everyNode", shared = false } = checkpoint;
  // A node takes an automatic checkpoint outside the attempt's own folder to be shared.
  return { path, savedBy, ...(shared && { automatic: true }) };
}

/** Half of PyTorch's timeout for NCCL, which would fail the job first (default_pg_nccl_timeout in torch/distributed/constants.py). */
export const ACT_ON_HANG_AFTER_SECONDS = 300;

function hangAfterSecondsOf({ hangAfter, onHang = "report" }: JobFile): JobSpec["hangAfterSeconds"] {
  if (hangAfter === undefined) return onHang === "report" ? undefined : ACT_ON_HANG_AFTER_SECONDS;
  return hangAfter === "never" ? null : secondsOf(hangAfter) || null;
}

/** The leader corrects `first` if that job continues another one. */
function parseResumeFrom(
  written: NonNullable<JobFile["resumeFrom"]>,
): Pick<JobSpec, "resumes" | "resumeBucket"> {
  if (typeof written === "object" || (typeof written === "string" && written.includes("://")))
    return { resumeBucket: toBucket("resumeFrom", written) };
  const [number = 0, attempt] = String(written).split("@").map(Number);
  return {
    resumes: { job: jobId(number), first: jobId(number), hasNewCode: true, ...(attempt && { attempt }) },
  };
}

function exportOf(written: JobFile["export"], shared: boolean | undefined): JobSpec["export"] {
  if (written === undefined || typeof written === "boolean") return undefined;
  const { every = EXPORT_EVERY_DEFAULT } = typeof written === "string" ? {} : written;
  return { bucket: toBucket("export", written), everySeconds: secondsOf(every), merge: shared === true };
}

function dependenciesOf({ after, inputsFrom }: JobFile): JobSpec["after"] {
  if (inputsFrom === undefined) return after?.map(dependencyOf);
  const awaited = listAwaitedSources(inputsFrom, after);
  return [...new Set([...(after ?? []), ...awaited.map(fullDependency)])].map(dependencyOf);
}

function shapeOf(job: JobFile): NodeShape {
  const { wholeNodes, gpus, slots = 0 } = sizeOf(job);
  const memory = job.memory === undefined ? {} : { memoryMiB: valueOf(memoryMiB, job.memory) };
  if (wholeNodes) return { kind: "wholeNode", gpusAtLeast: gpus, ...memory };
  const profile = job.gpu === undefined ? undefined : parseGpus(job.gpu).mig;
  if (profile !== undefined) return { kind: "share", gpus, slots, ...memory, part: { kind: "mig", profile } };
  if (Number.isInteger(gpus)) return { kind: "share", gpus, slots, ...memory };
  const thousandths = Math.round(gpus * WHOLE_GPU);
  return { kind: "share", gpus: 1, slots, ...memory, part: { kind: "fraction", thousandths } };
}

function labelsOf({ nodeLabels = {} }: JobFile): readonly string[] | undefined {
  const labels = Object.entries(nodeLabels).map(([key, value]) => `${key}=${value}`);
  return labels.length === 0 ? undefined : labels.toSorted();
}

function retryOnOf(job: JobFile): ExitCodeRule {
  if (job.retryOnExitCodes !== undefined) return { kind: "only", codes: job.retryOnExitCodes };
  if (job.failOnExitCodes !== undefined) return { kind: "except", codes: job.failOnExitCodes };
  return { kind: "any" };
}

function limitsOf({ memory, resources }: JobFile): NodeLimits {
  const { cpus, processes, bestEffort, allowOomKills } = resources ?? {};
  return defined({
    memoryMiB: given(memory, (size) => valueOf(memoryMiB, size)),
    cpus,
    processes,
    bestEffort: bestEffort || undefined,
    allowOomKills: allowOomKills || undefined,
  });
}

/** The registry's URL is not needed, because the image's name begins with its host. */
function containerOf(image: string, { pull, entrypoint, containerSettings }: JobFile): ContainerImage {
  const { shmSize, imageSourceRegistry: { credentials } = {} } = containerSettings ?? {};
  const { username = "", secret = "REGISTRY_PASSWORD" } = credentials ?? {};
  return defined({
    image,
    shmBytes: given(shmSize, (size) => valueOf(sizeBytes, size)),
    pull: pull === "always" ? pull : undefined,
    checksTag: (pull === undefined && isLatest(image)) || undefined,
    allowsOwnBuilds: pull === "missing" || undefined,
    entrypoint: entrypoint || undefined,
    login: credentials && { username, password: { kept: secret } },
  });
}
