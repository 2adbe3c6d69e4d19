import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { resolve } from "node:path";
import { canonical } from "../../../jobfile/canonical.ts";
import type { JobDefaults } from "../../../model/pool/pool-rules.ts";
import type { BatchScript } from "../../../slurm/model/batch-script.ts";
import { planContainer } from "../../../slurm/model/container/job-container.ts";
import { errorOfFaults, nativeJob, overrideDefaults } from "../../../slurm/model/native-job.ts";
import type { Options } from "../../../slurm/model/options.ts";
import { callsModule, moduleHomes } from "../../../slurm/model/modules.ts";
import { withOwnSettings } from "../../../slurm/model/own-settings.ts";
import { defaultPartition } from "../../../slurm/model/partition.ts";
import { listReplacedSecrets } from "../../../model/job/batch-variables.ts";
import { listRemovedVariables } from "../../../jobfile/settings.ts";
import { packSubmitted } from "../../../slurm/model/submitted.ts";
import { note, type Cli } from "../../cli.ts";
import type { Mesh } from "../../client/client.ts";
import { withJobNumbers } from "../submit/after-names.ts";
import { findCandidates, probeFolder, type JobNodes } from "../submit/code/node-folders.ts";
import { variablesOfOptions, withCallerValues } from "../submit/common-options.ts";
import type { SubmitFlags } from "../submit/file-options.ts";
import { listVariableNames } from "../submit/job-variables.ts";
import { withOptions, withPlace } from "../submit/over-file.ts";
import { ownSecrets } from "../submit/own-secrets.ts";
import { resolveTypedVariables } from "./typed-variables.ts";
import type { Submission } from "../submit/prepare-files.ts";
import { findAwaited } from "../submit/code/awaited-jobs.ts";
import { withSettings } from "../submit/settings.ts";
import { checkActivation } from "../submit/called-scripts.ts";
import { prepareSubmission } from "../submit/submission.ts";
import { commandsOf, requestFolder } from "./script-folder.ts";
import { listPitfalls } from "../../../slurm/model/pitfalls.ts";
import { uploadAndSubmit } from "../submit/upload-last.ts";

export interface ScriptSubmission extends Submission {
  /** It runs in the submitter's own folder. */
  readonly isInPlace: boolean;
}

/** The command that the user has typed. Slurm's commands begin their messages with their name. */
export interface Submitter {
  readonly prefix: "sbatch: " | "srun: " | "";
  /** Those of `gpumesh job submit`. */
  readonly flags?: SubmitFlags;
}

/** Queues a batch script. Throws a SlurmError. */
export async function submitScript(
  cli: Cli,
  mesh: Mesh,
  script: BatchScript,
  submitter: Submitter,
): Promise<{ readonly jobId: number; readonly isInPlace: boolean }> {
  const { jobFile, isInPlace, ...attached } = await prepareScript(cli, mesh, script, submitter);
  const submitted = await uploadAndSubmit(mesh, jobFile, attached);
  if (submitted.kind === "faults") throw errorOfFaults(submitted.faults, script.options);
  if (submitted.warning !== undefined) note(cli, `${submitter.prefix}warning: ${submitted.warning}`);
  return { jobId: submitted.jobId, isInPlace };
}

/** Makes the native job, with the uploads that it needs. */
export async function prepareScript(
  cli: Cli,
  mesh: Mesh,
  script: BatchScript,
  { prefix, flags: typed = {} }: Submitter,
): Promise<ScriptSubmission> {
  const { options } = script;
  const { env = [], secret: _, ...flags } = withCallerValues(cli, withUploadOptions(options, typed));
  const { pools, defaults, labels } = await choosePools(mesh, options);
  const nodes = { pools, runAs: "" };
  // Before anything is uploaded, this finds the faults of the options.
  const { container, warnings } = planContainer(script, cli.environment, cli.cwd);
  const ofModules = container === undefined ? await checkModules(cli, mesh, nodes, script.text) : [];
  // Only bash gets conda's function from its node.
  const ofConda = /^#!.*bash/.test(script.text) ? [] : checkActivation(script.path, script.text);
  for (const warning of [...warnings, ...listPitfalls(script, cli.environment), ...ofModules, ...ofConda])
    note(cli, `${prefix}warning: ${warning}`);
  const planned = { ...script, container };
  const { image, ...native } = nativeJob(planned, Date.now(), labels);
  const variables = packSubmitted(planned, cli.environment);
  const withImage = { ...flags, ...(image !== undefined && { image }) };
  const request = await requestFolder(
    cli,
    mesh,
    script,
    withImage,
    nodes,
    findAwaited({ ...native, ...withSettings(flags, flags) }),
  );
  const { place, attached } = await prepareSubmission(cli, mesh, withImage, request, commandsOf(script), {
    isBatchScript: true,
  });
  const isInPlace = place.kind === "there";
  const ofOptions = resolveTypedVariables(cli, variablesOfOptions({ env }));
  const ofSettings = canonical(withSettings({}, flags)).job["env"];
  const replaced = [
    ...ofOptions.flatMap((one) => listReplacedSecrets(one.name)),
    ...listVariableNames(ofSettings).flatMap((one) => listReplacedSecrets(one, JSON.stringify(ofSettings))),
    ...listRemovedVariables(flags.set ?? []).flatMap((one) => listReplacedSecrets(one)),
  ];
  const secrets = {
    ...Object.fromEntries(Object.entries(variables).filter(([variable]) => !replaced.includes(variable))),
    ...Object.fromEntries(ofOptions.map((one) => [one.name, one.value])),
    SLURM_SUBMIT_HOST: hostname(),
    ...(isInPlace && { SLURM_SUBMIT_DIR: cli.cwd }),
  };
  // Scripts find their own folder by the Command of `scontrol show job`, because $0 is a copy.
  const file = resolve(cli.cwd, script.path);
  const path = isInPlace && existsSync(file) ? file : script.path;
  const job = {
    ...nativeJob({ ...planned, path }, Date.now(), labels),
    ...overrideDefaults(options, defaults),
    // On Slurm the folder is the same for all nodes, and outlasts a requeue.
    ...(!isInPlace && {
      sharedWorkingDirectory: true,
      ...(!options.has("no-requeue") && { checkpoint: "." }),
    }),
    secrets,
  };
  const changed = await withOwnSettings(
    job,
    async (file) => JSON.parse(await withOptions(JSON.stringify(file), flags)) as typeof file,
  );
  const jobFile = await withJobNumbers(cli, mesh, JSON.stringify(withPlace(changed, place)));
  // Only these options can name a secret or the hub, and the search loads the parser.
  const mayNameSecret = [flags.data, flags.export, flags.resumeFrom, flags.volume, flags.set].some(Boolean);
  const environment = {
    ...cli.environment,
    ...Object.fromEntries(ofOptions.map((one) => [one.name, one.value])),
  };
  return {
    jobFile,
    ...attached,
    ...(mayNameSecret && { secrets: await ownSecrets(cli, jobFile, environment) }),
    isInPlace,
  };
}

/** The warning, if the script needs modules that a node lacks. */
async function checkModules(cli: Cli, mesh: Mesh, nodes: JobNodes, text: string): Promise<readonly string[]> {
  if (!callsModule(text)) return [];
  const { names } = await findCandidates(mesh, nodes);
  for (const home of moduleHomes(cli.environment["MODULESHOME"]))
    if ((await probeFolder(mesh, names, nodes.runAs, `${home}/init`)).missing === null) return [];
  return [
    "the script calls module, but not all nodes have Lmod or Environment Modules in a usual place. Set MODULESHOME, or activate a Python environment instead",
  ];
}

/** Sets the default partition if there is none. A script from another site usually names one that this mesh lacks. */
export async function choosePools(
  mesh: Mesh,
  options: Options,
): Promise<{
  readonly pools: readonly string[];
  readonly defaults: readonly JobDefaults[];
  readonly labels: readonly string[];
}> {
  const pools = await mesh.pools();
  const names = pools.map(({ name }) => name);
  if (!options.text("partition")) options.set("partition", defaultPartition(pools));
  const chosen = options.text("partition")?.split(",") ?? [];
  const defaults = pools
    .filter(({ name }) => chosen.includes(name))
    .map(({ defaultsJson = "{}" }) => JSON.parse(defaultsJson) as JobDefaults);
  const nodes = options.has("constraint") ? await mesh.nodes() : [];
  const labels = nodes.filter(({ pool }) => chosen.includes(pool)).flatMap((node) => node.labels);
  if (chosen.every((name) => names.includes(name))) return { pools: chosen, defaults, labels };
  throw options.error(
    "partition",
    `invalid partition specified; give -p with one of the pools: ${names.join(", ")}`,
  );
}

export function withUploadOptions(options: Options, flags: SubmitFlags): SubmitFlags {
  return {
    ...(options.has("upload-env") && { uploadEnv: true }),
    ...(options.has("no-upload-env") && { uploadEnv: false }),
    ...(options.has("no-upload") && { upload: false }),
    ...((options.has("upload") || flags.workdir !== undefined) && { upload: true }),
    ...flags,
  };
}

/** For a job that does not run in the submitter's folder. */
export function whereOutputIs(jobId: number, { options }: BatchScript): readonly string[] {
  const array = options.text("array");
  const job = array === undefined ? jobId : `${jobId}_${Number.parseInt(array, 10)}`;
  return [
    "this folder is not shared with the job, so the job's output will not appear in it",
    `to follow the output: gpumesh job logs -f ${job}`,
    `to fetch its files:   gpumesh job files get ${job}`,
  ];
}
