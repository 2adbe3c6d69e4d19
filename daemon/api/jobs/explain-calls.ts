import { defined } from "../../../model/defined.ts";
import { describePrefetch, withDownloadStatus } from "./present-prefetch.ts";
import { changesThatStart, type Change } from "../../../scheduler/explain/changes.ts";
import { asSubmitted, Forecast, type Decide, type Decision } from "../../../scheduler/explain/decision.ts";
import { describeFairPreemption } from "../../../scheduler/explain/fair-preemption.ts";
import { warnOfPlannedStop } from "../../../scheduler/explain/planned-stops.ts";
import { describePreempted } from "../../../scheduler/explain/preempted.ts";
import { startTimesOf } from "../../../scheduler/explain/start/start-times.ts";
import { describePenalty } from "../../../scheduler/explain/penalty.ts";
import { describeLosses } from "../../../scheduler/explain/unsaved-work.ts";
import { explainQueued } from "../../../scheduler/explain/wait.ts";
import type { Explanation } from "../../../proto/gen/gpumesh/v1/Explanation.ts";
import type { GetJobRequest__Output } from "../../../proto/gen/gpumesh/v1/GetJobRequest.ts";
import type { JobChange } from "../../../proto/gen/gpumesh/v1/JobChange.ts";
import type { SubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/SubmitJobRequest.ts";
import { Admission } from "../../../scheduler/admission/admission.ts";
import type { JobId } from "../../../model/ids.ts";
import type { StateView } from "../../../state/state-view.ts";
import { Visibility } from "../../../state/visibility.ts";
import { isDeferred, type JobUpdate } from "../../../model/job/job-change.ts";
import { isLive, type JobRecord } from "../../../model/job/job.ts";
import { whyNotOwn, type Principal } from "../../../model/users/principal.ts";
import type { ApiContext } from "../api-context.ts";
import { freshStore } from "../api-context.ts";
import { findAny } from "./find-job.ts";
import { presentAny } from "./job-calls.ts";
import { presentAdvice } from "./present-advice.ts";
import { describeTaskStates, nextOf } from "./present-array.ts";
import { presentWait } from "./present-job.ts";
import { validateJob } from "./submit-calls.ts";
import { findMain } from "../../../state/components.ts";

/** The calls that ask the scheduler what it would do. */
export function explainCalls(decide: Decide) {
  /** Explains why the job waits. For an array, it explains why the next member waits. */
  const explainJob = async (
    context: ApiContext,
    request: GetJobRequest__Output,
    user: Principal,
  ): Promise<Explanation> => {
    const store = await freshStore(context);
    const [view, named] = [store.view(), findAny(store, request.jobId)];
    // A component waits for whatever its job waits for.
    const found = "together" in named || named.state.kind !== "queued" ? named : findMain(view, named);
    const now = context.now();
    const { state: outcome = "", reason: summary = "", wait = null } = presentAny(view, found, context);
    const job = "together" in found ? nextOf(view, found) : found;
    const prefetch = defined({ prefetch: job ? describePrefetch(context.prefetchOf(job.id)) : undefined });
    if (!isLive(job)) return { outcome, summary, ...prefetch };
    if (job.state.kind !== "queued") {
      const texts = [summary, warnOfPlannedStop(view, job, now)];
      return { outcome, summary: texts.filter(Boolean).join("; "), ...prefetch };
    }
    const changes = suggestChanges(new Forecast(view, now, decide), job, { view, user, now }, found.id);
    const { kind, summary: lack } = explainQueued(view, job, job.state, now);
    const tasks = "together" in found ? `${describeTaskStates(view, found)}; next task: ` : "";
    const reason = tasks + [describePreempted(job), lack].filter((text) => text !== "").join("; ");
    const lacksNodes = kind === "resources" || kind === "room";
    const starts = lacksNodes ? startsOf(view, job, now) : {};
    const cause = lacksNodes ? withVictims(reason, job, { view, user, now }) : reason;
    return {
      outcome: "waits",
      summary: isDeferred(job)
        ? withDownloadStatus(cause, job.spec, context)
        : withPenalty(cause, job, { view, user, now }),
      wait,
      changes,
      ...starts,
      ...prefetch,
    };
  };

  /** Says what would happen to the job if it were submitted now; for an array, to its first member. */
  const planJob = async (
    context: ApiContext,
    request: SubmitJobRequest__Output,
    user: Principal,
  ): Promise<Explanation> => {
    const verdict = await validateJob(context, request, user);
    if (verdict.kind === "faults") return { faults: [...verdict.faults] };
    const view = (await freshStore(context)).view();
    const now = context.now();
    const job = asSubmitted(view, verdict.spec, user.name, now);
    if (job.state.kind !== "queued") throw new Error("a submitted job must be queued first");
    const forecast = new Forecast(view, now, decide);
    const reason = explainQueued(view, job, job.state, now);
    const { summary } = reason;
    if (reason.kind !== "resources") return { outcome: "waits", summary };
    const decision = forecast.ofJob(job);
    const victims = decision.kind === "getsRoom" ? decision.victims : [];
    const losses = presentLosses({ view, user, now }, victims);
    if (decision.kind !== "waits") {
      const nodes = decision.kind === "starts" ? decision.parts.map(({ node }) => node) : decision.nodes;
      const stop = defined({ summary: warnOfPlannedStop(view, job, now, nodes) });
      return { outcome: decision.kind, ...placeOf(decision), ...losses, ...stop };
    }
    const changes = suggestChanges(forecast, job, { view, user, now });
    return {
      outcome: "waits",
      summary: withPenalty(withVictims(summary, job, { view, user, now }), job, { view, user, now }),
      wait: presentWait(reason),
      changes,
      ...startsOf(view, job, now),
    };
  };
  return { explainJob, planJob };
}

interface Viewpoint {
  readonly view: StateView;
  readonly user: Principal;
  readonly now: number;
}

/** Only the changes that this user may make. */
function suggestChanges(
  forecast: Forecast,
  job: JobRecord,
  viewpoint: Viewpoint,
  submitted?: number,
): JobChange[] {
  return changesThatStart(forecast, job)
    .filter((change) => isAllowed(viewpoint, job, change))
    .map((change) => ({
      ...presentAdvice(change, submitted),
      ...(change.kind === "priority" && presentLosses(viewpoint, change.preempts)),
      ...(change.kind === "end" && presentLosses(viewpoint, [change.job])),
    }));
}

function isAllowed({ view, user, now }: Viewpoint, job: JobRecord, change: Change): boolean {
  const admits = (update: JobUpdate): boolean =>
    new Admission(view, user, now).update({ ...job, hasStarted: false }, update).kind === "admitted";
  if (change.kind === "end")
    return whyNotOwn(view.mesh, user, "it", view.job(change.job)?.submittedBy) === null;
  if (change.kind === "priority") return admits({ priority: change.to });
  if (change.kind !== "pool") return true;
  return Visibility.forUser(view, user).showsPool(change.to) && admits({ pool: change.to });
}

function presentLosses({ view, user, now }: Viewpoint, jobs: readonly JobId[]): Pick<Explanation, "losses"> {
  return jobs.length === 0 ? {} : { losses: describeLosses(view, jobs, Visibility.forUser(view, user), now) };
}

function withVictims(summary: string, job: JobRecord, { view, user, now }: Viewpoint): string {
  const { state } = job;
  const hasVictims = state.kind === "queued" && state.room !== undefined && state.roomFreeAt === undefined;
  const visibility = Visibility.forUser(view, user);
  const victims = hasVictims ? null : describeFairPreemption({ view, job, now, visibility });
  return victims === null ? summary : `${summary}; ${victims}`;
}

function withPenalty(summary: string, job: JobRecord, { view, user, now }: Viewpoint): string {
  const penalty = describePenalty({ view, job, now, visibility: Visibility.forUser(view, user) });
  return penalty === null ? summary : `${summary}; ${penalty}`;
}

function startsOf(...asked: Parameters<typeof startTimesOf>): Pick<Explanation, "starts"> {
  const times = startTimesOf(...asked);
  if (times === null) return {};
  const { half, nineInTen } = times;
  return {
    starts: {
      halfFromMs: half.from,
      halfToMs: half.to,
      nineInTenFromMs: nineInTen.from,
      nineInTenToMs: nineInTen.to,
    },
  };
}

function placeOf(
  decision: Exclude<Decision, { kind: "waits" }>,
): Pick<Explanation, "alternative" | "nodes" | "preempts"> {
  const { alternative = 0 } = decision;
  return decision.kind === "starts"
    ? { alternative, nodes: [...new Set(decision.parts.map(({ node }) => node))] }
    : { alternative, nodes: [...decision.nodes], preempts: [...decision.victims] };
}
