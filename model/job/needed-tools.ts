import { EXPORT_KIND } from "./export.ts";
import type { JobSpec } from "./job.ts";
import { needsSharing, SHARED_KIND } from "./volume.ts";

/** In a node's facts, the kind that stands for a container engine. A node lists it only while it has none. */
export const CONTAINER_KIND = "container";

/** An entry of a node's `volumes` that the node lacks, with the cure. */
export interface MissingTool {
  readonly kind: string;
  readonly missing: string;
}

type Needs = Pick<
  JobSpec,
  | "volumes"
  | "sharedWorkingDirectory"
  | "onOneMachine"
  | "nodeCount"
  | "component"
  | "resumeBucket"
  | "container"
>;

/** The kinds in a node's facts that the job needs. */
export function listNeededTools(job: Needs): readonly string[] {
  const kinds = new Set<string>();
  if (job.container !== undefined) kinds.add(CONTAINER_KIND);
  if (job.resumeBucket !== undefined) kinds.add(EXPORT_KIND);
  if (needsSharing(job) && !job.onOneMachine) kinds.add(SHARED_KIND);
  for (const { kind } of job.volumes ?? []) kinds.add(kind);
  return [...kinds];
}

/** @param cures the kinds that a node lacks */
export function findMissingTools(cures: ReadonlyMap<string, string>, job: Needs): readonly MissingTool[] {
  return listNeededTools(job).flatMap((kind) => {
    const missing = cures.get(kind);
    return missing === undefined ? [] : { kind, missing };
  });
}

const PURPOSES: Readonly<Record<string, string>> = {
  [CONTAINER_KIND]: "run containers",
  [EXPORT_KIND]: "resume from a bucket",
  [SHARED_KIND]: "share a folder",
};

/** The end of a sentence that begins with a node's name. */
export function describeMissingTools(tools: readonly MissingTool[]): string {
  const clauses = tools.map(({ kind, missing }) => {
    const purpose = PURPOSES[kind] ?? `mount ${kind} volumes`;
    return `cannot ${purpose}: ${missing}${kind === SHARED_KIND ? ", or submit the job with --no-shared" : ""}`;
  });
  return clauses.join("; ");
}
