import { isDeepStrictEqual } from "node:util";
import { status } from "@grpc/grpc-js";
import type { RerunJobRequest__Output } from "../../../proto/gen/gpumesh/v1/RerunJobRequest.ts";
import type { ResubmitJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ResubmitJobRequest.ts";
import type { ResumeJobRequest__Output } from "../../../proto/gen/gpumesh/v1/ResumeJobRequest.ts";
import type { SubmitJobReply } from "../../../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import { warnNewJobOfStop } from "../../../scheduler/explain/planned-stops.ts";
import { warnOfKeptCounts } from "../../../jobfile/change-rules.ts";
import type { ChangedSpec, SpecChange } from "../../../jobfile/change-spec.ts";
import { changeComponents } from "../../../jobfile/components/change-components.ts";
import { listChangedVariables, nameProperty, SettingError } from "../../../jobfile/settings.ts";
import { findDataSet, isNamed } from "../../../model/data/data-set.ts";
import { text } from "../../../jobfile/schema/schema-parts.ts";
import { adviseResume, formatJobNumber } from "../../../model/job/advised-commands.ts";
import { specBy } from "../../../model/job/alternatives.ts";
import { separateComponents } from "../../../model/job/component-specs.ts";
import { listComponents } from "../../../model/job/components.ts";
import { defined } from "../../../model/defined.ts";
import { listServers } from "../../../model/job/server.ts";
import { isResubmittable } from "../../../model/job/sweep.ts";
import { indexesOf, indexSet } from "../../../model/index-set.ts";
import { listOwnDependencies, memberId, type JobArray } from "../../../model/job/job-array.ts";
import type {
  ArrayShape,
  Dependency,
  JobRecord,
  JobSpec,
  JobSummary,
  NamedValue,
} from "../../../model/job/job.ts";
import { isCredential } from "../../../model/secrets/hidden-variables.ts";
import { namesOfSecrets, secretsIn, withValues, type Secret } from "../../../model/secrets/secret.ts";
import { isConfined, type Principal } from "../../../model/users/principal.ts";
import { checkChangedReferences } from "../../../scheduler/admission/references.ts";
import { locatedSpec } from "../../../state/artifacts/holders.ts";
import { describeExpiredUpload, retainedUntil } from "../../../state/artifacts/retention.ts";
import { ownerOfJob, seal, unsealInMesh } from "../../security/sealing.ts";
import type { Store } from "../../state-store/store.ts";
import { authorityKeyOf, checkRequestId, freshStore, type ApiContext } from "../api-context.ts";
import { checkMayResume } from "./resume-from.ts";
import { CallError } from "../../mesh/call-error.ts";
import { Admitter, loadInputs, loadResumed } from "./admit.ts";
import { checkNewChainSaves, withSameResume } from "./chain-saves.ts";
import { chooseRuns } from "./newer-reruns.ts";
import { findAny } from "./find-job.ts";
import { inTurns } from "./in-turns.ts";
import { sealVariables } from "./job-secrets.ts";
import { checkFailureLimit, checkTakesItems } from "./map-items.ts";
import { warnOfSeparateFolders } from "../../../scheduler/admission/sharing.ts";
import { checkMayReplace } from "./waiting-resume.ts";
import { warnOfPartialCopy } from "../../../state/source-jobs.ts";
import { joinWarnings } from "./warnings.ts";
import { queue } from "./submit-calls.ts";
import { whyNotWhole } from "../../../state/components.ts";
import { openDependencies } from "../../../state/dependencies.ts";
import { followReruns, isMeetable, type Unmet } from "../../../state/reruns.ts";
import type { StateView } from "../../../state/state-view.ts";
import { ExportCheck } from "./export-check.ts";
import { noteSameSetups } from "./same-setups.ts";
import { findAddedExport } from "../../../model/job/export.ts";
import { SourcePinner } from "./data-sources.ts";
import { openHubToken } from "../../orders/open-secrets.ts";
import { listSecretOrigins } from "./job-reader.ts";
import { OWN_ENDPOINT_KEY } from "../../../model/data/hub.ts";
import { asSeenBy } from "../../../model/secrets/values-of-others.ts";

/** Merging into a list takes quadratic time. */
const SETTINGS_LENGTH_MAX = 32_768;

interface Rerun extends ResubmitJobRequest__Output {
  readonly resume?: boolean;
  readonly resumeArgs?: string;
  readonly replaces?: boolean | undefined;
  readonly attempt?: number | undefined;
  readonly change?: SpecChange;
  readonly hubToken?: string | undefined;
  readonly hubEndpoint?: string | undefined;
  /** The variables of `change` that the caller wants hidden. */
  readonly hidden?: readonly string[];
}

/** Queues a new job like an earlier one, which starts from scratch. */
export function resubmitJob(
  context: ApiContext,
  request: ResubmitJobRequest__Output,
  user: Principal,
): Promise<SubmitJobReply> {
  return rerun(context, request, user);
}

/** Queues a new job like an earlier one, which starts from that job's checkpoint. `apply` checks that it has one. */
export function resumeJob(
  context: ApiContext,
  request: ResumeJobRequest__Output,
  user: Principal,
): Promise<SubmitJobReply> {
  return rerun(context, { ...request, resume: true }, user);
}

/** Either of the two, with changes to the job. */
export async function rerunJob(
  context: ApiContext,
  { set, env, command, ...request }: RerunJobRequest__Output,
  user: Principal,
): Promise<SubmitJobReply> {
  const resume = request.resume || request.resumeArgs !== "" || request.attempt !== undefined;
  if (resume && request.failed)
    throw new CallError(status.INVALID_ARGUMENT, "an array cannot resume: give one of failed and resume");
  if (set.join("").length > SETTINGS_LENGTH_MAX)
    throw new CallError(
      status.INVALID_ARGUMENT,
      `--set: give at most ${SETTINGS_LENGTH_MAX} characters in all`,
    );
  const variables = env.map(({ name, value, literal }) => ({ name, value, ...(literal && { literal }) }));
  const hidden = env.filter((one) => one.hidden).map(({ name }) => name);
  const isChanged = set.length > 0 || env.length > 0 || (command ?? request.attempt) !== undefined;
  return rerun(
    context,
    { ...request, resume, hidden, ...(isChanged && { change: { set, env: variables, command } }) },
    user,
  );
}

/** The whole job. Throws a CallError if only its summary is left, which has neither its command nor its variables. */
export async function loadToRunAgain(store: Store, job: JobSummary): Promise<JobRecord> {
  const whole = await store.wholeJob(job);
  if (whole !== null) return whole;
  throw refusal(
    job.id,
    "cannot run again: its details are lost, as after a rotation of the CA key by gpumesh 0.4.0",
  );
}

function withResume(
  context: ApiContext,
  { deadline, ...same }: JobSpec,
  { id, spec }: Earlier,
  { resumeArgs = "", attempt }: Pick<Rerun, "resumeArgs" | "attempt">,
): JobSpec {
  if (spec.checkpoint === undefined) {
    const why = `job ${id} has no checkpoint: it was submitted without --checkpoint`;
    throw new CallError(status.FAILED_PRECONDITION, `${why}; to start from scratch: gpumesh job rerun ${id}`);
  }
  // A job that its deadline ended could otherwise never continue.
  const due = deadline !== undefined && deadline > context.now() && { deadline };
  return {
    ...same,
    ...due,
    resumes: {
      job: id,
      first: spec.resumes?.first ?? id,
      ...defined({ hasNewCode: spec.resumes?.hasNewCode, attempt }),
    },
    ...parseResumeArgs(resumeArgs),
  };
}

function parseResumeArgs(resumeArgs: string): Pick<JobSpec, "resumeArgs"> {
  if (resumeArgs === "") return {};
  const parsed = text("arguments for the command").safeParse(resumeArgs);
  if (parsed.success) return { resumeArgs: parsed.data };
  throw new CallError(status.INVALID_ARGUMENT, `--resume-args: give ${parsed.error.issues[0]?.message}`);
}

/** The new job is admitted like any other of this user. */
async function rerun(
  context: ApiContext,
  {
    requestId,
    jobId,
    failed,
    resume,
    resumeArgs = "",
    attempt,
    replaces,
    change,
    hidden = [],
    hubToken,
    hubEndpoint,
  }: Rerun,
  user: Principal,
): Promise<SubmitJobReply> {
  checkRequestId(requestId);
  const store = await freshStore(context);
  const known = store.view().madeByRequest(requestId);
  if (known !== null) return { jobId: known, faults: [] };
  const {
    earlier,
    array,
    secretNames = listComponents(earlier.spec).flatMap(namesOfSecrets),
  } = await findOriginal(store, jobId, failed === true, change);
  if (resume && array !== null) throw refuseResumeOfTasks(store, jobId);
  const hasNewArgs = resumeArgs !== "" && resumeArgs !== earlier.spec.resumeArgs;
  const isChanged = change !== undefined || hasNewArgs;
  const why = whyPrivate(store, earlier, user) ?? (isChanged ? whyUnchangeable(store, earlier, user) : null);
  if (why !== null) throw refusal(jobId, why, status.PERMISSION_DENIED);
  if (resume) await checkMayResume(store, earlier, user);
  if (replaces) checkMayReplace(store.view(), earlier.id);
  const [expired] = separateComponents(earlier.spec).flatMap(
    (spec) => describeExpiredUpload(store.view(), { ...earlier, spec }, context.now()) ?? [],
  );
  if (expired !== undefined) throw refusal(jobId, `is past its retention period: ${expired}`);
  const same = locatedSpec(
    store.view(),
    standalone(store.view(), reseal(store, withAddedExport(store, earlier, user), requestId), array),
  );
  const unchanged = resume ? withResume(context, same, earlier, { resumeArgs, attempt }) : same;
  const changed = await applyChange(unchanged, change);
  if (changed.kind === "faults") return { jobId: 0, faults: [...changed.faults] };
  const faults = [
    ...checkChangedReferences(store.view().mesh, unchanged, changed.spec),
    ...checkFailureLimit(changed.spec, array !== null),
  ];
  if (faults.length > 0) return { jobId: 0, faults };
  const noted = noteSameSetups(
    withServers(store.view(), changed.spec, unchanged),
    unchanged,
    earlier.spec.resumes,
  );
  const followed = followReruns(store.view(), { spec: noted, submittedBy: user.name }, array?.indexes);
  if ("why" in followed) throw refuseUnmet(jobId, changed.spec, followed);
  const chosen = await chooseRuns(store, user, {
    original: earlier,
    spec: await withSameResume(store, { spec: followed, array }, user.name, earlier),
    submittedBy: user.name,
    indexes: array?.indexes,
    changed: new Set(change?.set.map(nameProperty)),
    replacesChain: change?.set.includes("after=null") === true,
    isContinued: resume === true || failed === true,
  });
  const endpoint = earlier.spec.data?.find(({ hub }) => hub)?.hub?.endpoint;
  const token = earlier.submittedBy === user.name ? openHubToken(store.view(), earlier) : undefined;
  const sources = new SourcePinner(context, user);
  const pinned = await sources.pin(chosen, {
    requestId,
    secrets: { HF_TOKEN: hubToken, [OWN_ENDPOINT_KEY]: hubEndpoint },
    earlier: { endpoint, token },
  });
  const marked = { ...pinned, rerunOf: pinned.rerunOf ?? earlier.id };
  const spec = sealVariables(context, marked, requestId, new Set([...secretNames, ...hidden]));
  const inputs = await loadInputs(store, spec);
  const resumed = await loadResumed(store, spec);
  const outcome = await new Admitter(context, user).ask((admission) =>
    admission.submit(spec, inputs, [], resumed),
  );
  if (outcome.kind === "faults") return { jobId: 0, faults: [...outcome.faults] };
  const job = { kind: "job", requestId, spec: outcome.value, array } as const;
  const ofSaves = await checkNewChainSaves(store, job, user.name, earlier.spec);
  if (ofSaves.length > 0) return { jobId: 0, faults: [...ofSaves] };
  const ofExport = await new ExportCheck(context).check(requestId, job.spec);
  const ofStop = warnNewJobOfStop(store.view(), job.spec, user.name, context.now());
  const ofFolders = warnOfSeparateFolders(job.spec);
  const warning = joinWarnings(
    changed.warning,
    sources.describeOmissions(pinned),
    warnOfLeftSweep(earlier),
    warnOfFollowed(noted, followed),
    warnOfKeptCounts(unchanged, spec),
    warnOfPartialCopy(store.view(), job.spec),
    ofFolders,
    ofExport,
    ofStop,
  );
  return { jobId: await queue(context, job, user), faults: [], ...defined({ warning }) };
}

export async function applyChange(spec: JobSpec, change: SpecChange | undefined): Promise<ChangedSpec> {
  if (change === undefined) return { kind: "job", spec };
  const changed = await inTurns(changeComponents(spec, change)).catch((error: unknown) => {
    throw error instanceof SettingError ? new CallError(status.INVALID_ARGUMENT, error.message) : error;
  });
  if (changed.kind === "job" && spec.items !== undefined) checkTakesItems(changed.spec);
  return changed;
}

/** Another user has given their bucket and key only for the earlier job. */
function withAddedExport(store: Store, earlier: Earlier, user: Principal): Earlier {
  const added = findAddedExport(store.view().files.exports, earlier);
  return added?.by === user.name ? { ...earlier, spec: { ...earlier.spec, export: added.target } } : earlier;
}

type Earlier = JobSummary & { readonly spec: JobSpec };

interface Original {
  readonly earlier: Earlier;
  readonly array: ArrayShape | null;
  /** The secrets of all repeated tasks, which may differ. */
  readonly secretNames?: readonly string[];
}

async function findOriginal(
  store: Store,
  id: number,
  onlyFailed: boolean,
  change?: SpecChange,
): Promise<Original> {
  const view = store.view();
  const found = findAny(store, id);
  if (found.removed !== undefined) throw refusal(id, "was removed");
  if ("together" in found) {
    const tasks = [...indexesOf(found.indexes)].flatMap((index) => view.job(memberId(found.id, index)) ?? []);
    if (!onlyFailed) return toArray(view, found, tasks);
    if (tasks.some(({ state }) => state.kind === "terminating" && state.outcome.kind === "cancel"))
      throw new CallError(
        status.FAILED_PRECONDITION,
        `some tasks of array ${id} are still stopping, and would be left out. First run gpumesh job wait ${id}`,
      );
    const failed = tasks.filter((task) => isResubmittable(task) || (task.failedItems ?? 0) > 0);
    const { secretNames, ...variables } = await loadCommonVariables(store, found, failed, change);
    const { copiedFrom, follows = [] } = found.spec;
    const chain = copiedFrom && { follows: [...follows, { job: found.id, isContinued: true as const }] };
    const original = toArray(view, { ...found, spec: { ...found.spec, ...variables, ...chain } }, failed);
    return { ...original, ...defined({ secretNames }) };
  }
  const ofSidecar = whyNotWhole(found);
  if (ofSidecar !== null) throw new CallError(status.FAILED_PRECONDITION, ofSidecar);
  if (onlyFailed)
    throw new CallError(status.FAILED_PRECONDITION, `job ${id} is not an array; leave out --failed`);
  const { member } = found.spec;
  const array = member && view.array(member.array);
  if (array?.removed !== undefined) throw refusal(id, "was removed");
  if (!array) return { earlier: await loadToRunAgain(store, found), array: null };
  return toArray(view, { ...array, spec: await loadTaskSpec(store, array, found) }, [found]);
}

/** The spec of an array whose tasks are like this one. An update may have changed the task alone, or all but it. */
async function loadTaskSpec(store: Store, array: JobArray, task: JobSummary): Promise<JobSpec> {
  const whole = task.removed === undefined ? await store.wholeJob(task) : null;
  const { member: _, ...spec } = whole?.spec ?? array.spec;
  return { ...spec, ...defined({ inputsFrom: array.spec.inputsFrom, resumes: array.spec.resumes }) };
}

/** The variables and secrets that the tasks had. Throws a CallError if they differ in one that the rerun does not change. */
async function loadCommonVariables(
  store: Store,
  array: JobArray,
  [first, ...others]: readonly JobSummary[],
  { env, set }: SpecChange = { env: [], set: [] },
): Promise<Partial<JobSpec> & Pick<Original, "secretNames">> {
  if (first === undefined) return {};
  const changed = new Set([...env.map(({ name }) => name), ...listChangedVariables(set)]);
  const listValues = ({ environment, secrets = [] }: JobSpec) =>
    new Map([...environment, ...secrets].map((one) => [one.name, one]));
  const isSame = valueComparer(store, array);
  const spec = await loadTaskSpec(store, array, first);
  const common = listValues(spec);
  const hidden = new Set(namesOfSecrets(spec));
  for (const task of others) {
    const ofTask = await loadTaskSpec(store, array, task);
    for (const name of namesOfSecrets(ofTask)) hidden.add(name);
    const own = listValues(ofTask);
    const name = [...common.keys(), ...own.keys()].find(
      (one) => !changed.has(one) && !isSame(common.get(one), own.get(one)),
    );
    if (name === undefined) continue;
    const [one, other] = [first, task].map((job) => `${array.id}_${job.spec.member?.index}`);
    throw new CallError(
      status.FAILED_PRECONDITION,
      `tasks ${one} and ${other} ran with different values of ${name}; add --env ${name}=VALUE, or rerun each alone: gpumesh job rerun ${one}`,
    );
  }
  return defined({ environment: spec.environment, secrets: spec.secrets, secretNames: [...hidden] });
}

/** Compares the variables or secrets of an array's tasks. After a rotation of the CA key, one value has several sealed texts. */
function valueComparer(store: Store, array: JobArray) {
  const owner = ownerOfJob(array.requestId);
  const opened = new Map<string, string | null>();
  const open = (one?: NamedValue | Secret) => {
    if (one === undefined || !("sealed" in one)) return one;
    const { name, sealed } = one;
    if (!opened.has(sealed)) opened.set(sealed, unsealInMesh(store.view().mesh, { owner, name }, sealed));
    return opened.get(sealed);
  };
  return (one?: NamedValue | Secret, other?: NamedValue | Secret): boolean =>
    isDeepStrictEqual(one, other) || isDeepStrictEqual(open(one), open(other));
}

/** The array stands as a job that ended with the last of these tasks, because its retention counts from then. */
function toArray(view: StateView, array: JobArray, tasks: readonly JobSummary[]): Original {
  const { id, spec, atOnce, maxFailures } = array;
  const [last] = tasks.toSorted((a, b) => retainedUntil(view, b) - retainedUntil(view, a) || 0);
  if (last === undefined)
    throw new CallError(
      status.FAILED_PRECONDITION,
      `no task of array ${id} has failed or been cancelled; to repeat all tasks: gpumesh job rerun ${id}`,
    );
  const indexes = indexSet(tasks.flatMap((task) => task.spec.member?.index ?? []));
  return { earlier: { ...last, id, spec }, array: defined({ indexes, atOnce, maxFailures }) };
}

/** Why a rerun would hand this user something of the job's submitter; null if it would not. */
function whyPrivate(store: Store, { spec, submittedBy }: Earlier, user: Principal): string | null {
  if (submittedBy === user.name) return null;
  if (hasOwnSecrets(spec)) return `has secrets of ${submittedBy}`;
  const [origin] = listSecretOrigins(spec);
  if (origin !== undefined) return `reads files of job ${origin}, which may hold secrets of ${submittedBy}`;
  const restricted = spec.data?.find(({ hub, isPrivate }) => hub && isPrivate);
  if (restricted !== undefined) return `reads ${restricted.from} with the token of ${submittedBy}`;
  if (listComponents(spec).some((one) => one.uploadedEnvironment !== undefined))
    return `runs in an environment that ${submittedBy} uploaded`;
  const { mesh } = store.view();
  const isPrivate = mesh?.userIsolation === true && isConfined(user);
  const folder = spec.data?.find((one) => !isNamed(one) && one.isPrivate);
  const use = (spec.code && "runs code") ?? (spec.items && "has items") ?? (folder && "reads data");
  if (isPrivate && use !== undefined) return `${use} that ${submittedBy} uploaded`;
  const seesAll = isDeepStrictEqual(asSeenBy(user, { spec, submittedBy }).spec, spec);
  return seesAll ? null : `has variables whose values only ${submittedBy} and operators see`;
}

/**
 * Why a changed job could read something that no submit of this user can name; null if it could not. The job's submitter
 * proves nothing, because an unchanged rerun makes any job the user's own.
 */
export function whyUnchangeable(
  store: Store,
  { spec }: Pick<Earlier, "spec">,
  user: Principal,
): string | null {
  if (!isConfined(user)) return null;
  if (user.isReduced && (hasOwnSecrets(spec) || spec.hubToken))
    return "has secrets that may have been given with a higher role than this token's";
  const { mesh } = store.view();
  const replaced = spec.data?.find(
    (one) => isNamed(one) && one.content?.id !== findDataSet(mesh, one.name, spec.workspace)?.id,
  );
  return replaced ? `reads an earlier version of data set ${replaced.name}` : null;
}

function hasOwnSecrets(spec: JobSpec): boolean {
  return listComponents(spec).some(
    (one) => secretsIn(one).some((secret) => !("kept" in secret)) || one.environment.some(isCredential),
  );
}

/**
 * The job by its preferred alternative. Its only ties to other jobs are its inputs, its servers, the dependencies that are not
 * met, and a checkpoint that it has yet to take.
 */
function standalone(view: StateView, spec: JobSpec, array: ArrayShape | null): JobSpec {
  const { after = [], resumes, resumeBucket: _, trial: __, ...rest } = specBy(spec);
  const same = { ...rest, ...(resumes?.isAwaited && { resumes }) };
  const open = new Set(openDependencies(view, spec).map(({ job }) => job));
  const kept = after.filter(
    (one) =>
      one.rule === "ready" ||
      open.has(one.job) ||
      spec.inputsFrom?.includes(one.job) ||
      !isMeetable(view, one, array?.indexes),
  );
  return kept.length === 0 ? same : { ...same, after: kept };
}

/**
 * `--after` replaces the whole list, but a user who names only other jobs there has not meant to remove the servers. A list
 * that only leaves out an ended server is the advice of `refuseUnmet`.
 */
function withServers(view: StateView, changed: JobSpec, unchanged: JobSpec): JobSpec {
  const own = listOwnDependencies(changed);
  if (own.length === 0 || listServers(changed).length > 0) return changed;
  const before = new Set(unchanged.after?.map(nameDependency));
  const hasNew = own.some((one) => !before.has(nameDependency(one)));
  const servers = listServers(unchanged).filter((one) => hasNew || isMeetable(view, one));
  return { ...changed, after: [...(changed.after ?? []), ...servers] };
}

function refuseResumeOfTasks(store: Store, id: number): CallError {
  const task = findAny(store, id);
  return new CallError(
    status.FAILED_PRECONDITION,
    "together" in task
      ? `job ${id} is an array, which cannot resume as a new job; to continue one task: gpumesh job requeue ${id}_INDEX`
      : `job ${formatJobNumber(task)} is an array task, which cannot resume as a new job; to continue it: ${adviseResume(task)}`,
  );
}

function warnOfLeftSweep(job: Earlier): string | undefined {
  if (job.spec.trial === undefined) return undefined;
  const { sweep } = job.spec.trial;
  const cure = isResubmittable(job)
    ? `; to repeat failed trials in it: gpumesh sweep resubmit-failed ${sweep}`
    : "";
  return `the new job is no trial, so sweep ${sweep} does not count it${cure}`;
}

function warnOfFollowed({ after: before = [] }: JobSpec, { after = [] }: JobSpec): string | undefined {
  const name = (some: typeof after, others: typeof after): string =>
    some
      .filter((one) => !others.includes(one))
      .map(nameDependency)
      .join(", ");
  const [unmet, added] = [name(before, after), name(after, before)];
  return unmet === ""
    ? undefined
    : `${unmet} was not met, so the new job depends on the newest rerun: ${added}`;
}

function refuseUnmet(id: number, spec: JobSpec, { dependency, why, command }: Unmet): CallError {
  const [own, inputs] = [listOwnDependencies(spec), spec.inputsFrom ?? []];
  const toSetting = (name: string, left: readonly (string | number)[]): string =>
    left.length === 0 ? `--set ${name}=null` : `--set '${name}=${JSON.stringify(left)}'`;
  const settings = [
    own.includes(dependency) &&
      toSetting("after", own.filter((one) => one !== dependency).map(nameDependency)),
    inputs.includes(dependency.job) &&
      toSetting(
        "inputsFrom",
        inputs.filter((one) => one !== dependency.job),
      ),
  ];
  const sentences = [
    `job ${id} was not rerun: ${why}`,
    command && `First run ${command}, and then this command again`,
    settings.some(Boolean) &&
      `To rerun it without that dependency, add ${settings.filter(Boolean).join(" ")}`,
  ];
  return new CallError(status.FAILED_PRECONDITION, sentences.filter(Boolean).join(". "));
}

function nameDependency({ rule, job }: Dependency): string {
  return `${rule}:${job}`;
}

/** A secret opens only for the request that it was sealed for. */
function reseal(store: Store, earlier: Earlier, requestId: string): JobSpec {
  const key = authorityKeyOf(store);
  return withValues(earlier.spec, (secret) => {
    if ("kept" in secret) return secret;
    const { name } = secret;
    const value = unsealInMesh(
      store.view().mesh,
      { owner: ownerOfJob(earlier.requestId), name },
      secret.sealed,
    );
    if (value === null) throw refusal(earlier.id, `has a secret ${name} that cannot be read`);
    return { sealed: seal(key, { owner: requestId, name }, value) };
  });
}

function refusal(id: number, why: string, code = status.FAILED_PRECONDITION): CallError {
  return new CallError(
    code,
    `job ${id} ${why}; submit it as a new job with gpumesh run or gpumesh job submit`,
  );
}
