import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { warnUpdatedJobOfStop } from "../../../scheduler/explain/planned-stops.ts";
import { remarkOnRelease } from "../../../scheduler/explain/unreported-nodes.ts";
import type { ChangeJobReply } from "../../../proto/gen/gpumesh/v1/ChangeJobReply.ts";
import type { ChangeJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangeJobRequest.ts";
import { parseSweepFile } from "../../../scheduler/jobfile/sweep/sweep-file.ts";
import type { Admitted, AdmittedChange } from "../../../scheduler/model/admitted.ts";
import { defined } from "../../../scheduler/model/defined.ts";
import { describeFault } from "../../../scheduler/model/fault.ts";
import { supports } from "../../../scheduler/model/format.ts";
import { jobId } from "../../../scheduler/model/ids.ts";
import {
  requeueOf,
  updatedSpec,
  type ChangeJob,
  type JobUpdate,
} from "../../../scheduler/model/job/job-change.ts";
import { type JobSpec } from "../../../scheduler/model/job/job.ts";
import type { Sweep } from "../../../scheduler/model/job/sweep.ts";
import { lookUpDefaults, type DefaultsLookup } from "../../../scheduler/model/pool/pool-rules.ts";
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
import { loadToRunAgain } from "./resubmit-job.ts";
import { parseAtOnce, parseUpdate } from "./parse-update.ts";
import { Admitter, needRoleSupport, type Outcome } from "./admit.ts";
import { withUploadedData } from "../../../scheduler/model/data/project-data.ts";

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
  if (store.view().answerTo(requestId)?.kind === "applied") return {};
  const change = await admitChange(context, request, by);
  const job = jobId(request.jobId);
  const reply =
    change.kind === "requeue"
      ? remarkOnLoss(store.view(), by, job, context.now())
      : defined({ remark: change.kind === "release" ? remarkOnRelease(store.view(), job) : undefined });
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
  if (request.time === undefined) return reply;
  return defined({ remark: warnUpdatedJobOfStop(store.view(), job, context.now()) });
}

function roleForApply(context: ApiContext, caller: Principal): Pick<ChangeJob, "byOperator"> {
  needRoleSupport(context, caller);
  return supports(storeOf(context).view(), "principals") ? { byOperator: !isConfined(caller) } : {};
}

async function admitChange(context: ApiContext, request: Request, by: Principal): Promise<AdmittedChange> {
  const { action, priority, time, name, pool, begin, atOnce } = request;
  if (action === "update") return admitUpdate(context, request, by);
  if ((priority ?? time ?? name ?? pool ?? begin ?? atOnce) !== undefined)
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

async function admitUpdate(context: ApiContext, request: Request, by: Principal): Promise<AdmittedChange> {
  const target = findTarget(storeOf(context).view(), jobId(request.jobId));
  if (target === null) throw new CallError(status.NOT_FOUND, `there is no job ${request.jobId}`);
  const { jobs, array, sweep, submittedBy } = target;
  const trials = sweep ? await sampleTrials(sweep, lookUpDefaults(storeOf(context).view().mesh)) : [];
  const waiting = array ? [array.spec] : trials;
  const affected = [
    ...jobs.map(({ spec, state }) => ({ submittedBy, spec, hasStarted: state.kind !== "queued" })),
    ...waiting.map((spec) => ({ submittedBy, spec, hasStarted: false })),
  ];
  const asked = parseUpdate(
    request,
    affected.map(({ spec }) => spec),
    context.now(),
  );
  const admitter = new Admitter(context, by);
  let update: Admitted<JobUpdate> | undefined;
  for (const job of affected) {
    const outcome = await admitter.ask((admission) => admission.update(job, asked));
    update = unwrap(outcome, `job ${request.jobId} was not updated`);
  }
  if (update === undefined) throw new CallError(status.FAILED_PRECONDITION, `job ${request.jobId} has ended`);
  if (request.atOnce === undefined) return { kind: "update", update };
  needSupport(context, "atOnceUpdates", "change how many tasks run at one time");
  return { kind: "update", update, atOnce: parseAtOnce(request.atOnce) };
}

/** A job that has not ended keeps its admission, as it does for a retry. */
async function admitRequeue(context: ApiContext, request: Request, by: Principal): Promise<AdmittedChange> {
  const store = storeOf(context);
  const found = store.view().job(jobId(request.jobId));
  const job = found && (await loadToRunAgain(store, found));
  const { ended, ...requeue } = requeueOf(job, request.action === "requeueHold");
  if (job === undefined || ended === undefined) return requeue;
  const refusal = `job ${job.id} cannot be requeued`;
  if (job.removed !== undefined)
    throw new CallError(status.FAILED_PRECONDITION, `${refusal}: it was removed; submit it again`);
  const outcome = await new Admitter(context, by).ask((admission) => admission.requeue(job));
  return { ...requeue, ended: { ...ended, spec: unwrap(outcome, refusal) } };
}

export function unwrap<Value>(outcome: Outcome<Value>, refusal: string): Admitted<Value> {
  if (outcome.kind === "admitted") return outcome.value;
  throw new CallError(
    status.FAILED_PRECONDITION,
    `${refusal}: ${outcome.faults.map(describeFault).join("; ")}`,
  );
}

/** The trials that were checked when the sweep was created. */
export async function sampleTrials(
  { file, update, attached, data, confined, credential }: Sweep,
  defaults: DefaultsLookup,
): Promise<readonly JobSpec[]> {
  const parsed = parseSweepFile(file);
  if (parsed.kind === "faults") return [];
  const specs: JobSpec[] = [];
  for (const index of parsed.trialsToCheck()) {
    const trial = parsed.trial(index, defaults);
    if (trial.kind !== "faults")
      specs.push({
        ...updatedSpec(withUploadedData(trial.spec, data), update),
        ...attached,
        ...defined({ confined, credential }),
      });
    await nextTurn();
  }
  return specs;
}
