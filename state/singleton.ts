import type { JobId } from "../model/ids.ts";
import type { Submission, Wait } from "../model/job/job.ts";
import type { StateView } from "./state-view.ts";

/**
 * The job for whose end a singleton waits next: the newest of its user and name that is earlier, or is a singleton whose turn
 * has come, as a requeued job may find one. The singleton looks again at that end, so a chain of n jobs stores n entries.
 */
export function findNamesake(view: StateView, one: Submission): readonly Wait[] {
  if (one.spec.singleton !== true) return [];
  const own = one.spec.member?.array ?? one.id;
  let newest: JobId | undefined;
  for (const id of view.namesakesOf(one)) {
    if (id < (newest ?? 0)) continue;
    const job = view.liveJob(id);
    const whole = job?.spec.member?.array ?? id;
    const waitsFor = job?.state.kind === "queued" ? job.state.waitsFor : view.array(id)?.waitsFor;
    const hasTurn = (job ?? view.array(id))?.spec.singleton === true && waitsFor === undefined;
    if (whole < own || (whole > own && hasTurn)) newest = id;
  }
  return newest === undefined ? [] : [{ rule: "after", job: newest, singleton: true }];
}
