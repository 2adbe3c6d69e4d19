import type { JobId } from "../../../model/ids.ts";
import { indexesOf } from "../../../model/index-set.ts";
import { memberId, type JobArray } from "../../../model/job/job-array.ts";
import { isTerminal, type JobState, type JobSummary, type SpecSummary } from "../../../model/job/job.ts";
import { hasTrialsLeft, type Sweep } from "../../../model/job/sweep.ts";
import { endOf } from "../../../state/dependencies.ts";
import type { Store } from "../../state-store/store.ts";
import { stateOfArray, stateOfGroup } from "../../../state/array-outcome.ts";
import { isSidecar } from "../../../model/job/components.ts";
import { listRecords } from "../../../state/components.ts";

type StateView = ReturnType<Store["view"]>;

/** A job, array or sweep, with the values by which a search filters and sorts. */
export type Entry = {
  readonly name: string;
  readonly state: JobState["kind"];
  /** For a sweep, that of its first trial, if it has one. */
  readonly spec: SpecSummary | undefined;
  /** Undefined if it has not started. */
  readonly run: Run | undefined;
} & (
  | { readonly kind: "job"; readonly record: JobSummary }
  | { readonly kind: "array"; readonly record: JobArray }
  | { readonly kind: "sweep"; readonly record: Sweep }
);

interface Run {
  readonly from: number;
  readonly until: number;
}

/** All jobs that have a record, without sidecars, and all arrays and sweeps. Each of these comes after its tasks or trials. */
export function* allEntries(view: StateView, now: number): Generator<Entry> {
  const runs = new Map<JobId, Run>();
  for (const id of view.jobNumbers()) {
    const record = view.jobs.get(id) ?? view.array(id);
    if (record === undefined || isSidecar(record)) continue;
    const { spec } = record;
    if ("together" in record) {
      yield {
        kind: "array",
        record,
        name: spec.name,
        state: stateOfArray(view, record),
        spec,
        run: runs.get(id),
      };
      continue;
    }
    const entry = spec.component === undefined ? jobEntry(record, now) : wholeEntry(view, record, now);
    const group = groupOf(spec);
    if (group !== undefined && entry.run !== undefined) runs.set(group, cover(entry.run, runs.get(group)));
    yield entry;
  }
  for (const record of view.sweeps.values()) {
    const { id, name } = record;
    const spec = view.trialsOf(id).get(0)?.spec;
    yield { kind: "sweep", record, name, state: stateOfSweep(view, record), spec, run: runs.get(id) };
  }
}

export function* taskEntries(view: StateView, { id, indexes }: JobArray, now: number): Generator<Entry> {
  for (const index of indexesOf(indexes)) {
    const task = view.job(memberId(id, index));
    if (task !== undefined) yield jobEntry(task, now);
  }
}

/** The array of a task, or the sweep of a trial. */
export function groupOf({ member, trial }: SpecSummary): JobId | undefined {
  return member?.array ?? trial?.sweep;
}

export function elapsedMs({ run }: Entry): number {
  return run === undefined ? 0 : Math.max(0, run.until - run.from);
}

function jobEntry(record: JobSummary, now: number): Entry {
  const { spec, state, history } = record;
  const from = "startedAt" in state ? state.startedAt : history.at(-1)?.startedAt;
  const until = "startedAt" in state ? now : history.at(-1)?.endedAt;
  const run = from && until ? { from, until } : undefined;
  return { kind: "job", record, name: spec.name, state: state.kind, spec, run };
}

/** A job with components runs from the start of the first. */
function wholeEntry(view: StateView, main: JobSummary, now: number): Entry {
  const runs = listRecords(view, main).flatMap((record) => jobEntry(record, now).run ?? []);
  return {
    ...jobEntry(main, now),
    run: runs.reduce<Run | undefined>((all, run) => cover(run, all), undefined),
  };
}

function cover(a: Run, b = a): Run {
  return { from: Math.min(a.from, b.from), until: Math.max(a.until, b.until) };
}

function stateOfSweep(view: StateView, sweep: Sweep): JobState["kind"] {
  if (endOf(view, sweep.id) === "succeeded") return "succeeded";
  const states = new Set<JobState["kind"]>();
  for (const { state, stoppedEarly } of view.trialsOf(sweep.id).values())
    if (!(stoppedEarly && isTerminal(state))) states.add(state.kind);
  if (hasTrialsLeft(sweep)) states.add("queued");
  else if (sweep.next < sweep.trials) states.add("cancelled");
  return stateOfGroup(states);
}
