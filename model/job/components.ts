// Each component of a job is a job record of its own. The main component, the first that is no server, has the job's number and
// stands for the whole: in the queue, for dependencies, and with the folder and the checkpoint. Its sidecars have the next numbers.
import type { z } from "zod";
import { defined } from "../defined.ts";
import { jobId, type JobId, type PoolId } from "../ids.ts";
import { PROPERTY_ROWS } from "./job-properties.ts";
import { componentProperties } from "./job-spec.ts";
import type { JobSpec, JobRecord } from "./job.ts";

export const COMPONENTS_MAX = 16;

/** The properties that a sidecar has for itself, with its name. */
export type Sidecar = NonNullable<JobSpec["sidecars"]>[number];

type OwnProperties = z.infer<typeof componentProperties>;

type Numbered = { readonly id: JobId; readonly spec: Pick<JobSpec, "component"> };

const OWN: readonly string[] = Object.keys(componentProperties.shape);

const NOT_INHERITED = new Set([
  ...OWN,
  ...PROPERTY_ROWS.flatMap(([name, row]) => (row.mainOnly ? name : [])),
]);

/**
 * One spec for a job with components, from a whole spec for each of them, by name and in the order of the file. These may differ
 * only in `componentProperties`. Throws if all are servers.
 */
export function joinComponents(components: ReadonlyMap<string, JobSpec>): JobSpec {
  const [name, main] = components.entries().find(([, spec]) => spec.ready === undefined) ?? [];
  if (name === undefined || main === undefined) throw new Error("a job is checked, and has only servers");
  const sidecars = [...components].flatMap(([other, spec]) =>
    other === name ? [] : { ...pickOwn(spec), name: other },
  );
  return { ...main, component: { name }, sidecars };
}

/** The spec of each component as its nodes run it, the main one first. A plain job is its only component. */
export function splitComponents(whole: JobSpec, id: JobId): readonly [JobSpec, ...JobSpec[]] {
  const { sidecars, ...main } = whole;
  if (sidecars === undefined) return [whole];
  const inherited = Object.fromEntries(Object.entries(main).filter(([name]) => !NOT_INHERITED.has(name)));
  const others = sidecars.map(({ name, ...own }, nth) => {
    const sharesPool = [main, ...sidecars.slice(0, nth)].some(({ pool }) => pool === own.pool) || undefined;
    return { ...inherited, ...own, component: defined({ name, main: id, sharesPool }) } as JobSpec;
  });
  return [main, ...others];
}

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

function pickOwn(spec: JobSpec): OwnProperties {
  return Object.fromEntries(Object.entries(spec).filter(([name]) => OWN.includes(name))) as OwnProperties;
}
