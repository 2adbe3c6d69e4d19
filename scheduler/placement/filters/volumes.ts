import { describeMissingTools, findMissingTools } from "../../../model/job/needed-tools.ts";
import type { Filter } from "../filter.ts";

/**
 * A node has the programs that mount the job's volumes and its shared folder, fetch its checkpoint from a bucket, and run its container.
 * One that does not say what it lacks is not refused: it refuses the job itself.
 */
export const volumes: Filter = {
  name: "volumes",
  check: ({ kind }, { spec }) =>
    kind === null || kind.missing.size === 0 || findMissingTools(kind.missing, spec).length === 0,
  explain: ({ traits: { kind } }, { spec }) =>
    kind === null ? "can mount its volumes" : describeMissingTools(findMissingTools(kind.missing, spec)),
};
