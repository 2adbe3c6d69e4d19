import { workspaceOfJob } from "../../../scheduler/admission/workspaces.ts";
import type { Fault } from "../../../scheduler/model/fault.ts";
import type { JobId } from "../../../scheduler/model/ids.ts";
import { countIndexes } from "../../../scheduler/model/index-set.ts";
import type { ArrayShape, JobSpec } from "../../../scheduler/model/job/job.ts";
import type { Sweep } from "../../../scheduler/model/job/sweep.ts";
import { bestTrial } from "../../../scheduler/model/job/trial-ranking.ts";
import type { Principal } from "../../../scheduler/model/users/principal.ts";
import { isOver } from "../../../scheduler/state/sweep-outcome.ts";
import type { Store } from "../../state-store/store.ts";
import { mustBeOwn } from "../middleware/workspace-scope.ts";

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
  user: Principal,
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
async function sourceFault(store: Store, id: JobId, user: Principal): Promise<Omit<Fault, "path"> | null> {
  const view = store.view();
  mustBeOwn(view, user, [[`job ${id}`, workspaceOfJob(view, id)]]);
  const sweep = view.sweeps.get(id);
  if (sweep !== undefined) return sweepFault(store, sweep, user);
  const source = view.job(id) ?? view.array(id);
  if (source === undefined) return null;
  if (source.removed !== undefined)
    return {
      found: `job ${id}, which was removed with its files`,
      allowed: `a job that still has its files; submit job ${id} again`,
    };
  if ("together" in source) return filesFault(id, { spec: source.spec, array: source });
  return filesFault(id, { spec: (await store.wholeJob(source)).spec, array: null });
}

async function sweepFault(store: Store, sweep: Sweep, user: Principal): Promise<Omit<Fault, "path"> | null> {
  const { id, metric, stopped } = sweep;
  const view = store.view();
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
  // Any trial shows whether they run in place.
  const sample = best ?? trials.find(({ removed }) => removed === undefined);
  const fault = sample && (await sourceFault(store, sample.id, user));
  if (!fault) return null;
  return {
    found: `sweep ${id} with ${fault.found}`,
    allowed: `a sweep submitted with --upload; to only wait for sweep ${id}, use --after ${id}`,
  };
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
    allowed: `a job submitted with --upload; to only wait for job ${id}, use --after ${id}`,
  };
}
