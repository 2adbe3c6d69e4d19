import type { Fault } from "../../model/fault.ts";
import { componentPath } from "../../model/job/component-path.ts";
import type { Entries } from "../merge-patch.ts";
import { resolveJob, type ResolvedJob, type Surroundings } from "../references/resolve-job.ts";
import { mapDocuments, placeFault, withoutRepeats } from "./component-documents.ts";

/** `resolveJob` for a job that may have components. The values of their secrets are by `componentPath`. */
export function resolveComponents(written: Entries, surroundings: Surroundings): ResolvedJob {
  const faults: Fault[] = [];
  const secretValues = new Map<string, string>();
  const leftToImage = new Set<string>();
  const job = mapDocuments(written, (one, component) => {
    const resolved = resolveJob(one, surroundings);
    if (resolved.kind === "faults") {
      faults.push(...resolved.faults.map((fault) => placeFault(component, fault)));
      return one;
    }
    for (const [name, value] of resolved.secretValues)
      secretValues.set(componentPath(component, name), value);
    for (const name of resolved.leftToImage) leftToImage.add(name);
    return resolved.job;
  });
  if (faults.length > 0) return { kind: "faults", faults: withoutRepeats(faults) };
  return { kind: "job", job, secretValues, leftToImage: [...leftToImage] };
}
