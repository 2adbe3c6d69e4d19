import type { Fault } from "../model/fault.ts";
import type { JobSpec } from "../model/job/job.ts";
import type { StateView } from "../state/state-view.ts";

/** A fault for each data set of the job that its workspace cannot read. */
export function missingDataSets(
  { mesh }: Pick<StateView, "mesh">,
  { data = [], workspace }: JobSpec,
): readonly Fault[] {
  const readable = mesh?.dataSets?.filter((one) => (one.workspace ?? workspace) === workspace);
  const known = [...new Set(readable?.map(({ name }) => name))];
  return data.flatMap(({ name }, index) => {
    if (known.includes(name)) return [];
    const allowed = `${known.length === 0 ? "" : `one of ${known.join(", ")}, or `}a data set that you upload first: gpumesh data put ${name} FOLDER`;
    return [{ path: `data[${index}].name`, found: `no data set ${name}`, allowed }];
  });
}
