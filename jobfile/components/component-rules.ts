import type { Fault } from "../../model/fault.ts";
import { COMPONENTS_MAX } from "../../model/job/components.ts";
import { addressVariable } from "../../model/job/server.ts";
import { canonical } from "../canonical.ts";
import { isObject, type Entries } from "../merge-patch.ts";
import type { DocumentView, Report } from "../text/document-view.ts";

const ONE_SIZE = "one fixed size for each component";

/** The properties that a job with components cannot have, each with its replacement. */
const NOT_WITH_COMPONENTS = {
  array: "a sweep whose job has these components (docs/jobs/sweeps.md)",
  alternatives: `${ONE_SIZE}; for one of several kinds of GPU, write gpu: A100|H100`,
  minNodeCount: `${ONE_SIZE}, such as nodes: 2`,
  totalGpus: `${ONE_SIZE}, such as nodes: 2 and gpus: 8`,
  moveUpAfter: `${ONE_SIZE}; remove moveUpAfter`,
};

type Refused = keyof typeof NOT_WITH_COMPONENTS;

/** Whether a component with `ready` takes this default. It may idle while the others work, which is no hang. */
export function suitsServers(property: string): boolean {
  return property !== "onHang" && property !== "hangAfter";
}

export function faultBesideComponents(property: Refused | "spot"): Fault {
  const found = (what: string): string => `${what} in a job with components`;
  if (property === "spot")
    return { path: "spot", found: found('"prefer"'), allowed: "only or never, or no spot for any machine" };
  const [path, what] = property === "minNodeCount" ? ["nodes", "a range of nodes"] : [property, property];
  return { path, found: found(what), allowed: NOT_WITH_COMPONENTS[property] };
}

/** For a property inside a component that no component has for itself. */
export function faultOfWholeProperty(path: string, property: string): Fault {
  return isRefused(property)
    ? { ...faultBesideComponents(property), path }
    : { path, found: "a property of the whole job", allowed: `${property} only at the top level` };
}

/** The rules for one result of `documentsOfComponents`. */
export function componentRules(job: DocumentView, report: Report): void {
  if (!job.has("components")) return;
  const refused = [
    ...job.names.filter(isRefused),
    ...(job.text("spot") === "prefer" ? ["spot" as const] : []),
  ];
  for (const { path, found, allowed } of refused.map(faultBesideComponents)) report(path, found, allowed);
}

/** Warns of each default at the top level that all components replace, as one from an option such as `--gpus` may be. */
export function warnOfUnusedDefaults(defaults: Entries, components: Entries): readonly string[] {
  const all = Object.values(components)
    .filter(isObject)
    .map((one) => canonical(one).job);
  return Object.entries(canonical(defaults).job)
    .filter(([name, value]) => typeof value !== "object" && all.every((one) => name in one))
    .map(
      ([name]) =>
        `${name} has no effect, because each component sets its own: use --set components.NAME.${name}=VALUE`,
    );
}

/** Warns of each address in a component that differs from another's only by case. Any other may be that of a server in `after`. */
export function warnOfMisspeltAddresses(own: Entries, names: readonly string[]): readonly string[] {
  const known = names.map(addressVariable);
  const written = new Set(JSON.stringify(own).match(/GPUMESH_ADDRESS_\w+/g));
  return [...written.difference(new Set(known))].flatMap((variable) => {
    const meant = known.find((one) => one.toLowerCase() === variable.toLowerCase());
    return meant === undefined ? [] : `$${variable} is the address of no component: write $${meant}`;
  });
}

/** The faults of the components together. @param documents from `documentsOfComponents` */
export function faultsOfWhole(
  job: Entries,
  count: number,
  documents: ReadonlyMap<string, Entries>,
): readonly Fault[] {
  const faults: Fault[] = [];
  const report: Report = (path, found, allowed) => void faults.push({ path, found, allowed });
  if (count > COMPONENTS_MAX)
    report(
      "components",
      `${count} components`,
      `at most ${COMPONENTS_MAX}; for many copies of one, set its nodes`,
    );
  if (count < 2)
    report(
      "components",
      count === 0 ? "no component" : "one component",
      "2 or more; write the properties of a single program at the top level",
    );
  if (job["ready"] !== undefined)
    report("ready", "ready for a whole job with components", "ready inside each component that is a server");
  else if (count > 1 && documents.size === count && documents.values().every(({ ready }) => ready))
    report(
      "components",
      "only servers, so the job would never succeed",
      "at least one component without ready, whose end ends the job; submit a server that should live on as a job of its own",
    );
  return faults;
}

/** A warning names its component, unless all have it. */
export function nameWarnings(
  all: readonly (readonly [string | undefined, readonly string[]])[],
): readonly string[] {
  const named = all.flatMap(([name, warnings]) =>
    warnings.map((warning) =>
      all.every(([, others]) => others.includes(warning)) ? warning : `component ${name}: ${warning}`,
    ),
  );
  return [...new Set(named)];
}

function isRefused(property: string): property is Refused {
  return Object.hasOwn(NOT_WITH_COMPONENTS, property);
}
