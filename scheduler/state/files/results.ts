import type { ApplyResult } from "../../model/command.ts";
import type { JobId } from "../../model/ids.ts";
import { indexesOf } from "../../model/index-set.ts";
import { memberId } from "../../model/job/job-array.ts";
import type { Attempt, JobSpec } from "../../model/job/job.ts";
import type { NoteResultCopy, ResultPart } from "../../model/job/results.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import type { PlanView } from "../supposition.ts";

type View = Pick<PlanView, "jobs" | "array" | "arrays" | "files">;

/** Where the results of a job are. Empty unless it has succeeded and is not removed. */
export function resultParts(view: View, id: JobId): readonly ResultPart[] {
  const job = view.jobs.get(id);
  const last = job?.history.at(-1);
  if (job?.state.kind !== "succeeded" || job.removed !== undefined || last === undefined) return [];
  return (
    view.files.copied.get(id)?.parts ??
    last.nodes.map((node) => ({ job: id, attempt: last.number, node, holders: [node] }))
  );
}

/** The inputs of an attempt that is placed now. An array that lacks the results of any task has no parts. */
export function locateInputs(view: View, { inputsFrom }: JobSpec): Pick<Attempt, "inputs"> {
  const inputs = inputsFrom?.map((job) => {
    const tasks = jobOrTasks(view, job).map((task) => resultParts(view, task));
    return { job, parts: tasks.some((parts) => parts.length === 0) ? [] : tasks.flat() };
  });
  return inputs === undefined ? {} : { inputs };
}

/** The jobs, arrays and array tasks whose results are inputs of jobs that have not ended, each with the oldest such job. */
export function neededInputs(view: View): ReadonlyMap<JobId, JobId> {
  const arrays = Iterator.from(view.arrays()).filter(
    ({ cancelled, together }) => cancelled === null && together.length > 0,
  );
  const needed = new Map<JobId, JobId>();
  const note = (source: JobId, reader: JobId): void => {
    if (reader < (needed.get(source) ?? Infinity)) needed.set(source, reader);
  };
  for (const { id, spec } of [...view.files.readers.values(), ...arrays])
    for (const source of spec.inputsFrom ?? []) note(source, id);
  for (const [source, reader] of needed) for (const task of jobOrTasks(view, source)) note(task, reader);
  return needed;
}

export function noteResultCopy(state: State, { part: { job, node, holders } }: NoteResultCopy): ApplyResult {
  const known = resultParts(state, job);
  if (known.length === 0) return stale(`job ${job} has no results`);
  const parts = known.map((part) =>
    part.node === node ? { ...part, holders: [...new Set([...part.holders, ...holders])] } : part,
  );
  state.files.put({ job, parts });
  return APPLIED;
}

function jobOrTasks(view: View, id: JobId): readonly JobId[] {
  const array = view.array(id);
  return array === undefined ? [id] : Array.from(indexesOf(array.indexes), (index) => memberId(id, index));
}
