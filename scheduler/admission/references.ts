import { isObject, type Entries } from "../../jobfile/merge-patch.ts";
import { placeFault } from "../../jobfile/components/component-documents.ts";
import { resolveComponents } from "../../jobfile/components/resolve-components.ts";
import { resolveJob } from "../../jobfile/references/resolve-job.ts";
import { readSweepFile } from "../../jobfile/sweep/sweep-file.ts";
import type { Fault } from "../../model/fault.ts";
import { poolId } from "../../model/ids.ts";
import { separateComponents } from "../../model/job/component-specs.ts";
import type { JobSpec } from "../../model/job/job.ts";
import type { Pools } from "../../model/pool/pool-rules.ts";

/**
 * The faults of references that no node would resolve. This is for new text only, and so none of `RULES`: a stored job
 * keeps such a reference as text.
 *
 * @param parameters those of the sweep whose job it is
 */
function checkReferences(
  mesh: Pools,
  job: Entries,
  parameters: readonly string[],
  resolve = resolveComponents,
): readonly Fault[] {
  const resolved = resolve(job, {
    parameters,
    listPoolVariables: (pools) => pools.flatMap((pool) => listPoolVariables(mesh, pool)),
  });
  return resolved.kind === "faults" ? resolved.faults : [];
}

/** The same for a plain job, or for the whole job file of one component. */
export function checkComponentReferences(
  mesh: Pools,
  component: string | undefined,
  job: Entries,
): readonly Fault[] {
  return checkReferences(mesh, job, [], resolveJob).map((fault) => placeFault(component, fault));
}

/** The same for the variables that a rerun or an update gives to a stored job. */
export function checkChangedReferences(mesh: Pools, before: JobSpec, after: JobSpec): readonly Fault[] {
  const earlier = new Map(separateComponents(before).map((one) => [one.component?.name, one]));
  const all = separateComponents(after);
  const components = after.sidecars && Object.fromEntries(all.map((one) => [one.component?.name ?? "", {}]));
  return all.flatMap((one) =>
    checkChanged(mesh, earlier.get(one.component?.name) ?? before, one, components),
  );
}

function checkChanged(mesh: Pools, before: JobSpec, after: JobSpec, components?: Entries): readonly Fault[] {
  const old = new Map(before.environment.map(({ name, value }) => [name, value]));
  const { changed = [], same = [] } = Object.groupBy(after.environment, ({ name, value }) =>
    old.get(name) === value ? "same" : "changed",
  );
  const { pool, container, inputDirectories, outputDirectories, secrets = [] } = after;
  return checkComponentReferences(mesh, after.component?.name, {
    pool,
    components,
    ready: after.ready,
    after: after.after,
    containerSettings: container && {},
    inputDirectories: inputDirectories.map(({ id }) => ({ id })),
    outputDirectories: outputDirectories.map(({ id }) => ({ id })),
    env: changed,
    secrets: [...same, ...secrets].map(({ name }) => name),
  });
}

/** The same for the job of a new sweep. */
export function checkSweepReferences(mesh: Pools, sweepFile: string): readonly Fault[] {
  const read = readSweepFile(sweepFile);
  const { job, parameters } = read.kind === "document" && isObject(read.value) ? read.value : {};
  if (!isObject(job) || !isObject(parameters)) return [];
  return checkReferences(mesh, job, Object.keys(parameters)).map((fault) => ({
    ...fault,
    path: `job.${fault.path}`,
  }));
}

export function listPoolVariables(mesh: Pools, pool: string): readonly string[] {
  return mesh?.pools?.[poolId(pool)]?.jobSettings?.env?.map(({ name }) => name) ?? [];
}
