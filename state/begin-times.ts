import type { ApplyResult } from "../model/command.ts";
import type { BeginDue } from "../model/job/job-change.ts";
import type { PlanView } from "./planning/what-if.ts";
import { APPLIED, stale } from "./refusal.ts";
import type { State } from "./state.ts";
import { moveJob } from "./transition.ts";

type View = Pick<PlanView, "waitingToBegin">;

/** One command handles at most this many jobs and arrays. Another command handles the rest. */
const DUE_AT_ONCE_MAX = 1_000;

/** Unix ms; null if nothing waits for its begin time. */
export function nextBeginTime(view: View): number | null {
  const [first] = view.waitingToBegin();
  return first?.spec.begin ?? null;
}

export function beginTimesDue(view: View, now: number): readonly BeginDue[] {
  return (nextBeginTime(view) ?? Infinity) <= now ? [{ kind: "beginDue", at: now }] : [];
}

export function beginDue(state: State, { at }: BeginDue): ApplyResult {
  const due = Iterator.from(state.waitingToBegin())
    .take(DUE_AT_ONCE_MAX)
    .filter(({ spec }) => (spec.begin ?? Infinity) <= at)
    .toArray();
  if (due.length === 0) return stale("no begin time has come");
  for (const one of due) {
    const { begin: _, ...spec } = one.spec;
    const [array, job] = [state.array(one.id), state.liveJob(one.id)];
    if (array !== undefined) state.putArray({ ...array, spec });
    if (job?.state.kind === "queued") moveJob(state, { ...job, spec, state: { ...job.state, since: at } });
  }
  return APPLIED;
}
