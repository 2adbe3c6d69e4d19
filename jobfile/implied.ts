import { locatePath } from "../model/job/locate-path.ts";
import { canonical } from "./canonical.ts";
import { parseGpus, type RequestedGpus } from "./gpu-syntax.ts";
import type { JobFile } from "./job-file.ts";
import { isObject, type Entries } from "./merge-patch.ts";

/** The choices that follow from several properties of a job file together. */

/** By default a job takes whole nodes, as in Batch AI. A number of GPUs or slots asks for a share of each node instead. */
export function sizeOf(job: JobFile): {
  readonly wholeNodes: boolean;
  readonly gpus: number;
  readonly slots?: number;
} {
  const { perNode }: RequestedGpus = job.gpu === undefined ? {} : parseGpus(job.gpu);
  const asked = job.gpus ?? perNode;
  const gpus = asked ?? (job.gpu === undefined ? 0 : 1);
  if (job.wholeNodes ?? (asked === undefined && job.slots === undefined)) return { wholeNodes: true, gpus };
  // A job that asks for no GPUs, and for nothing else, gets one slot and leaves the GPUs to others.
  const { slots = gpus > 0 || job.memory !== undefined ? 0 : 1 } = job;
  return { wholeNodes: false, gpus, slots };
}

/** An unchecked job's top level, and its components as they are written. */
export function listPrograms(job: Entries): readonly Entries[] {
  const { components } = job;
  return [job, ...Object.values(isObject(components) ? components : {}).filter(isObject)];
}

/** The properties that give the container of an unchecked job this folder of its node. */
export function mountOf(job: Entries, path: string): Entries {
  const inputs = [job["inputDirectories"] ?? []].flat();
  const hasImage = listPrograms(job).some((one) => "image" in canonical(one).job);
  const lacksIt = hasImage && !inputs.some((one) => isObject(one) && one["path"] === path);
  return lacksIt ? { inputDirectories: [...inputs, { id: "WORKDIR", path }] } : {};
}

/** A gang has, and so has a job with components. */
export function hasSeveralParts({ nodes = 1, components }: JobFile): boolean {
  return nodes > 1 || components !== undefined;
}

/** A job that starts on a volume has one folder for all nodes already. */
export function sharingOf(job: JobFile): {
  readonly shared: boolean | undefined;
  readonly sharedWorkingDirectory: true | undefined;
} {
  const { workdir, checkpoint } = job;
  const savesApart =
    typeof checkpoint === "object" &&
    checkpoint.savedBy === "everyNode" &&
    checkpoint.shared !== true &&
    locatePath(checkpoint.path) === "workingDirectory";
  const declines =
    !(job.sharedWorkingDirectory ?? !savesApart) && hasSeveralParts(job) && workdir === undefined;
  const asked = job.shared ?? (declines ? false : undefined);
  const shared = locatePath(workdir ?? "") === "volume" ? undefined : asked;
  return { shared, sharedWorkingDirectory: (shared ?? job.sharedWorkingDirectory) || undefined };
}
