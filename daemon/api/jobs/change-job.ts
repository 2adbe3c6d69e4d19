import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import type { ChangeJobReply } from "../../../proto/gen/gpumesh/v1/ChangeJobReply.ts";
import type { ChangeJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangeJobRequest.ts";
import { parseSweepFile } from "../../../scheduler/jobfile/sweep/sweep-file.ts";
import { describeFault } from "../../../scheduler/model/fault.ts";
import { supports } from "../../../scheduler/model/format.ts";
import { jobId } from "../../../scheduler/model/ids.ts";
import {
  requeueOf,
  updatedSpec,
  type ChangeJob,
  type JobChange,
} from "../../../scheduler/model/job/job-change.ts";
import { isTerminal, type JobSpec } from "../../../scheduler/model/job/job.ts";
import type { Sweep } from "../../../scheduler/model/job/sweep.ts";
import {
  lookUpDefaults,
  priorityFaults,
  timeLimitFaults,
  type DefaultsLookup,
} from "../../../scheduler/model/pool/pool-rules.ts";
import { confine, confinementOf, findSubmitterRights } from "../../../scheduler/model/users/confinement.ts";
import { isConfined, type Principal } from "../../../scheduler/model/users/principal.ts";
import { findTarget } from "../../../scheduler/state/change-target.ts";
import {
  checkRequestId,
  freshStore,
  needSupport,
  resultOf,
  storeOf,
  type ApiContext,
} from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { remarkOnLoss } from "../middleware/ownership.ts";
import { parseUpdate } from "./parse-update.ts";
import { checkFeasibility, checkRights } from "./submit-calls.ts";

type Request = ChangeJobRequest__Output;

export async function changeJob(
  context: ApiContext,
  request: Request,
  by: Principal,
): Promise<ChangeJobReply> {
  const { requestId } = request;
  checkRequestId(requestId);
  needSupport(context, "jobChanges", "hold, release, update or requeue jobs");
  const store = await freshStore(context);
  const change = await admitChange(context, request, by);
  const job = jobId(request.jobId);
  const reply = change.kind === "requeue" ? remarkOnLoss(store.view(), by, job, context.now()) : {};
  await resultOf(
    store.propose({
      kind: "changeJob",
      at: context.now(),
      requestId,
      job,
      change,
      by: by.name,
      ...roleForApply(context, by),
    }),
  );
  return reply;
}

/** Voters before format 6 go by the caller's name, which would give a token all rights of its user. */
function roleForApply(context: ApiContext, caller: Principal): Pick<ChangeJob, "byOperator"> {
  if (caller.isReduced) needSupport(context, "principals", "hold a token to a lower role than its user's");
  return supports(storeOf(context).view(), "principals") ? { byOperator: !isConfined(caller) } : {};
}

async function admitChange(context: ApiContext, request: Request, by: Principal): Promise<JobChange> {
  const { action, priority, time, name, pool, begin } = request;
  if (action === "update") return admitUpdate(context, request, by);
  if ((priority ?? time ?? name ?? pool ?? begin) !== undefined)
    throw new CallError(
      status.INVALID_ARGUMENT,
      "to set priority, time, name, pool or begin, action must be update",
    );
  if (action === "hold" || action === "release") return { kind: action };
  if (action === "requeue" || action === "requeueHold") return admitRequeue(context, request, by);
  throw new CallError(
    status.INVALID_ARGUMENT,
    "action must be hold, release, update, requeue or requeueHold",
  );
}

async function admitUpdate(context: ApiContext, request: Request, by: Principal): Promise<JobChange> {
  const target = findTarget(storeOf(context).view(), jobId(request.jobId));
  if (target === null) throw new CallError(status.NOT_FOUND, `there is no job ${request.jobId}`);
  const { jobs, array, sweep } = target;
  const { mesh } = storeOf(context).view();
  const specs = [
    ...jobs.map(({ spec }) => spec),
    ...(array ? [array.spec] : []),
    ...(sweep ? await sampleTrials(sweep, lookUpDefaults(mesh)) : []),
  ];
  const update = parseUpdate(request, specs, context.now());
  const updated = specs.map((spec) => updatedSpec(spec, update));
  // Running tasks stay in their pool. A value that the update leaves alone may be older than the limit, or an operator's.
  const { pool: _, ...inPlace } = update;
  const started = jobs
    .filter(({ state }) => state.kind !== "queued")
    .map(({ spec }) => updatedSpec(spec, inPlace));
  const [excess] = [...updated, ...started].flatMap((spec) => [
    ...(update.maxRunSeconds === undefined ? [] : timeLimitFaults(mesh, spec)),
    ...(update.priority === undefined || !isConfined(by) ? [] : priorityFaults(mesh, spec)),
  ]);
  if (excess !== undefined)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `job ${request.jobId} was not updated: ${describeFault(excess)}`,
    );
  if (update.pool !== undefined) await checkPlaceable(context, request, updated, by);
  return { kind: "update", update };
}

async function admitRequeue(context: ApiContext, request: Request, by: Principal): Promise<JobChange> {
  const store = storeOf(context);
  const found = store.view().job(jobId(request.jobId));
  const job = found && (await store.wholeJob(found));
  if (job !== undefined && isTerminal(job.state) && job.removed === undefined) {
    const stored = findSubmitterRights(store.view().mesh, job.submittedBy, job.spec, context.now());
    const submitter = by.name === job.submittedBy ? by : stored;
    if (submitter === null)
      throw new CallError(status.PERMISSION_DENIED, `${job.submittedBy} has no access any more`);
    checkRights(context, job.spec, submitter);
    await checkPlaceable(context, request, [job.spec], submitter);
    return requeueOf(
      { ...job, spec: confine(job.spec, confinementOf(submitter)) },
      request.action === "requeueHold",
    );
  }
  return requeueOf(job, request.action === "requeueHold");
}

/** The trials that were checked when the sweep was created. */
async function sampleTrials({ file, update }: Sweep, defaults: DefaultsLookup): Promise<readonly JobSpec[]> {
  const parsed = parseSweepFile(file);
  if (parsed.kind === "faults") return [];
  const specs: JobSpec[] = [];
  for (const index of parsed.trialsToCheck()) {
    const trial = parsed.trial(index, defaults);
    if (trial.kind !== "faults") specs.push(updatedSpec(trial.spec, update));
    await nextTurn();
  }
  return specs;
}

/** Throws a CallError if a submit of these specs would be refused. `apply` checks dependencies and deadlines. */
async function checkPlaceable(
  context: ApiContext,
  request: Request,
  specs: readonly JobSpec[],
  owner: Principal,
): Promise<void> {
  // No request has an empty id, so admission skips none of these as known.
  const jobs = specs.map((whole) => {
    const { after: _, inputsFrom: __, deadline: ___, ...spec } = whole;
    return { kind: "job", requestId: "", spec, array: null } as const;
  });
  const refusal = (await checkFeasibility(context, jobs, owner)).find((verdict) => verdict.kind === "faults");
  if (refusal === undefined) return;
  const causes = refusal.faults.map(describeFault).join("; ");
  throw new CallError(
    status.FAILED_PRECONDITION,
    `job ${request.jobId} was not updated, because with this change it could never start: ${causes}`,
  );
}
