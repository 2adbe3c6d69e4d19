import { isBatchScript } from "../../../../model/job/batch-script.ts";
import { listComponents } from "../../../../model/job/components.ts";
import { hasInput, INPUT_SECRET } from "../../../../model/job/job-input.ts";
import type { JobData, JobSpec } from "../../../../model/job/job.ts";
import type { Job, Mesh } from "../../../client/client.ts";
import { printAsFile } from "../job-as-file.ts";
import { parseJobSource } from "../../../../model/data/job-source.ts";
import { hasEnded } from "../../../client/has-ended.ts";
import { ApiError } from "../../../client/api-error.ts";

/** The job file of a checkout. */
export interface CheckedOutFile {
  readonly text: string;
  /** Each names something in which a job from the file could differ. */
  readonly warnings: readonly string[];
}

/** A job file that runs the job again from the folder with its code, with the images and commits that it has had. */
export async function describeCheckedOut(mesh: Mesh, job: Job, stored: JobSpec): Promise<CheckedOutFile> {
  const { code, member, trial: _, deadline, ...rest } = await withPinnedImages(mesh, job, stored);
  const spec = {
    ...rest,
    ...(rest.data && { data: rest.data.map(withPinnedVersion) }),
    ...(deadline !== undefined && deadline > Date.now() && { deadline }),
  };
  // A task finds its work by its index.
  const array = member === undefined ? job.array : { indexes: String(member.index), atOnce: 0 };
  const upload = code !== undefined && spec.workingDirectory === null ? "workdir: .\n" : "";
  return {
    text: upload + (await printAsFile(mesh, spec, array)),
    warnings: [
      ...listLacking(stored),
      ...(await listReplacedData(mesh, stored)),
      ...(await listRepeatedSources(mesh, job, stored)),
    ],
  };
}

async function withPinnedImages(mesh: Mesh, job: Job, spec: JobSpec): Promise<JobSpec> {
  const pin = async <Program extends Pick<JobSpec, "container">>(one: Program, find: () => Promise<Job>) => {
    const image = one.container && (await find()).invocation?.pinnedImage;
    return one.container && image ? { ...one, container: { ...one.container, image } } : one;
  };
  const findComponent = (name: string) =>
    mesh.job(job.components.find((one) => one.name === name)?.id ?? job.id);
  const sidecars = await Promise.all(
    (spec.sidecars ?? []).map((one) => pin(one, () => findComponent(one.name))),
  );
  return { ...(await pin(spec, async () => job)), ...(sidecars.length > 0 && { sidecars }) };
}

function withPinnedVersion(data: JobData): JobData {
  const { from, hub, origin } = data;
  if (origin !== undefined) return { ...data, from: origin.source };
  return from && hub ? { ...data, from: `${from.replace(/@.*/s, "")}@${hub.commit}` } : data;
}

function listLacking(spec: JobSpec): readonly string[] {
  // All its variables are secrets.
  if (isBatchScript(spec))
    return ["the job file lacks the batch script and its submitter's variables, so it cannot be submitted"];
  const programs = listComponents(spec);
  const secrets = new Set(
    programs.flatMap(({ secrets: own = [] }) =>
      own.flatMap((one) => ("kept" in one || one.name === INPUT_SECRET ? [] : one.name)),
    ),
  );
  const environment = programs.find((one) => one.pythonEnvironment)?.pythonEnvironment;
  return [
    secrets.size > 0 &&
      `the job file has no values for ${[...secrets].join(", ")}: export them before you submit it`,
    environment &&
      `the job ran in the Python environment ${environment.prefix}: activate it before you submit`,
    hasInput(spec) && "the job file lacks the job's stdin: give it again when you submit",
    spec.items && "the job file lacks the items of the map: give them to gpumesh map again",
  ].filter((text) => typeof text === "string");
}

/** A job file cannot name a version of a data set. */
async function listReplacedData(mesh: Mesh, { data = [] }: JobSpec): Promise<readonly string[]> {
  const named = data.filter(({ upload, from }) => !upload && from === undefined);
  const present = new Set(named.length === 0 ? [] : (await mesh.dataSets()).map(({ version }) => version));
  return named
    .filter(({ content }) => !present.has(content?.id))
    .map(
      ({ name }) =>
        `the data set ${name} has been replaced or removed since; only job rerun reads the old version`,
    );
}

/** Nor can it name the attempt whose results a job has read. */
async function listRepeatedSources(
  mesh: Mesh,
  { submittedAtMs }: Job,
  { data = [] }: JobSpec,
): Promise<readonly string[]> {
  const warnings: string[] = [];
  for (const { origin } of data) {
    if (origin === undefined || parseJobSource(origin.source)?.checkpoint !== undefined) continue;
    // The mesh may have forgotten that job, or hide it from this user.
    const source = await mesh
      .job(origin.job)
      .catch((error: unknown) => (error instanceof ApiError ? undefined : Promise.reject(error)));
    if (source === undefined || !hasEnded(source) || source.endedAtMs > submittedAtMs)
      warnings.push(
        `${origin.source} may no longer have the files that the job has read; only job rerun reads those`,
      );
  }
  return warnings;
}
