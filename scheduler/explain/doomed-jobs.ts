import type { JobId } from "../model/ids.ts";
import type { StateView } from "../state/state-view.ts";

const NAMED_MAX = 5;

/** Names the waiting jobs and arrays that a cancel of this job cancels too; undefined for none. */
export function describeDoomed(view: StateView, id: JobId): string | undefined {
  const ending = [id, view.job(id)?.spec.member?.array ?? id];
  const doomed = [...new Set(ending.flatMap((one) => [...view.dependentsOf(one)]))].filter((other) => {
    const state = view.liveJob(other)?.state;
    const array = view.array(other);
    const { waitsFor = [] } = state?.kind === "queued" ? state : array?.cancelled === null ? array : {};
    return waitsFor.some(({ rule, job }) => rule === "afterok" && ending.includes(job));
  });
  const [first] = doomed;
  if (first === undefined) return undefined;
  const more = doomed.length > NAMED_MAX ? ` and ${doomed.length - NAMED_MAX} more` : "";
  const subject =
    doomed.length === 1 ? `job ${first} needs` : `jobs ${doomed.slice(0, NAMED_MAX).join(", ")}${more} need`;
  return `${subject} its success, and will be cancelled too; to run one all the same: gpumesh job rerun ${first}`;
}
