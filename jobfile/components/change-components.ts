import type { Fault } from "../../model/fault.ts";
import { componentPath, splitComponentPath } from "../../model/job/component-path.ts";
import { separateComponents, joinComponents } from "../../model/job/component-specs.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { toShortPath } from "../../model/job/long-names.ts";
import { needsSubmit } from "../change-rules.ts";
import { changeSpec, type ChangedSpec, type SpecChange } from "../change-spec.ts";
import { OF_COMPONENT } from "../schema/job-file-schema.ts";
import { nameProperty } from "../settings.ts";
import type { Pausable } from "../text/pausable.ts";
import { placeFault, withoutRepeats } from "./component-documents.ts";
import { faultBesideComponents, faultOfWholeProperty, nameWarnings } from "./component-rules.ts";

/**
 * `changeSpec` for any stored job. One with components no longer has defaults at its top level, so a change names its
 * component. Only variables and the properties of the whole go to all.
 */
export function* changeComponents(whole: JobSpec, change: SpecChange): Pausable<ChangedSpec> {
  const { component: main, sidecars } = whole;
  if (main === undefined || sidecars === undefined)
    return change.set.map(nameProperty).includes("components")
      ? { kind: "faults", faults: [needsSubmit("components", "a job without components")] }
      : yield* changeSpec(whole, change);
  const names = [main.name, ...sidecars.map(({ name }) => name)];
  const settings = change.set.map(splitComponentPath);
  const asked = change.command === undefined ? settings : [...settings, { path: "command" }];
  const misplaced = asked.flatMap((setting) => faultOfSetting(setting, names) ?? []);
  if (misplaced.length > 0) return { kind: "faults", faults: withoutRepeats(misplaced) };

  const faults: Fault[] = [];
  const changed = new Map<string, JobSpec>();
  const warnings: (readonly [string, readonly string[]])[] = [];
  for (const one of separateComponents(whole)) {
    const name = one.component?.name ?? "";
    const set = settings.flatMap(({ component = name, path }) => (component === name ? path : []));
    const result = yield* changeSpec(one, { ...change, set });
    const wrong = result.kind === "faults" ? result.faults : faultsOfResult(result.spec, name === main.name);
    faults.push(...wrong.map((fault) => placeFault(name, fault)));
    if (result.kind === "faults") continue;
    changed.set(name, result.spec);
    warnings.push([name, result.warning === undefined ? [] : [result.warning]]);
  }
  if (faults.length > 0) return { kind: "faults", faults: withoutRepeats(faults) };
  return {
    kind: "job",
    spec: joinComponents(changed),
    warning: nameWarnings(warnings).join("; ") || undefined,
  };
}

function faultOfSetting(
  { component, path }: ReturnType<typeof splitComponentPath>,
  names: readonly string[],
): Fault | null {
  const property = nameProperty(toShortPath(path));
  const isOwn = OF_COMPONENT.includes(property);
  const choices = names.join(", ");
  if (component !== undefined) {
    if (names.includes(component))
      return isOwn ? null : faultOfWholeProperty(componentPath(component, property), property);
    return { path: componentPath(component, ""), found: "no such component", allowed: `one of ${choices}` };
  }
  if (property !== "components" && (!isOwn || property === "env")) return null;
  const setting = `components.NAME.${isOwn ? property : "PROPERTY"}=VALUE`;
  return {
    path: property,
    found: "a job with components",
    allowed: `--set ${setting}, where NAME is one of ${choices}`,
  };
}

function faultsOfResult({ alternatives, prefersSpot, ready }: JobSpec, isMain: boolean): readonly Fault[] {
  if (alternatives !== undefined) return [faultBesideComponents(prefersSpot ? "spot" : "minNodeCount")];
  return isMain && ready !== undefined
    ? [needsSubmit("ready", "the component that has the job's folder")]
    : [];
}
