import type { ApplyResult } from "../../model/command.ts";
import { findDataSet, type DataSet, type SetDataSet, isNamed } from "../../model/data/data-set.ts";
import { countIndexes } from "../../model/index-set.ts";
import { isLive, type JobSpec } from "../../model/job/job.ts";
import type { JobId } from "../../model/ids.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import type { StateView } from "../state-view.ts";

/** They are all in one record. */
const DATA_SETS_MAX = 1_000;
const JOBS_NAMED_MAX = 5;

/** Jobs that name an earlier version keep it. */
export function setDataSet(
  state: State,
  { requestId, name, workspace, content, by, at }: SetDataSet,
): ApplyResult {
  return once(state, requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const before = mesh.dataSets ?? [];
    const known = before.find((one) => one.name === name && one.workspace === workspace);
    const others = before.filter((one) => one !== known);
    if (content === null) {
      if (known === undefined) return refused("not-found", `the mesh has no data set ${name}`);
      const users = readersOfData(state).get(known) ?? [];
      if (users.length > 0)
        return refused("impossible", `cannot remove the data set ${name}: ${describe(users)}`);
      state.setMesh({ ...mesh, dataSets: others });
      return APPLIED;
    }
    if (others.length >= DATA_SETS_MAX)
      return refused("impossible", `the mesh has ${DATA_SETS_MAX} data sets, which is the limit: remove one`);
    const dataSets = [
      ...others,
      { ...content, name, ...(workspace !== undefined && { workspace }), putBy: by, putAt: at },
    ];
    state.setMesh({ ...mesh, dataSets: dataSets.toSorted((a, b) => (a.name < b.name ? -1 : 1)) });
    return APPLIED;
  });
}

/** The jobs and arrays that have not ended, by each data set that they read. */
export function readersOfData(view: StateView): ReadonlyMap<DataSet, readonly JobId[]> {
  const readers = new Map(view.mesh?.dataSets?.map((one): [DataSet, JobId[]] => [one, []]));
  for (const [id, { data = [], workspace }] of specsInUse(view))
    for (const name of new Set(data.filter(isNamed).map((one) => one.name))) {
      const dataSet = findDataSet(view.mesh, name, workspace);
      if (dataSet !== undefined) readers.get(dataSet)?.push(id);
    }
  return readers;
}

/** What has not ended, by its number. */
export function* specsInUse(view: StateView): Generator<readonly [JobId, JobSpec]> {
  for (const { id, spec } of view.jobs.values().filter(isLive)) yield [id, spec];
  for (const { id, cancelled, together, spec } of view.arrays())
    if (cancelled === null && countIndexes(together) > 0) yield [id, spec];
}

function describe(jobs: readonly JobId[]): string {
  const named = jobs.slice(0, JOBS_NAMED_MAX).join(", ");
  const rest = jobs.length > JOBS_NAMED_MAX ? ` and ${jobs.length - JOBS_NAMED_MAX} more` : "";
  return jobs.length === 1
    ? `job ${named} reads it and has not ended`
    : `jobs ${named}${rest} read it and have not ended`;
}
