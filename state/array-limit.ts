import type { JobSummary } from "../model/job/job.ts";
import type { PlanView } from "./planning/what-if.ts";

/** True while an array task has to wait for other members to end before it may start. */
export function isHeldBack(
  view: Pick<PlanView, "jobs" | "array" | "placesLeft">,
  { id, spec }: JobSummary,
): boolean {
  const array = spec.member === undefined ? undefined : view.array(spec.member.array);
  return array !== undefined && view.jobs.get(id) === undefined && view.placesLeft(array) <= 0;
}
