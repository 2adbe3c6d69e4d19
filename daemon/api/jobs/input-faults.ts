import type { Fault } from "../../../scheduler/model/fault.ts";
import type { JobId } from "../../../scheduler/model/ids.ts";
import { countIndexes } from "../../../scheduler/model/index-set.ts";
import type { ArrayShape, JobSpec } from "../../../scheduler/model/job/job.ts";
import type { Store } from "../../store/store.ts";
import { mustBeOwn, workspaceOfJob } from "../middleware/workspace-scope.ts";

/** Every node of the dependent job fetches the files of each task. */
const ARRAY_TASKS_MAX = 1_000;

interface Source {
  readonly spec: JobSpec;
  readonly array: ArrayShape | null;
}

/** A fault for each job of `inputsFrom` that has no files to give. Throws a CallError if the user may not read one. */
export async function inputFaults(
  store: Store,
  sources: readonly (JobId | Source)[],
  user: string,
): Promise<readonly Fault[]> {
  const faults: Fault[] = [];
  for (const [nth, source] of sources.entries()) {
    const fault =
      typeof source === "number"
        ? await sourceFault(store, source, user)
        : filesFault(source.spec.name, source);
    if (fault !== null) faults.push({ path: `inputsFrom[${nth}]`, ...fault });
  }
  return faults;
}

/** A job that does not exist is a fault of `after`, which names all sources too. */
async function sourceFault(store: Store, id: JobId, user: string): Promise<Omit<Fault, "path"> | null> {
  const view = store.view();
  mustBeOwn(view, user, [[`job ${id}`, workspaceOfJob(view, id)]]);
  if (view.sweeps.has(id))
    return { found: `sweep ${id}`, allowed: `the job of one of its trials: gpumesh sweep show ${id}` };
  const source = view.job(id) ?? view.array(id);
  if (source === undefined) return null;
  if (source.removed !== undefined)
    return {
      found: `job ${id}, which was removed with its files`,
      allowed: "a job that is not removed: submit that one again",
    };
  if ("together" in source) return filesFault(id, { spec: source.spec, array: source });
  return filesFault(id, { spec: (await store.wholeJob(source)).spec, array: null });
}

function filesFault(id: JobId | string, { spec, array }: Source): Omit<Fault, "path"> | null {
  if (array !== null && countIndexes(array.indexes) > ARRAY_TASKS_MAX)
    return {
      found: `array ${id} with ${countIndexes(array.indexes)} tasks`,
      allowed: `an array of at most ${ARRAY_TASKS_MAX} tasks, or single tasks by number, such as 12_7`,
    };
  if (spec.code !== undefined || spec.workingDirectory === null) return null;
  return {
    found: `job ${id}, which runs in place, so its files are in ${spec.workingDirectory}`,
    allowed: `a job that runs on a copy (--upload), or --after ${id} to wait for this one`,
  };
}
