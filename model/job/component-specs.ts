// A job with components before it is queued, when its sidecars have no records yet.
import { componentProperties } from "./job-spec.ts";
import { joinComponents } from "./components.ts";
import type { JobSpec } from "./job.ts";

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
