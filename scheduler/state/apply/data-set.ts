import type { ApplyResult } from "../../model/command.ts";
import type { SetDataSet } from "../../model/data/data-set.ts";
import { countIndexes } from "../../model/index-set.ts";
import { isTerminal, type JobSpec } from "../../model/job/job.ts";
import type { JobId } from "../../model/ids.ts";
import { once } from "../once.ts";
import { APPLIED, refused } from "../refusal.ts";
import type { State } from "../state.ts";
import type { StateView } from "../state-view.ts";

/** They are all in one record. */
const DATA_SETS_MAX = 1_000;
const JOBS_NAMED_MAX = 5;

/** Jobs that name an earlier version keep it. */
export function setDataSet(state: State, { requestId, name, content, by, at }: SetDataSet): ApplyResult {
  return once(state, requestId, () => {
    const { mesh } = state;
    if (mesh === null) return refused("not-found", "this mesh is not initialised yet");
    const before = mesh.dataSets ?? [];
    const others = before.filter((dataSet) => dataSet.name !== name);
    if (content === null) {
      if (others.length === before.length) return refused("not-found", `the mesh has no data set ${name}`);
      const users = [...specsInUse(state)].flatMap(([id, { data }]) =>
        data?.some((one) => one.name === name) === true ? [id] : [],
      );
      if (users.length > 0) return refused("impossible", `${describe(users)} the data set ${name}`);
      state.setMesh({ ...mesh, dataSets: others });
      return APPLIED;
    }
    if (others.length >= DATA_SETS_MAX)
      return refused(
        "impossible",
        `the mesh has ${DATA_SETS_MAX} data sets, as many as it keeps: remove one`,
      );
    const dataSets = [...others, { ...content, name, putBy: by, putAt: at }];
    state.setMesh({ ...mesh, dataSets: dataSets.toSorted((a, b) => (a.name < b.name ? -1 : 1)) });
    return APPLIED;
  });
}

/** What has not ended, by its number. */
export function* specsInUse(view: StateView): Generator<readonly [JobId, JobSpec]> {
  for (const { id, state, spec } of view.jobs.values()) if (!isTerminal(state)) yield [id, spec];
  for (const { id, cancelled, together, spec } of view.arrays())
    if (cancelled === null && countIndexes(together) > 0) yield [id, spec];
}

function describe(jobs: readonly JobId[]): string {
  const named = jobs.slice(0, JOBS_NAMED_MAX).join(", ");
  const rest = jobs.length > JOBS_NAMED_MAX ? ` and ${jobs.length - JOBS_NAMED_MAX} more` : "";
  return jobs.length === 1
    ? `job ${named} has not ended and reads`
    : `jobs ${named}${rest} have not ended and read`;
}
