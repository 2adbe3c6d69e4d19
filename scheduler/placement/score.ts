import type { JobSpec } from "../../model/job/job.ts";
import type { Traits } from "../../state/planning/free-capacity.ts";

/**
 * Compares two nodes that both fit: negative where `a` is better, positive where `b` is better, 0 where they are
 * equal.
 */
export type Score = (a: Traits, b: Traits, spec: JobSpec) => number;
