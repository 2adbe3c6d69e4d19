// Each component of a job is a job record of its own. The main component, the first that is no server, has the job's number and
// stands for the whole: in the queue, for dependencies, and with the folder and the checkpoint. Its sidecars have the next numbers.
import { jobId, type JobId, type PoolId } from "../ids.ts";
import type { JobSpec, JobRecord } from "./job.ts";

export const COMPONENTS_MAX = 16;

/** The properties that a sidecar has for itself, with its name. */
export type Sidecar = NonNullable<JobSpec["sidecars"]>[number];

type Numbered = { readonly id: JobId; readonly spec: Pick<JobSpec, "component"> };

/** The spec of each component of the job, the main one first. */
export function listComponents<Spec extends Pick<JobSpec, "sidecars">>(
  spec: Spec,
): readonly (Spec | Sidecar)[] {
  return spec.sidecars === undefined ? [spec] : [spec, ...spec.sidecars];
}

/** The pools of all components, each once. */
export function listPools(spec: Pick<JobSpec, "pool" | "sidecars">): readonly PoolId[] {
  return spec.sidecars === undefined
    ? [spec.pool]
    : [...new Set(listComponents(spec).map(({ pool }) => pool))];
}

/** The whole job as one of its pools sees it, for the rules and shares of that pool. */
export function asInPool(job: JobRecord, pool: PoolId): JobRecord {
  return job.spec.pool === pool ? job : { ...job, spec: { ...job.spec, pool } };
}

/** @param nth from 0 */
export function sidecarId(main: JobId, nth: number): JobId {
  return jobId(main + 1 + nth);
}

export function isSidecar({ spec }: Pick<Numbered, "spec">): boolean {
  return spec.component?.main !== undefined;
}

/** The number of the whole job. */
export function mainId({ id, spec }: Numbered): JobId {
  return spec.component?.main ?? id;
}

/** As users write it: `12+gen` for a component, and else the number. */
export function nameComponent(job: Numbered): string {
  const { component } = job.spec;
  return component === undefined ? String(job.id) : `${mainId(job)}+${component.name}`;
}

/** Says which component a reason is about. */
export function inComponent({ spec: { component } }: Pick<Numbered, "spec">, reason: string): string {
  return component === undefined ? reason : `component ${component.name}: ${reason}`;
}

/** A limit on running jobs counts a job once in each of its pools. */
export function countsAsJob({ component }: Pick<JobSpec, "component">): boolean {
  return component?.sharesPool === undefined;
}
