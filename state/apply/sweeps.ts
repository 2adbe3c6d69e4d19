import type { ApplyResult } from "../../model/command.ts";
import { withSealed } from "../../model/secrets/secret.ts";
import { confine } from "../../model/users/confinement.ts";
import type { ResubmitSweep, StopSweep, SubmitSweep, SubmitTrial } from "../../model/job/sweep-command.ts";
import { indexesOf, indexSet, without } from "../../model/index-set.ts";
import { defined } from "../../model/defined.ts";
import { isTerminal, type JobSpec, type JobSummary } from "../../model/job/job.ts";
import { isResubmittable, type Sweep } from "../../model/job/sweep.ts";
import { cancel } from "./jobs.ts";
import { findWaits, letFollow } from "../dependencies.ts";
import { whyChainIsBroken, withChain } from "../files/chains.ts";
import { newJob, withVersions } from "../new-job.ts";
import { nextJob } from "../numbering.ts";
import { once } from "../once.ts";
import { APPLIED, refused, stale } from "../refusal.ts";
import { followReruns } from "../reruns.ts";
import type { State } from "../state.ts";
import { enterJob } from "../transition.ts";
import { whySourceIsBroken } from "./jobs.ts";
import { updatedSpec } from "../../model/job/job-change.ts";
import { confinementByName } from "../../model/users/confinement-by-name.ts";
import { pinBestTrials } from "../sweep-outcome.ts";
import { isNamed } from "../../model/data/data-set.ts";

/** The same request id always names the same sweep. */
export function submitSweep(state: State, command: SubmitSweep): ApplyResult {
  const known = state.madeByRequest(command.requestId);
  if (known !== null) return { kind: "job", job: known };
  const { at, requestId, submittedBy, sweep } = command;
  const id = nextJob(state);
  const queuedFrom = Math.max(at, state.newestQueuedFrom);
  const asked = { id, requestId, submittedAt: at, queuedFrom, submittedBy };
  const confinement = sweep.credential === undefined && confinementByName(state.mesh, submittedBy);
  state.putSweep({
    ...asked,
    ...sweep,
    readableNames: true,
    ...confinement,
    next: 0,
    again: [],
    stopped: null,
  });
  return { kind: "job", job: id };
}

/** A trial stands in the queue as if it had been submitted with its sweep. */
export function submitTrial(state: State, { at, spec }: SubmitTrial): ApplyResult {
  const { trial } = spec;
  const sweep = trial === undefined ? undefined : state.sweeps.get(trial.sweep);
  if (trial === undefined || sweep === undefined) return stale("there is no such sweep");
  if (sweep.stopped !== null) return stale(`sweep ${sweep.id} has stopped`);
  if (sweep.held !== undefined) return stale(`sweep ${sweep.id} is held`);
  const first = sweep.again[0]?.first ?? sweep.next;
  if (trial.index !== first || first >= sweep.trials)
    return stale(`trial ${trial.index} of sweep ${sweep.id} is not the next`);
  if (state.openTrialsOf(sweep.id) >= sweep.atOnce)
    return stale(`sweep ${sweep.id} has as many trials as may run`);

  const stop = (why: string): ApplyResult => {
    state.putSweep({
      ...sweep,
      ...(sweep.next === 0 && { skipped: true }),
      stopped: `trial ${trial.index}: ${why}`,
    });
    letFollow(state, sweep, at);
    return APPLIED;
  };
  const linked = withSources(state, spec, sweep, at);
  if (typeof linked === "string") return stop(linked);

  const earlier = state.trialsOf(sweep.id).get(trial.index);
  const requestId = `${sweep.requestId}/${trial.index}/${earlier?.id ?? 0}`;
  const { submittedBy, queuedFrom } = sweep;
  const updated = updatedSpec(withSealed(linked, sweep.secrets), sweep.update);
  const versioned = withVersions(state, withPinnedData(updated, sweep));
  const whole = spec.credential === undefined ? confine(versioned, sweep) : versioned;
  const asked = { requestId, submittedAt: at, queuedFrom, submittedBy };
  const submission = withChain(state, { id: nextJob(state), ...asked, spec: whole }, sweep.submittedAt);
  const lacking = whyChainIsBroken(state, submission);
  if (lacking !== null) return stop(lacking);
  // A trial enters each rung once, however often it is submitted.
  enterJob(state, {
    ...newJob(submission, findWaits(state, submission)),
    ...defined({ vainPreemptions: sweep.vainPreemptions }),
    ...(earlier?.reading && { reading: { rungs: earlier.reading.rungs } }),
  });
  const next = sweep.again.length > 0 ? sweep.next : sweep.next + 1;
  const { data: pinned = [] } = sweep;
  const added = whole.data?.filter(({ name }) => !pinned.some((one) => one.name === name));
  const data = added !== undefined && { data: [...pinned, ...added] };
  const inputs = defined({ inputsFrom: whole.inputsFrom });
  state.putSweep({ ...sweep, ...data, ...inputs, next, again: without(sweep.again, first) });
  return { kind: "job", job: submission.id };
}

/** The trial with the same inputs as the earlier ones, or why no further trial can run. */
function withSources(state: State, asked: JobSpec, sweep: Sweep, at: number): JobSpec | string {
  const { id, inputsFrom, submittedBy } = sweep;
  const followed = followReruns(state, { spec: asked, submittedBy });
  if ("why" in followed) {
    const { why, command } = followed;
    return command ? `${why}; to go on: ${command}, and then gpumesh sweep resubmit-failed ${id}` : why;
  }
  const pinned = followed.inputsFrom?.map((one, nth) =>
    state.sweeps.has(one) ? (inputsFrom?.[nth] ?? one) : one,
  );
  const spec = pinBestTrials(state, { ...followed, ...defined({ inputsFrom: pinned }) });
  if (typeof spec === "string") return spec;
  return whySourceIsBroken(state, spec, at) ?? spec;
}

/** Trials that read different versions of a data set could not be compared. */
function withPinnedData(spec: JobSpec, { data: pinned }: Sweep): JobSpec {
  if (pinned === undefined || spec.data === undefined) return spec;
  const data = spec.data.map((use) => {
    if (!isNamed(use)) return use;
    const { content, isPrivate } = pinned.find(({ name }) => name === use.name) ?? {};
    return { ...use, ...defined({ content, isPrivate }) };
  });
  return { ...spec, data };
}

/**
 * A sweep that stops because of a fault in its file starts no more trials. When users stop a sweep, its running
 * trials end too.
 */
export function stopSweep(state: State, command: StopSweep): ApplyResult {
  return once(state, command.requestId, () => {
    const sweep = state.sweeps.get(command.sweep);
    if (sweep === undefined) return refused("not-found", `there is no sweep ${command.sweep}`);
    state.putSweep({ ...sweep, stopped: command.reason ?? `stopped by ${command.by}` });
    letFollow(state, sweep, command.at);
    if (command.reason !== undefined) return APPLIED;
    // Sorted, so that all replicas do it in the same order.
    const open = [...state.trialsOf(sweep.id).values()].filter((job) => !isTerminal(job.state));
    for (const { id } of open.toSorted((a, b) => a.id - b.id)) cancel(state, command, id);
    return APPLIED;
  });
}

export function resubmitSweep(state: State, command: ResubmitSweep): ApplyResult {
  return once(state, command.requestId, () => {
    const sweep = state.sweeps.get(command.sweep);
    if (sweep === undefined) return refused("not-found", `there is no sweep ${command.sweep}`);
    if (sweep.removed !== undefined)
      return refused("impossible", `the file of sweep ${sweep.id} was removed: submit it again`);
    const newest = [...state.trialsOf(sweep.id)].filter(([, job]) => !job.stoppedEarly);
    const ending = newest.filter(([, job]) => willFail(job)).length;
    if (ending > 0)
      return refused(
        "impossible",
        `${ending} trials of sweep ${sweep.id} are being stopped: try again when they have ended`,
      );
    const failed = newest.filter(([, job]) => isResubmittable(job));
    if (failed.length === 0 && sweep.again.length === 0 && sweep.stopped === null)
      return refused("impossible", `no trial of sweep ${sweep.id} has failed`);
    const again = new Set([...indexesOf(sweep.again), ...failed.map(([index]) => index)]);
    const { failures: _, images: _images, ...forgiven } = sweep;
    state.putSweep({ ...forgiven, again: indexSet([...again].toSorted((a, b) => a - b)), stopped: null });
    return APPLIED;
  });
}

function willFail({ state }: JobSummary): boolean {
  return state.kind === "terminating" && (state.outcome.kind === "cancel" || state.outcome.kind === "fail");
}
