import type { Fault } from "../../model/fault.ts";
import type { JobData, JobSpec } from "../../model/job/job.ts";
import type { StateView } from "../../state/state-view.ts";
import { covers, isInProject } from "../../model/data/project-data.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import { isNamed } from "../../model/data/data-set.ts";

/** A fault for each data set of the job that its workspace cannot read. */
export function missingDataSets(
  { mesh }: Pick<StateView, "mesh">,
  { data = [], workspace }: JobSpec,
): readonly Fault[] {
  const readable = mesh?.dataSets?.filter((one) => (one.workspace ?? workspace) === workspace);
  const known = [...new Set(readable?.map(({ name }) => name))];
  return data.flatMap((one, index) => {
    const { name } = one;
    if (!isNamed(one) || known.includes(name)) return [];
    const allowed = `${known.length === 0 ? "" : `one of ${known.join(", ")}, or `}a data set that you upload first: gpumesh data put ${name} FOLDER; for a folder or file of your project, give --data ./${name}`;
    return [{ path: `data[${index}].name`, found: `no data set ${name}`, allowed }];
  });
}

/** A fault for each source that no submit has pinned. */
export function sourceFaults({ data = [] }: JobSpec): readonly Fault[] {
  const allowed = "a source that the job had when it was submitted; submit a new job";
  return data.flatMap(({ from, hub, content }, index) =>
    from === undefined || (hub ?? content) !== undefined
      ? []
      : [{ path: `data[${index}].from`, found: from, allowed }],
  );
}

/** A fault for each data set that cannot be in the job's working directory. */
export function projectDataFaults(spec: JobSpec): readonly Fault[] {
  return (spec.data ?? []).flatMap((one, index) => {
    const fault = findObstacle(one, spec);
    return fault === null ? [] : [{ path: `data[${index}].path`, ...fault }];
  });
}

function findObstacle(
  one: JobData,
  { data = [], code, workingDirectory, checkpoint }: JobSpec,
): Omit<Fault, "path"> | null {
  if (one.upload && (one.content === undefined || !isInProject(one)))
    return {
      found: "no uploaded folder",
      allowed: `a relative path, the same in all trials of a sweep, in a job that the gpumesh command or the Python client submits. From the API, leave out upload, and store the folder first: gpumesh data put ${one.name} ${shellWord(one.path ?? "FOLDER")}`,
    };
  if (!isInProject(one)) return null;
  const { path } = one;
  if (code === undefined && workingDirectory !== null)
    return {
      found: `${path} in a job that runs in place`,
      allowed: "an absolute path, or submit with --upload",
    };
  if (checkpoint !== undefined && covers(one, checkpoint.path))
    return {
      found: `${path}, which has the checkpoint directory`,
      allowed: "a folder in which the job does not write, because data sets are read-only",
    };
  const outer = data.filter(isInProject).find((other) => other !== one && covers(other, path));
  return outer
    ? { found: `${path}, which is in ${outer.path}`, allowed: "a path outside other data sets" }
    : null;
}
