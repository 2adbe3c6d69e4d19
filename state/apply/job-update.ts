import type { ApplyResult } from "../../model/command.ts";
import { defined } from "../../model/defined.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { adviseRequeue } from "../../model/job/advised-commands.ts";
import { withoutReservation } from "../../model/job/alternatives.ts";
import type { JobArray } from "../../model/job/job-array.ts";
import {
  forStarted,
  isByOperator,
  updatedSpec,
  type ChangeJob,
  type JobChange,
  type JobUpdate,
} from "../../model/job/job-change.ts";
import { activeAttempt, type JobRecord } from "../../model/job/job.ts";
import { findReservation } from "../../model/job/job-reservation.ts";
import { addressVariable } from "../../model/job/server.ts";
import { findReturnTime, isReturning } from "../../model/job/short-job.ts";
import { runsUntil, startsBefore } from "../../model/job/time-limits.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { isHeldBack } from "../array-limit.ts";
import type { Target } from "../change-target.ts";
import { followTasks } from "../dependencies.ts";
import { representatives } from "../indexes/order-index.ts";
import { APPLIED, refused } from "../refusal.ts";
import { listClients } from "../servers.ts";
import type { State } from "../state.ts";
import { moveJob } from "../transition.ts";
import { whyCannotWait, withNewWaits } from "./new-dependencies.ts";
import { followMain } from "../components.ts";
import { listPools, mainId } from "../../model/job/components.ts";

/** The caller has checked that a new pool could run the jobs. */
export function updateJobs(
  state: State,
  command: ChangeJob,
  target: Target,
  { update, atOnce }: Extract<JobChange, { kind: "update" }>,
): ApplyResult {
  const { job: id, at, by } = command;
  const obstacle = whyFixed(state, id, target, update);
  if (obstacle !== null) return refused("impossible", obstacle);

  const sweep = state.sweeps.get(id);
  // Trials keep the names that tell them apart.
  const { name, ...ofTrials } = update;
  const jobs = target.jobs.map((job) => updatedJob(job, sweep ? ofTrials : update));
  const stored = state.array(id);
  if (atOnce !== undefined && stored === undefined && (sweep === undefined || atOnce === null))
    return refused(
      "impossible",
      sweep
        ? `sweep ${id} needs a limit: give --at-once a number`
        : `job ${id} is no array or sweep, so --at-once does not apply`,
    );
  const array = stored && { ...stored, ...defined({ atOnce }), spec: updatedSpec(stored.spec, update) };
  if (update.maxRunSeconds !== undefined || update.begin !== undefined) {
    const records = jobs.flatMap((job) => [job, ...followMain(state, state.jobs.get(job.id), job)]);
    const [late] = [...records, ...(array && target.array ? [array] : [])].flatMap(
      (one) => whyOutOfTime(one, at) ?? [],
    );
    if (late !== undefined) return refused("impossible", late);
    const delay = isByOperator(state.mesh, command)
      ? null
      : (whyMustStayShort(state, jobs) ?? whyDelaysOthers(state, records, by));
    if (delay !== null) return refused("not-permitted", delay);
  }

  const whole = array ?? jobs[0];
  const broken = update.after && whole && whyCannotWait(state, whole, update.after);
  if (broken) return refused("impossible", broken);
  const withWaits = <One extends JobRecord | JobArray>(one: One): One =>
    update.after ? withNewWaits(state, one) : one;

  if (array) state.putArray(withWaits(array));
  if (sweep) {
    const isNoted = command.byOperator !== undefined && update.priority !== undefined;
    const origin = isNoted && { hasOwnPriority: !command.byOperator };
    state.putSweep({
      ...sweep,
      ...origin,
      name: name ?? sweep.name,
      atOnce: atOnce ?? sweep.atOnce,
      update: { ...sweep.update, ...ofTrials },
    });
  }
  for (const job of jobs) moveJob(state, withWaits(job));
  if (update.after) followTasks(state, id, at);
  return APPLIED;
}

function updatedJob(job: JobRecord, update: JobUpdate): JobRecord {
  const { pool, begin, after } = update;
  if (job.state.kind !== "queued") return { ...job, spec: updatedSpec(job.spec, forStarted(update)) };
  const spec = updatedSpec(job.spec, update);
  const updated = { ...job, spec, ...noteFormerSecrets(job, spec) };
  return (pool ?? begin ?? after) === undefined ? updated : withoutReservation(updated);
}

/** Of several updates between two attempts, only the first takes a value that an attempt has had. */
function noteFormerSecrets(
  { spec, attempts, formerSecrets = [] }: JobRecord,
  { secrets = [] }: JobRecord["spec"],
): Pick<JobRecord, "formerSecrets"> {
  const staying = new Set(secrets.map((secret) => JSON.stringify(secret)));
  const noted = new Set(formerSecrets.filter((one) => one.attempts === attempts).map(({ name }) => name));
  const gone = (spec.secrets ?? []).filter(
    (one) => !staying.has(JSON.stringify(one)) && !noted.has(one.name),
  );
  if (attempts === 0 || gone.length === 0) return {};
  return { formerSecrets: [...formerSecrets, ...gone.map((secret) => ({ ...secret, attempts }))] };
}

/** Why the target cannot take the update in its present state; null if it can. */
function whyFixed(
  state: State,
  id: JobId,
  { jobs, array, sweep }: Target,
  { name, pool, begin, env, secrets, unset, after }: JobUpdate,
): string | null {
  for (const { id: server, spec } of jobs) {
    const [client] =
      spec.ready !== undefined && (name ?? spec.name) !== spec.name ? listClients(state, server) : [];
    if (client !== undefined)
      return `job ${server} cannot be renamed while job ${client.id} needs $${addressVariable(spec.name)}`;
  }
  const isOfContent = (env ?? secrets ?? unset ?? after) !== undefined;
  if ((env ?? secrets ?? unset) !== undefined && jobs.some(({ spec }) => spec.sidecars !== undefined))
    return `each component of job ${id} has its own variables, which cannot change; to replace the job: gpumesh job rerun ${id} --cancel --env NAME=VALUE`;
  if (pool !== undefined && jobs.some(({ spec }) => listPools(spec).length > 1))
    return `the components of job ${id} are in several pools; to move one: gpumesh job rerun ${id} --cancel --set components.NAME.pool=${pool}`;
  if (isOfContent && state.sweeps.has(id))
    return `the variables and dependencies of sweep ${id} are in its file, and cannot change`;
  if (isOfContent && array === undefined && !jobs.some((job) => job.state.kind === "queued"))
    return `job ${id} has started, and only a queued job can change its variables or dependencies; to stop it and keep it queued: gpumesh job requeue ${id} --hold`;
  const waits = (array ?? sweep) !== undefined || jobs.some((job) => job.state.kind === "queued");
  if (!waits && (pool ?? begin) !== undefined)
    return `job ${id} has started, and only a queued job can change its pool or begin time; to stop it and keep it queued: gpumesh job requeue ${id} --hold`;
  const job = state.job(id);
  if (job?.state.kind === "terminating" && job.state.outcome.kind !== "retry")
    return `job ${id} is ending; to run it again afterwards: ${adviseRequeue(job)}`;
  // A record of its own would exceed the array's limit.
  return job !== undefined && isHeldBack(state, job)
    ? `job ${id} cannot be updated alone while it waits for its array's limit on running tasks; update the whole array: gpumesh job update ${job.spec.member?.array} OPTIONS`
    : null;
}

/** Why the updated job or array would be ended for lack of time; null if it would not. */
function whyOutOfTime(one: JobRecord | JobArray, at: number): string | null {
  const [id, { spec }] = [mainId(one), one];
  const running = "state" in one && one.state.kind === "running" ? one.state : null;
  const startedAt = running?.startedAt ?? null;
  const { pausedAt = at, pausedMs = 0 } = running?.attempt.absences ?? {};
  const ranMs = pausedAt - (startedAt ?? at) - pausedMs;
  if (startedAt !== null && (spec.maxRunSeconds ?? Infinity) * 1_000 <= ranMs)
    return `job ${id} has already run for ${Math.floor(ranMs / 1_000)} s; give a longer time limit, or end it: gpumesh job cancel ${id}`;
  return (startsBefore(one) ?? Infinity) <= (startedAt ?? Math.max(at, spec.begin ?? 0))
    ? `job ${id} would not finish by its deadline, ${formatInstant(spec.deadline ?? 0)}; give a shorter time limit or an earlier begin time`
    : null;
}

/** A short limit lets a job preempt much more than it needs. */
function whyMustStayShort(state: State, updated: readonly JobRecord[]): string | null {
  const limitOf = (job?: JobRecord): number => job?.spec.maxRunSeconds ?? Infinity;
  const prolonged = updated.filter((job) => limitOf(job) > limitOf(state.liveJob(job.id)));
  const reserving = representatives(state.indexedQueue()).filter((job) => findReservation(job) !== null);
  const waiting = [...state.endingJobs(), ...reserving].filter(isReturning);
  const job = prolonged.find((one) => waiting.some((victim) => findReturnTime(victim, one) !== undefined));
  if (job === undefined) return null;
  return `job ${job.id} has preempted another job because it ends within an hour; ask an operator to extend the limit`;
}

/** A short limit lets a job backfill a reservation. Extending it afterwards must not make other users wait. */
function whyDelaysOthers(state: State, updated: readonly JobRecord[], by: string): string | null {
  const ends = new Map<NodeId, number>();
  for (const job of updated) {
    const limit = job.spec.maxRunSeconds ?? Infinity;
    if (limit <= (state.job(job.id)?.spec.maxRunSeconds ?? Infinity)) continue;
    const reservation = findReservation(job);
    const parts = reservation?.kind === "immediate" ? reservation.parts : activeAttempt(job)?.parts;
    for (const { node } of parts ?? [])
      ends.set(node, Math.max(ends.get(node) ?? 0, runsUntil(job) ?? Infinity));
  }
  // A job with a reservation is a class of its own.
  for (const jobClass of state.jobClasses()) {
    const [other] = jobClass.jobs();
    if (other?.state.kind !== "queued" || other.submittedBy === by) continue;
    const { room: reserved = [], roomFreeAt = Infinity } = other.state;
    if (reserved.some(({ node }) => (ends.get(node) ?? 0) > roomFreeAt))
      return "the longer time limit would delay another user's job, which has a reservation on the same nodes; ask an operator to extend the limit";
  }
  return null;
}
