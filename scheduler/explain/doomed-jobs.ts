import { given } from "../../model/defined.ts";
import type { JobId } from "../../model/ids.ts";
import { contains } from "../../model/index-set.ts";
import { formatJobNumber } from "../../model/job/advised-commands.ts";
import { listOwnDependencies, memberId } from "../../model/job/job-array.ts";
import type { Wait } from "../../model/job/job.ts";
import { NEW_JOB } from "../../model/job/rerun-line.ts";
import { shellWord } from "../../model/text/shell-word.ts";
import type { StateView } from "../../state/state-view.ts";
import { endOf, followedMembers } from "../../state/dependencies.ts";

const NAMED_MAX = 5;

/**
 * Names the waiting jobs and arrays that a cancel of this job cancels too; undefined for none.
 *
 * @param isReplaced a new job takes the place of this one; `NEW_JOB` stands for its number
 * @param isSeen the jobs of other workspaces are not named
 */
export function describeDoomed(
  view: StateView,
  id: JobId,
  isReplaced: boolean,
  isSeen: (workspace: string | undefined) => boolean = () => true,
): string | undefined {
  const all = findDependents(view, id);
  const isInDoomedArray = (other: JobId): boolean =>
    given(view.job(other)?.spec.member, ({ array }) => all.has(array)) === true;
  // The loop also visits the jobs that it adds.
  for (const other of all)
    if (!isInDoomedArray(other)) for (const next of findDependents(view, other)) all.add(next);
  const doomed = [...all].filter((other) => !isInDoomedArray(other)).toSorted((a, b) => a - b);
  if (doomed.length === 0) return undefined;
  const named = doomed
    .filter((other) => isSeen((view.job(other) ?? view.array(other))?.spec.workspace))
    .slice(0, NAMED_MAX);
  const [first] = named;
  if (first === undefined) return "jobs that need its success in other workspaces will be cancelled too";
  const names = named.map((other) => nameJob(view, other));
  const more = doomed.length > named.length ? ` and ${doomed.length - named.length} more` : "";
  const subject = doomed.length === 1 ? `job ${names[0]} needs` : `jobs ${names.join(", ")}${more} need`;
  const fate = `${subject} its success, and will be cancelled too`;
  const settings = listSettings(view, first, id, isReplaced);
  if (settings.length === 0) return fate;
  const options = settings.map((setting) => `--set ${shellWord(setting)}`).join(" ");
  // The inputs of a job that runs in place are stored as a plain dependency.
  const when = isReplaced ? "after the new job" : `anyway, if it needs no files of job ${nameJob(view, id)}`;
  return `${fate}; to run job ${names[0]} ${when}: gpumesh job rerun ${names[0]} ${options}`;
}

/** The waiting jobs and arrays that need the success of this job itself. */
function findDependents(view: StateView, id: JobId): Set<JobId> {
  const { member } = view.job(id)?.spec ?? {};
  const tasks = followedMembers(view, id).filter((task) => endOf(view, task) === "open");
  const ending = new Set([id, member?.array ?? id, ...tasks]);
  const dependents = new Set([...ending].flatMap((one) => [...view.dependentsOf(one)]));
  return new Set(
    [...dependents].flatMap((other) =>
      listWaits(view, other).flatMap(({ rule, job, indexes = [] }) => {
        if (!ending.has(job)) return [];
        if (rule === "afterok") return other;
        if (rule !== "aftercorr") return [];
        if (member === undefined) return other;
        const task = memberId(other, member.index);
        return contains(indexes, member.index) && !view.jobs.has(task) ? task : [];
      }),
    ),
  );
}

function listWaits(view: StateView, id: JobId): readonly Wait[] {
  const [state, array] = [view.liveJob(id)?.state, view.array(id)];
  const { waitsFor = [] } = state?.kind === "queued" ? state : array?.cancelled === null ? array : {};
  return waitsFor;
}

/**
 * The changes with which a rerun of the doomed job no longer needs the cancelled one, however far that has stopped. Empty
 * if it would lack its inputs, or would no longer wait for the other tasks of an array.
 */
function listSettings(
  view: StateView,
  doomed: JobId,
  cancelled: JobId,
  isReplaced: boolean,
): readonly string[] {
  const { spec } = view.liveJob(doomed) ?? view.array(doomed) ?? {};
  const whole = view.job(cancelled)?.spec.member?.array;
  const needsWhole = listWaits(view, doomed).some(({ rule, job }) => rule === "afterok" && job === whole);
  if (spec === undefined || spec.trial !== undefined || needsWhole) return [];
  const isGone = (job: JobId): boolean =>
    job === cancelled || job === whole || view.job(job)?.spec.member?.array === cancelled;
  // A task runs again as the only task of a new array.
  const rename = (job: JobId): string => nameJob(view, job).replace(/^\d+/, isGone(job) ? NEW_JOB : "$&");
  const { inputsFrom = [] } = given(spec.member, ({ array }) => view.array(array)?.spec) ?? spec;
  const hasInputs = inputsFrom.some(isGone);
  if (hasInputs && !isReplaced) return [];
  const own = listOwnDependencies(spec);
  const after = own
    .filter(({ job }) => isReplaced || !isGone(job))
    .map(({ rule, job }) => `${rule}:${rename(job)}`);
  return [
    ...(own.some(({ job }) => isGone(job))
      ? [`after=${JSON.stringify(after.length > 0 ? after : null)}`]
      : []),
    ...(hasInputs ? [`inputsFrom=${JSON.stringify(inputsFrom.map(rename))}`] : []),
  ];
}

function nameJob(view: StateView, id: JobId): string {
  return formatJobNumber(view.job(id) ?? { id, spec: {} });
}
