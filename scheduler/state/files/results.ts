import type { ApplyResult } from "../../model/command.ts";
import { supports } from "../../model/format.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { indexesOf } from "../../model/index-set.ts";
import { memberId } from "../../model/job/job-array.ts";
import type { Attempt, JobRecord, JobSpec, PastAttempt } from "../../model/job/job.ts";
import { resultsKey, type NoteResultCopy, type ResultPart } from "../../model/job/results.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import type { PlanView } from "../planning/what-if.ts";

type View = Pick<PlanView, "jobs" | "array" | "arrays" | "bestTrialOf" | "files">;

/** Where the results of a job are. Empty unless it has succeeded and is not removed. */
export function resultParts(view: View, id: JobId): readonly ResultPart[] {
  const job = view.jobs.get(id);
  const last = job?.history.at(-1);
  if (job?.state.kind !== "succeeded" || job.removed !== undefined || last === undefined) return [];
  const recorded = view.files.copied.get(id)?.parts.filter(({ attempt }) => attempt === last.number);
  const byNode = new Map(recorded?.map((part) => [part.node, part]));
  return last.nodes.map(
    (node) => byNode.get(node) ?? { job: id, attempt: last.number, node, holders: [node] },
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

/**
 * The jobs, arrays and array tasks whose results are inputs of jobs that have not ended, each with the oldest such job.
 * Of a running sweep, the best trial so far is needed.
 */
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
  for (const [source, reader] of needed) {
    const best = view.bestTrialOf(source);
    for (const job of best ? [best] : jobOrTasks(view, source)) note(job, reader);
  }
  return needed;
}

/** Whether the node is in the mesh, and no scale-down can delete it. */
export function stays({ nodes, cloud }: Pick<PlanView, "nodes" | "cloud">, name: NodeId): boolean {
  const node = nodes.get(name);
  return (
    node !== undefined && node.leaving === undefined && (!cloud.machines.has(name) || node.vote !== "barred")
  );
}

/** Records the files that an attempt, which ends now, leaves on spot or autoscaled nodes, or has copied by itself. */
export function noteResultsAtRisk(
  state: State,
  { id: job, spec, history }: JobRecord,
  past: PastAttempt,
  hasOnlyLogs: boolean,
): void {
  const isEager =
    supports(state, "artifacts") && past.outcome.kind !== "retry" && !hasOnlyLogs && state.nodes.size > 1;
  const atRisk = (spec.outputs?.keep ?? 1) > 1 ? "keep" : isEager ? "eager" : "limited";
  const hasUnknownCopy = atRisk === "keep" && supports(state, "artifacts");
  const machines = past.nodes.filter(
    (node) =>
      hasUnknownCopy ||
      state.cloud.machines.has(node) ||
      (isEager && state.nodes.get(node)?.facts?.spot === true),
  );
  const hasOutput = past.startedAt !== null || past.outcome.kind === "fail";
  if (!supports(state, "evacuation") || machines.length === 0 || !hasOutput) return;
  const remembered = new Set(history.map(({ number }) => number));
  const earlier = state.files.copied.get(job)?.parts.filter(({ attempt }) => remembered.has(attempt)) ?? [];
  const added = machines.map((node): ResultPart => ({
    job,
    attempt: past.number,
    node,
    holders: [node],
    atRisk,
  }));
  state.files.put({ job, parts: [...earlier, ...added] });
}

export function noteResultCopy(state: State, { part }: NoteResultCopy): ApplyResult {
  const { job, attempt, node, lost, bytes, notCopied } = part;
  const isSame = (other: ResultPart): boolean => other.attempt === attempt && other.node === node;
  const { parts = [] } = state.files.copied.get(job) ?? {};
  const isKnownJob =
    supports(state, "artifacts") && state.jobs.has(job) && state.jobs.get(job)?.removed === undefined;
  const own = isKnownJob ? { job, attempt, node, holders: [node] } : undefined;
  const known = parts.find(isSame) ?? resultParts(state, job).find(isSame) ?? own;
  if (known === undefined) return stale(`job ${job} has no results`);
  const holders = [...new Set([...known.holders, ...part.holders])];
  const safe = { job, attempt, node, holders, ...(bytes && { bytes }), ...(notCopied && { notCopied }) };
  const unsafe =
    lost === undefined
      ? { ...known, ...safe, ...(notCopied && { atRisk: "limited" as const }) }
      : { ...safe, lost };
  const noted = holders.some((holder) => stays(state, holder)) ? safe : unsafe;
  state.files.put({ job, parts: [...parts.filter((other) => !isSame(other)), noted] });
  const copies = state.files.copies.get(resultsKey(job, attempt, node));
  if (copies !== undefined)
    state.files.putCopies({
      ...copies,
      lacking: copies.lacking.filter((name) => name !== part.holders.at(-1)),
    });
  return APPLIED;
}

function jobOrTasks(view: View, id: JobId): readonly JobId[] {
  const array = view.array(id);
  return array === undefined ? [id] : Array.from(indexesOf(array.indexes), (index) => memberId(id, index));
}
