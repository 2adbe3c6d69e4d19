import type { JobId, NodeId } from "../../model/ids.ts";
import { dropsSaves, saysItResumes } from "../../model/job/declared-saves.ts";
import { isDeferred } from "../../model/job/job-change.ts";
import type { JobRecord, JobSpec } from "../../model/job/job.ts";
import { forbidsRequeue } from "../../model/job/no-requeue.ts";
import type { NodeRecord } from "../../model/node/node.ts";
import { describeReservation } from "../../model/node/reservation.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { Draft } from "../placement/draft.ts";
import { findPlacement } from "../placement/gang.ts";
import { isGone } from "../../state/finish.ts";
import { findStopFor, listPlannedStops, type PlannedStop } from "../../state/nodes/planned-stops.ts";
import type { StateView } from "../../state/state-view.ts";
import { Visibility } from "../../state/visibility.ts";
import { asSubmitted } from "./decision.ts";
import { listWholeJobs } from "./components.ts";

const JOBS_NAMED_MAX = 10;

/** The first planned stop that the job may meet on these nodes, by default its own; undefined for none. */
export function warnOfPlannedStop(
  view: StateView,
  job: JobRecord,
  now: number,
  nodes = listOwnNodes(job),
): string | undefined {
  const records = nodes.flatMap((id) => view.nodes.get(id) ?? []);
  const coming = records.flatMap((node) => {
    const stop = findStopFor(listPlannedStops(node), job, now);
    return stop === null || stop.at <= now ? [] : [{ node, stop }];
  });
  const [first] = coming.toSorted((a, b) => a.stop.at - b.stop.at);
  if (first === undefined) return undefined;
  const cause = describeCause(first.node, first.stop, new Visibility(view, job.spec.workspace));
  return `node ${first.node.id} ${cause}; if the job still runs then, it ${describeFate(job)}`;
}

/** The same for a new job that could start at once. A submit pays for that placement only while a reservation is to come. */
export function warnNewJobOfStop(
  view: StateView,
  spec: JobSpec,
  user: string,
  now: number,
): string | undefined {
  if (!Iterator.from(view.reservedNodes()).some(({ reservation }) => !reservation?.hasBegun))
    return undefined;
  const job = asSubmitted(view, spec, user, now);
  if (isDeferred(job) || "waitsFor" in job.state) return undefined;
  const placement = findPlacement(new Draft(view, now), job);
  if (placement.kind === "waits") return undefined;
  const nodes = placement.parts.map(({ node }) => node);
  const warning = warnOfPlannedStop(view, job, now, nodes);
  return warning && `the job may start on a node that it has to leave: ${warning}`;
}

/** The same for one task of the array, on a reserved or drained node. */
export function warnArrayOfStop(view: StateView, array: JobId, now: number): string | undefined {
  const nodes = [...view.reservedNodes(), ...view.drainedNodes()].map(({ id }) => id);
  for (const job of listJobsOn(view, nodes)) {
    const { member } = job.spec;
    if (member?.array !== array) continue;
    const warning = warnOfPlannedStop(view, job, now);
    if (warning !== undefined) return `task ${array}_${member.index}, ${warning}`;
  }
  return undefined;
}

/** The same for a job or an array with a new time limit. */
export function warnUpdatedJobOfStop(view: StateView, id: JobId, now: number): string | undefined {
  const job = view.preemptionCosts.get(id)?.job;
  return job === undefined ? warnArrayOfStop(view, id, now) : warnOfPlannedStop(view, job, now);
}

/** Tells an operator which jobs a new stop of these nodes may meet, one line for each fate. */
export function describeStoppedJobs(
  view: StateView,
  nodes: readonly NodeId[],
  stop: PlannedStop,
  now: number,
): readonly string[] {
  const stopped = listJobsOn(view, nodes).filter((job) => findStopFor([stop], job, now) !== null);
  const when = stop.at <= now ? "now" : `at ${formatInstant(stop.at)}`;
  return [...Map.groupBy(stopped, describeFate)].map(([fate, jobs]) => {
    const names = jobs.slice(0, JOBS_NAMED_MAX).map(({ id, submittedBy }) => `job ${id} of ${submittedBy}`);
    const more = jobs.length > names.length ? ` and ${jobs.length - names.length} more` : "";
    return `a job that still runs there ${when} ${fate}: ${names.join(", ")}${more}`;
  });
}

function listJobsOn(view: StateView, nodes: readonly NodeId[]): readonly JobRecord[] {
  const ids = listWholeJobs(
    view,
    nodes.flatMap((node) => view.allocationsOf(node)).map(({ job }) => job),
  );
  return [...ids].flatMap((id) => view.preemptionCosts.get(id)?.job ?? []);
}

function listOwnNodes({ state }: JobRecord): readonly NodeId[] {
  if (state.kind !== "starting" && state.kind !== "running") return [];
  return state.attempt.parts.filter((part) => !isGone(part)).map(({ node }) => node);
}

function describeCause(
  { reservation, drain }: NodeRecord,
  { cause, at }: PlannedStop,
  visibility: Visibility,
): string {
  if (cause === "reservation" && reservation !== undefined)
    return `is reserved ${describeReservation(visibility.maskReservation(reservation))}`;
  if (cause === "cloud") return `will be stopped by its cloud at ${formatInstant(at)}`;
  return `is drained, with the deadline ${formatInstant(at)}${drain?.reason ? `: ${drain.reason}` : ""}`;
}

function describeFate(job: JobRecord): string {
  if (forbidsRequeue(job.spec)) return "is stopped for good (requeue: false)";
  const mayResume = (job.spec.checkpoint !== undefined || saysItResumes(job)) && !dropsSaves(job);
  return mayResume ? "is requeued" : "is requeued without a checkpoint";
}
