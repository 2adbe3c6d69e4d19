import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { warnUpdatedJobOfStop } from "../../../scheduler/explain/planned-stops.ts";
import { remarkOnRelease } from "../../../scheduler/explain/unreported-nodes.ts";
import type { ChangeJobReply } from "../../../proto/gen/gpumesh/v1/ChangeJobReply.ts";
import type { ChangeJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangeJobRequest.ts";
import { parseSweepFile } from "../../../jobfile/sweep/sweep-file.ts";
import type { Admitted, AdmittedChange } from "../../../model/admitted.ts";
import { defined, given } from "../../../model/defined.ts";
import { describeFault } from "../../../model/fault.ts";
import { jobId, type JobId } from "../../../model/ids.ts";
import { withSubmitterFacts } from "../../../model/job/component-specs.ts";
import { endedDetails, requeueOf, updatedSpec, type JobUpdate } from "../../../model/job/job-change.ts";
import { listReplacedSecrets } from "../../../model/job/batch-variables.ts";
import type { JobRecord, JobSpec } from "../../../model/job/job.ts";
import { listVariableNames } from "../../../model/secrets/hidden-variables.ts";
import { MASKED_PREFIX } from "../../../model/secrets/masked-values.ts";
import { namesOfSecrets } from "../../../model/secrets/secret.ts";
import { ownerOfJob } from "../../security/sealing.ts";
import { sealVariables } from "./job-secrets.ts";
import { checkChangedReferences } from "../../../scheduler/admission/references.ts";
import { brokenDependency } from "../../../state/dependencies.ts";
import type { StateView } from "../../../state/state-view.ts";
import type { Sweep } from "../../../model/job/sweep.ts";
import { lookUpDefaults, type DefaultsLookup } from "../../../model/pool/pool-rules.ts";
import { isConfined, type Principal } from "../../../model/users/principal.ts";
import { listForeign, workspaceOfJob } from "../../../scheduler/admission/workspaces.ts";
import { listRecords } from "../../../state/components.ts";
import { findTarget, type Target } from "../../../state/change-target.ts";
import { checkRequestId, freshStore, resultOf, storeOf, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { remarkOnLoss } from "../middleware/ownership.ts";
import { applyChange, loadToRunAgain, whyUnchangeable } from "./resubmit-job.ts";
import { checkNewChainSaves } from "./chain-saves.ts";
import { parseAtOnce, parseUpdate } from "./parse-update.ts";
import { joinWarnings } from "./warnings.ts";
import { Admitter, type Outcome } from "./admit.ts";
import { withUploadedData } from "../../../model/data/project-data.ts";

type Request = ChangeJobRequest__Output;

export async function changeJob(
  context: ApiContext,
  request: Request,
  by: Principal,
): Promise<ChangeJobReply> {
  const { requestId } = request;
  checkRequestId(requestId);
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
      byOperator: !isConfined(by),
    }),
  );
  if (change.kind !== "update") return reply;
  const ofStop = given(request.time, () => warnUpdatedJobOfStop(store.view(), job, context.now()));
  return defined({ remark: joinWarnings(ofStop, warnOfStartedTasks(store.view(), job, change.update)) });
}

function warnOfStartedTasks(
  view: StateView,
  id: JobId,
  { env, secrets, unset }: JobUpdate,
): string | undefined {
  if ((env ?? secrets ?? unset) === undefined || view.array(id) === undefined) return undefined;
  const started = findTarget(view, id)?.jobs.filter(({ state }) => state.kind !== "queued").length ?? 0;
  if (started === 0) return undefined;
  return `${started === 1 ? "1 task has started, and keeps" : `${started} tasks have started, and keep`} the old variables, also in a retry`;
}

async function admitChange(context: ApiContext, request: Request, by: Principal): Promise<AdmittedChange> {
  const { action, expose, priority, time, name, pool, begin, atOnce, after, variables } = request;
  if (action === "update" || action === "edit") return admitUpdate(context, request, by);
  if (
    (expose ?? priority ?? time ?? name ?? pool ?? begin ?? atOnce ?? after ?? variables ?? undefined) !==
    undefined
  )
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
  const typed = parseUpdate(
    request,
    affected.map(({ spec }) => spec),
    context.now(),
  );
  if ((typed.env ?? typed.unset ?? typed.after) !== undefined) {
    await checkNewContent(context, jobId(request.jobId), target, typed, by);
  }
  const asked = sealUpdate(context, request, target, typed);
  if (asked.expose !== undefined) authorizeExposure(request.jobId, affected, by);
  const admitter = new Admitter(context, by);
  let update: Admitted<JobUpdate> | undefined;
  for (const job of affected) {
    const outcome = await admitter.ask((admission) => admission.update(job, asked));
    update = unwrap(outcome, `job ${request.jobId} was not updated`);
  }
  if (update === undefined) throw new CallError(status.FAILED_PRECONDITION, `job ${request.jobId} has ended`);
  if (request.atOnce === undefined) return { kind: "update", update };
  return { kind: "update", update, atOnce: parseAtOnce(request.atOnce) };
}

/** The caller must not give away, or gain, a right that the caller lacks. */
function authorizeExposure(
  id: number,
  jobs: readonly Pick<JobRecord, "submittedBy" | "spec">[],
  by: Principal,
): void {
  if (isConfined(by) && jobs.some(({ submittedBy, spec }) => submittedBy !== by.name || !spec.confined))
    throw new CallError(
      status.PERMISSION_DENIED,
      `job ${id} was not updated: only its submitter, logged in, or an operator of the whole mesh may expose its ports`,
    );
}

/** New variables can run any code, with the job's account and secrets. They follow the rules of a rerun with changes. */
async function checkNewContent(
  context: ApiContext,
  id: JobId,
  { submittedBy, jobs, array }: Target,
  { env = [], unset = [], after = [] }: JobUpdate,
  by: Principal,
): Promise<void> {
  const store = storeOf(context);
  const deny = (why: string | null | undefined): void => {
    if (why) throw new CallError(status.PERMISSION_DENIED, `job ${id} was not updated: ${why}`);
  };
  const awaited = after.map(({ job }) => [`job ${job}`, workspaceOfJob(store.view(), job)] as const);
  deny(listForeign(store.view(), by, awaited)[0]);
  const refuse = (why: string | null): void => {
    if (why) throw new CallError(status.FAILED_PRECONDITION, `job ${id} was not updated: ${why}`);
  };
  const { spec } = array ?? jobs[0] ?? {};
  if (spec === undefined) return;
  refuse(brokenDependency(store.view(), { ...spec, after }));
  if (after.length > 0) {
    const shape = store.view().array(id) ?? null;
    const [fault] = await checkNewChainSaves(
      store,
      { spec: { ...spec, after }, array: shape },
      submittedBy,
      spec,
    );
    refuse(
      fault ? `it has the checkpoint directory ${fault.found}. A new job can have ${fault.allowed}` : null,
    );
  }
  if (env.length + unset.length === 0) return;
  deny(submittedBy === by.name ? null : `only ${submittedBy} may change its variables`);
  deny(given(whyUnchangeable(store, { spec }, by) ?? undefined, (why) => `it ${why}`));
  const specs = [spec, ...jobs.map((job) => job.spec)];
  refuse(whyNothingToUnset(specs, unset));
  const removed = unset.filter((name) => !env.some((one) => one.name === name));
  const changed = await applyChange(spec, {
    env,
    set: removed.map((name) => `environmentVariables.${name}=null`),
  });
  const faults =
    changed.kind === "faults"
      ? changed.faults
      : checkChangedReferences(store.view().mesh, spec, changed.spec);
  if (faults.length > 0) unwrap({ kind: "faults", faults }, `job ${id} was not updated`);
}

function whyNothingToUnset(specs: readonly JobSpec[], unset: readonly string[]): string | null {
  const known = new Set(specs.flatMap(listVariableNames));
  const unknown = unset.find((name) => !listReplacedSecrets(name).some((one) => known.has(one)));
  return unknown === undefined ? null : `it has no variable or secret ${unknown}`;
}

/** The update with its hidden values sealed. A secret stays one, unless the same update unsets it. */
function sealUpdate(
  context: ApiContext,
  { variables }: Request,
  { jobs, array }: Target,
  update: JobUpdate,
): JobUpdate {
  const { env, unset = [] } = update;
  const all = array ? [array, ...jobs] : jobs;
  const [first] = all;
  if (env === undefined || first === undefined) return update;
  const names = new Set([
    ...all.flatMap(({ spec }) => namesOfSecrets(spec)).filter((name) => !unset.includes(name)),
    ...(variables?.set ?? []).filter(({ hidden }) => hidden).map(({ name }) => name),
  ]);
  const owner = ownerOfJob(first.requestId);
  const changed = updatedSpec(first.spec, update);
  const { secrets = [] } = sealVariables(context, changed, owner, names);
  const sealed = secrets.filter(({ name }) =>
    env.some((one) => one.name === name || MASKED_PREFIX + one.name === name),
  );
  if (sealed.length === 0) return update;
  const plain = env.filter(({ name }) => !sealed.some((one) => one.name === name));
  return { ...update, env: plain, secrets: sealed };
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
  const [, ...others] = await Promise.all(
    listRecords(store.view(), job).map((one) => loadToRunAgain(store, one)),
  );
  const sidecars = others.flatMap((one) => endedDetails(one) ?? []);
  return {
    ...requeue,
    ended: { ...ended, spec: unwrap(outcome, refusal) },
    ...(sidecars.length > 0 && { sidecars }),
  };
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
        ...withSubmitterFacts(updatedSpec(withUploadedData(trial.spec, data), update), attached),
        ...defined({ confined, credential }),
      });
    await nextTurn();
  }
  return specs;
}
