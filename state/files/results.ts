import type { ApplyResult } from "../../model/command.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { indexesOf } from "../../model/index-set.ts";
import { memberId } from "../../model/job/job-array.ts";
import {
  isTerminal,
  type Attempt,
  type JobRecord,
  type Part,
  type PastAttempt,
} from "../../model/job/job.ts";
import { findLastRun } from "../../model/job/last-run.ts";
import { resultsKey, type NoteResultCopy, type ResultPart } from "../../model/job/results.ts";
import { hasNotice } from "../../model/node/node.ts";
import { isPermanent } from "../artifacts/placement.ts";
import { listRecords } from "../components.ts";
import { APPLIED, stale } from "../refusal.ts";
import type { State } from "../state.ts";
import type { PlanView } from "../planning/what-if.ts";
import { hasTrialsLeft } from "../../model/job/sweep.ts";
import type { StateView } from "../state-view.ts";
import { mapSources } from "./chains.ts";

type View = Pick<PlanView, "jobs" | "array" | "files">;

/** Where the results of a job are, with all its components. Empty unless it has run and ended, and is not removed. */
export function resultParts(view: View, id: JobId): readonly ResultPart[] {
  const [job, own] = [view.jobs.get(id), listOwnResults(view, id)];
  if (job?.spec.component === undefined || own.length === 0) return own;
  return listRecords(view, job).flatMap((record) => listOwnResults(view, record.id));
}

function listOwnResults(view: View, id: JobId): readonly ResultPart[] {
  const job = view.jobs.get(id);
  const last = job && isTerminal(job.state) && job.removed === undefined ? findLastRun(job) : undefined;
  if (last === undefined) return [];
  const recorded = view.files.copied.get(id)?.parts.filter(({ attempt }) => attempt === last.number);
  const byNode = new Map(recorded?.map((part) => [part.node, part]));
  return last.nodes.map(
    (node) => byNode.get(node) ?? { job: id, attempt: last.number, node, holders: [node] },
  );
}

/**
 * The jobs, arrays and array tasks whose results are inputs of jobs or sweeps that have not ended, each with the oldest one.
 * Of a running sweep, the best trial so far is needed.
 */
export function neededInputs(view: StateView): ReadonlyMap<JobId, JobId> {
  const arrays = Iterator.from(view.arrays()).filter(
    ({ cancelled, together }) => cancelled === null && together.length > 0,
  );
  const needed = new Map<JobId, JobId>();
  const note = (source: JobId, reader: JobId): void => {
    if (reader < (needed.get(source) ?? Infinity)) needed.set(source, reader);
  };
  const readers = [...view.files.readers.values(), ...arrays];
  for (const { id, spec } of readers) for (const source of spec.inputsFrom ?? []) note(source, id);
  for (const { id, spec } of readers) if (spec.resumes?.isAwaited) note(spec.resumes.job, id);
  for (const { id, inputsFrom = [] } of view.sweeps.values().filter(hasTrialsLeft))
    for (const source of inputsFrom) note(source, id);
  for (const [source, reader] of needed) {
    const best = view.bestTrialOf(source);
    for (const job of best ? [best] : jobOrTasks(view, source)) note(job, reader);
  }
  // Between two trials, the first stands for those that will come.
  const trials = view.sweeps
    .values()
    .filter(hasTrialsLeft)
    .flatMap(({ id }) => view.trialsOf(id).values().take(1));
  for (const [source, reader] of mapSources(view, [...readers, ...trials])) note(source, reader);
  return needed;
}

/** Records the files that an attempt, which ends now, leaves on spot or autoscaled nodes, has copied by itself, or wants copied. */
export function noteResultsAtRisk(
  state: State,
  { id: job, spec }: JobRecord,
  past: PastAttempt,
  { parts }: Attempt,
): void {
  const hasOnlyLogs = parts.every(({ progress }) => "noResults" in progress);
  const isEager = past.outcome.kind !== "retry" && !hasOnlyLogs;
  const atRisk = (spec.outputs?.keep ?? 1) > 1 ? "keep" : isEager ? "eager" : "limited";
  const isAtRisk = ({ node }: Part): boolean =>
    atRisk === "keep" ||
    state.cloud.machines.has(node) ||
    (!hasOnlyLogs && state.nodes.get(node)?.facts?.spot === true);
  const wantsCopy = (part: Part): boolean =>
    spec.outputs === undefined &&
    isEager &&
    part.progress.kind !== "lost" &&
    !isExpendable(state, past, part);
  const machines = parts.filter((part) => isAtRisk(part) || wantsCopy(part));
  const hasOutput = past.startedAt !== null || past.outcome.kind === "fail";
  if (machines.length === 0 || !hasOutput) return;
  const earlier = state.files.copied.get(job)?.parts ?? [];
  const added = machines.map((part): ResultPart => {
    const own = { job, attempt: past.number, node: part.node };
    // The node has reported the copies that `outputs.keep` has made.
    const id = resultsKey(job, past.number, part.node);
    const holders = [part.node, ...(state.files.copies.get(id)?.added ?? [])];
    state.files.removeCopies(id);
    const isSafe = holders.length > 1 && holders.some((holder) => isPermanent(state, holder));
    return {
      ...own,
      holders,
      ...(!isSafe && isAtRisk(part) && { atRisk }),
      ...(wantsCopy(part) && { wantsCopy: true }),
      ...(isExpendable(state, past, part) && { isExpendable: true }),
    };
  });
  state.files.put({ job, parts: [...earlier, ...added] });
}

/** As in `ResultPart`. */
function isExpendable(
  { nodes }: State,
  { outcome, startedAt }: PastAttempt,
  { node, progress }: Part,
): boolean {
  const hasLostNode = progress.kind === "lost" || hasNotice(nodes.get(node));
  return "noResults" in progress || startedAt === null || (outcome.kind === "retry" && hasLostNode);
}

export function noteResultCopy(state: State, { part, others = [] }: NoteResultCopy): ApplyResult {
  const noted = [part, ...others].filter((one) => notePart(state, one));
  return noted.length > 0 ? APPLIED : stale(`job ${part.job} has no results`);
}

/** False if its job is removed. */
function notePart(state: State, part: ResultPart): boolean {
  const { job, attempt, node, lost, bytes, notCopied, noSpaceOn } = part;
  const isSame = (other: ResultPart): boolean => other.attempt === attempt && other.node === node;
  const { parts = [] } = state.files.copied.get(job) ?? {};
  const isKnownJob = state.jobs.has(job) && state.jobs.get(job)?.removed === undefined;
  const own: ResultPart | undefined = isKnownJob ? { job, attempt, node, holders: [node] } : undefined;
  const known = parts.find(isSame) ?? listOwnResults(state, job).find(isSame) ?? own;
  if (known === undefined) return false;
  const others = parts.filter((other) => !isSame(other));
  if (noSpaceOn !== undefined) {
    state.files.put({ job, parts: [...others, { ...known, noSpaceOn }] });
    return true;
  }
  if (part.isEmpty) {
    const { wantsCopy: _, ...unwanted } = known;
    state.files.put({ job, parts: [...others, { ...unwanted, isExpendable: true }] });
    return true;
  }
  const isNamed = (name: NodeId): boolean => name === node || state.nodes.has(name);
  const holders = [...new Set([...known.holders, ...part.holders])].filter(isNamed);
  const hasUnreadable = known.hasUnreadable ?? part.hasUnreadable;
  const safe = {
    job,
    attempt,
    node,
    holders,
    ...(bytes && { bytes }),
    ...(notCopied && { notCopied }),
    ...(hasUnreadable && { hasUnreadable }),
    ...(known.wantsCopy && { wantsCopy: known.wantsCopy }),
    ...(known.isExpendable && { isExpendable: known.isExpendable }),
  };
  const unsafe =
    lost === undefined
      ? { ...known, ...safe, ...(notCopied && { atRisk: "limited" as const }) }
      : { ...safe, lost };
  const noted = holders.some((holder) => isPermanent(state, holder)) ? safe : unsafe;
  state.files.put({ job, parts: [...others, noted] });
  const copies = state.files.copies.get(resultsKey(job, attempt, node));
  if (copies !== undefined)
    state.files.putCopies({
      ...copies,
      lacking: copies.lacking.filter((name) => name !== part.holders.at(-1)),
    });
  return true;
}

export function jobOrTasks(view: View, id: JobId): readonly JobId[] {
  const array = view.array(id);
  return array === undefined ? [id] : Array.from(indexesOf(array.indexes), (index) => memberId(id, index));
}
