// Converts between the one spec of a job with components and the specs of its components.
import type { z } from "zod";
import { defined } from "../defined.ts";
import type { JobId } from "../ids.ts";
import { PROPERTY_ROWS } from "./job-properties.ts";
import { componentProperties } from "./job-spec.ts";
import type { JobSpec } from "./job.ts";

type OwnProperties = z.infer<typeof componentProperties>;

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

/** The reverse of `joinComponents`: a whole spec for each component, the main one first. A plain job is its only component. */
export function separateComponents(whole: JobSpec): readonly JobSpec[] {
  const { sidecars, ...main } = whole;
  if (sidecars === undefined) return [whole];
  const common = Object.entries(main).filter(([name]) => !(name in componentProperties.shape));
  const others = sidecars.map(
    ({ name, ...own }) => ({ ...Object.fromEntries(common), ...own, component: { name } }) as JobSpec,
  );
  return [main, ...others];
}

/** Changes each component as a job of its own. Only the main one's result counts for the properties of the whole. */
export function mapComponents(whole: JobSpec, change: (one: JobSpec) => JobSpec): JobSpec {
  if (whole.sidecars === undefined) return change(whole);
  return joinComponents(
    new Map(separateComponents(whole).map((one) => [one.component?.name ?? "", change(one)])),
  );
}

/** The job with what its submitter's client has attached. The Python environment goes to each component that can take one. */
export function withSubmitterFacts(spec: JobSpec, facts: Partial<JobSpec> = {}): JobSpec {
  if (spec.sidecars === undefined) return { ...spec, ...facts };
  const { pythonEnvironment: _, uploadedEnvironment: __, ...ofWhole } = facts;
  return mapComponents(spec, (one) => ({ ...one, ...(hasOwnEnvironment(one) ? ofWhole : facts) }));
}

export function hasOwnEnvironment({ container, setup }: Pick<JobSpec, "container" | "setup">): boolean {
  return container !== undefined || setup !== undefined;
}

function pickOwn(spec: JobSpec): OwnProperties {
  return Object.fromEntries(Object.entries(spec).filter(([name]) => OWN.includes(name))) as OwnProperties;
}
