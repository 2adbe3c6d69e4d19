import type { Fault } from "../../model/fault.ts";
import type { JobId } from "../../model/ids.ts";
import { countIndexes } from "../../model/index-set.ts";
import { findFolderInPlace } from "../../model/job/in-place.ts";
import type { ArrayShape, JobSpec } from "../../model/job/job.ts";
import { adviseOtherDirectory, locateSaves, refusesSavesOf } from "../../model/job/input-saves.ts";
import { INPUT_TASKS_MAX } from "../../model/job/inputs.ts";
import type { Sweep } from "../../model/job/sweep.ts";
import { bestTrial } from "../../model/job/trial-ranking.ts";
import type { StateView } from "../../state/state-view.ts";
import { isOver } from "../../state/sweep-outcome.ts";

export interface Source {
  readonly spec: JobSpec;
  readonly array: ArrayShape | null;
}

/** A job by its number, with the spec of its `findSample`, or a job of the same submit. */
export type Input = { readonly id: JobId; readonly sample: JobSpec | undefined } | Source;

/** The job whose spec shows where the files of this job or sweep are. Of an ended job, that spec is only on the disk. */
export function findSample(view: StateView, id: JobId) {
  if (!view.sweeps.has(id)) return view.job(id);
  const trials = [...view.trialsOf(id).values()];
  return bestTrial(trials) ?? trials.find(({ removed }) => removed === undefined);
}

/** A fault for each job of `inputsFrom` that has no files to give. */
export function inputFaults(view: StateView, inputs: readonly Input[]): readonly Fault[] {
  return inputs.flatMap((input, nth) => {
    const fault =
      "id" in input ? sourceFault(view, input.id, input.sample) : filesFault(input.spec.name, input);
    return fault === null ? [] : { path: `inputsFrom[${nth}]`, ...fault };
  });
}

/** For a job that runs in place: a fault for each job of `inputsFrom` that does not write into the same folder. */
export function inputInPlaceFaults(
  view: StateView,
  inputs: readonly Input[],
  job: JobSpec,
): readonly Fault[] {
  return inputs.flatMap((input, nth) => {
    const source = "id" in input ? (input.sample ?? view.array(input.id)?.spec) : input.spec;
    const isSameFolder = source !== undefined && findFolderInPlace(source) === findFolderInPlace(job);
    if (isSameFolder) return [];
    const name = "id" in input ? input.id : input.spec.name;
    return {
      path: `inputsFrom[${nth}]`,
      found: `job ${name}, whose files would have to be copied into ${job.workingDirectory}, where this job runs in place`,
      allowed: `a job that runs in the same folder, because inputs overwrite files. Run this job on a copy (--upload, or a job file without a working directory), or only wait: --after ${name} --order-only`,
    };
  });
}

/** A fault for each job of `inputsFrom` whose checkpoint directory would arrive in that of this job. Nodes check all other inputs. */
export function inputSaveFaults(
  view: StateView,
  inputs: readonly Input[],
  spec: JobSpec,
  user: string,
): readonly Fault[] {
  return inputs.flatMap((input, nth) => {
    const id = "id" in input ? input.id : undefined;
    const source = "id" in input ? (input.sample ?? view.array(input.id)?.spec) : input.spec;
    const place = source && refusesSavesOf(spec, id) ? locateSaves(spec, source) : null;
    if (!source || !place) return [];
    const isOwnJob = id !== undefined && view.job(id)?.submittedBy === user;
    const mayResume =
      place === "same" && isOwnJob && (spec.trial ?? spec.resumes ?? spec.resumeBucket) === undefined;
    const resume = mayResume ? `. To continue job ${id} itself, in a single job: --resume-from ${id}` : "";
    return {
      path: `inputsFrom[${nth}]`,
      found: `job ${id ?? source.name}, whose saves in ${source.checkpoint?.path} would land in this job's checkpoint directory`,
      allowed: `another checkpoint directory, because a restart could load those saves; ${adviseOtherDirectory(spec)}${resume}`,
    };
  });
}

/** A job that does not exist is a fault of `after`, which names all sources too. */
function sourceFault(view: StateView, id: JobId, spec: JobSpec | undefined): Omit<Fault, "path"> | null {
  const sweep = view.sweeps.get(id);
  if (sweep !== undefined) return sweepFault(view, sweep, spec);
  const source = view.job(id) ?? view.array(id);
  if (source === undefined) return null;
  if (source.removed !== undefined)
    return {
      found: `job ${id}, which was removed with its files`,
      allowed: `a job that still has its files; submit job ${id} again`,
    };
  if ("together" in source) return filesFault(id, { spec: source.spec, array: source });
  return spec === undefined ? null : filesFault(id, { spec, array: null });
}

function sweepFault(view: StateView, sweep: Sweep, spec: JobSpec | undefined): Omit<Fault, "path"> | null {
  const { id, metric, stopped } = sweep;
  const allowed = `the job ID of one of its trials; to list them: gpumesh sweep show ${id}`;
  if (metric === undefined)
    return { found: `sweep ${id}, which has no metric to rank its trials by`, allowed };
  const trials = [...view.trialsOf(id).values()];
  const best = bestTrial(trials);
  if (best === undefined && isOver(view, sweep))
    return { found: `sweep ${id}, in which no trial succeeded with a finite ${metric.name}`, allowed };
  if (best !== undefined && stopped !== null)
    return {
      found: `sweep ${id}, which was stopped`,
      allowed: `its best trial so far: --inputs-from ${best.id}`,
    };
  const sample = findSample(view, id);
  const fault = sample && sourceFault(view, sample.id, spec);
  if (!fault) return null;
  return {
    found: `sweep ${id} with ${fault.found}`,
    allowed: `a sweep submitted with --upload; to only wait for sweep ${id}, use --after ${id}`,
  };
}

function filesFault(id: JobId | string, { spec, array }: Source): Omit<Fault, "path"> | null {
  if (array !== null && countIndexes(array.indexes) > INPUT_TASKS_MAX)
    return {
      found: `array ${id} with ${countIndexes(array.indexes)} tasks`,
      allowed: `an array of at most ${INPUT_TASKS_MAX} tasks, or single tasks by number, such as 12_7`,
    };
  if (spec.code !== undefined || spec.workingDirectory === null) return null;
  return {
    found: `job ${id}, which runs in place, so its files are in ${spec.workingDirectory}`,
    allowed: `a job submitted with --upload; or let that job end (gpumesh job wait ${id}), and submit from that folder without --inputs-from`,
  };
}
