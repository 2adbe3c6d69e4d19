import { hash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { status } from "@grpc/grpc-js";
import { fileToKeep, parseSweepFile, type ParsedSweep } from "../../../jobfile/sweep/sweep-file.ts";
import { splitOffCredentials } from "../../../jobfile/sweep/sweep-credentials.ts";
import type { Fault } from "../../../model/fault.ts";
import { jobId } from "../../../model/ids.ts";
import { indexesOf } from "../../../model/index-set.ts";
import type { Sweep as SweepRecord } from "../../../model/job/sweep.ts";
import type { ChangeSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/ChangeSweepRequest.ts";
import type { CreateSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/CreateSweepRequest.ts";
import type { GetSweepRequest__Output } from "../../../proto/gen/gpumesh/v1/GetSweepRequest.ts";
import type { ListSweepsReply } from "../../../proto/gen/gpumesh/v1/ListSweepsReply.ts";
import type { ListSweepsRequest__Output } from "../../../proto/gen/gpumesh/v1/ListSweepsRequest.ts";
import type { SubmitJobReply } from "../../../proto/gen/gpumesh/v1/SubmitJobReply.ts";
import type { Sweep } from "../../../proto/gen/gpumesh/v1/Sweep.ts";
import { describeLostAccess, type TrialSource } from "../../../scheduler/admission/admission.ts";
import { workspaceOfJob } from "../../../scheduler/admission/workspaces.ts";
import type { Store } from "../../state-store/store.ts";
import type { ApiContext } from "../api-context.ts";
import { checkRequestId, freshStore, resultOf, storeOf } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";
import { authorizeUploads } from "../data/authorize-upload.ts";
import { describeDoomed } from "../../../scheduler/explain/doomed-jobs.ts";
import { remarkOnLoss } from "../middleware/ownership.ts";
import {
  checkUploadsKept,
  sweepAttachments,
  sweepData,
  sweepSecrets,
  sweepSources,
} from "./sweep-attachments.ts";
import { findHolder, presentResults, withLiveReading } from "./present-trials.ts";
import { defined } from "../../../model/defined.ts";
import { confinementOf, findSubmitterRights } from "../../../model/users/confinement.ts";
import { mayLookInto, isConfined, seenBy, type Principal } from "../../../model/users/principal.ts";
import { isOver } from "../../../state/sweep-outcome.ts";
import { Admitter, loadInputs } from "./admit.ts";
import { describeGroupExport, describeSkippedExport } from "../../../scheduler/explain/export-status.ts";
import { checkChainSaves } from "./chain-saves.ts";
import { ExportCheck } from "./export-check.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { lookUpDefaults } from "../../../model/pool/pool-rules.ts";
import { checkSweepReferences } from "../../../scheduler/admission/references.ts";
import { adviseDeclaringSaves } from "../../../scheduler/explain/undeclared-saves.ts";
import { listTrialWarnings } from "./present-warnings.ts";
import { warnOfSeparateFolders } from "../../../scheduler/admission/sharing.ts";
import { joinWarnings } from "./warnings.ts";
import { sweepNameSeenBy } from "../../../model/secrets/values-of-others.ts";
import { publicSweepName } from "../../../model/job/default-name.ts";
import { readDocument } from "../../../jobfile/text/read-document.ts";
import { isObject } from "../../../jobfile/merge-patch.ts";
import { maskDocument } from "../../../jobfile/mask-document.ts";
import { checkUnfilledParameters } from "../../../jobfile/sweep/unfilled-parameters.ts";

const SWEEPS_LISTED_MAX = 200;

type StateView = ReturnType<Store["view"]>;

export async function createSweep(
  context: ApiContext,
  request: CreateSweepRequest__Output,
  submittedBy: Principal,
): Promise<SubmitJobReply> {
  const { sweepFile } = request;
  checkRequestId(request.requestId);
  const requestId = ownRequestId(storeOf(context).view(), request.requestId, submittedBy);
  const kept = fileToKeep(sweepFile, submittedBy.workspace);
  if (kept.kind === "faults") return { jobId: 0, faults: [...kept.faults] };
  const { file, credentials } = splitOffCredentials(kept.file);
  const parsed = parseSweepFile(file);
  if (parsed.kind === "faults") return { jobId: 0, faults: [...parsed.faults] };
  const sources = await sweepSources(context, { ...request, requestId }, parsed, submittedBy);
  const data = [...((await sweepData(context, request, parsed, submittedBy)) ?? []), ...sources.data];
  const secrets = [
    ...(sweepSecrets(context, { ...request, requestId }, parsed, credentials) ?? []),
    ...sources.secrets,
  ];
  const attached = defined({
    attached: sweepAttachments(request, parsed, submittedBy),
    data: data.length > 0 ? data : undefined,
    secrets: secrets.length > 0 ? secrets : undefined,
  });
  await authorizeUploads(context, submittedBy, [attached.attached?.code]);
  const isKnown = storeOf(context).view().madeByRequest(requestId) !== null;
  const unresolved = isKnown ? [] : checkSweepReferences(storeOf(context).view().mesh, kept.file);
  if (unresolved.length > 0) return { jobId: 0, faults: [...unresolved] };
  const unfilled = checkUnfilledParameters(kept.file, parsed.parameterNames);
  if (!isKnown && unfilled.faults.length > 0) return { jobId: 0, faults: [...unfilled.faults] };
  const {
    faults = [],
    first,
    warning: ofFile,
  } = isKnown ? {} : await checkSample(context, submittedBy, { id: jobId(0), ...attached }, parsed);
  if (faults.length > 0) return { jobId: 0, faults: [...faults] };
  const { name, trials, atOnce, rules } = parsed;
  const unchecked = first && (await new ExportCheck(context).check(requestId, first));
  if (context.isDryRun) return { jobId: 0, faults: [] };
  const ofExport = unchecked ?? (first && describeSkippedExport(storeOf(context).view(), first));
  const ofSaves = first && adviseDeclaringSaves(storeOf(context).view(), first);
  const ofFolders = first && warnOfSeparateFolders(first);
  const warning = joinWarnings(ofFile, sources.warning, unfilled.warning, ofFolders, ofExport, ofSaves);
  const inputs = defined({ inputsFrom: first?.inputsFrom });
  const rights = { ...confinementOf(submittedBy), credential: submittedBy.credential };
  const sweep = { name, file, trials, atOnce, ...rules, ...attached, ...inputs, ...rights };
  const asked = { requestId, submittedBy: submittedBy.name, sweep };
  const result = await resultOf(
    storeOf(context).propose({ kind: "submitSweep", at: context.now(), ...asked }),
  );
  if (result.kind !== "job") throw new CallError(status.INTERNAL, `unexpected result ${result.kind}`);
  const submittedAt = storeOf(context).view().sweeps.get(result.job)?.submittedAt;
  return {
    jobId: result.job,
    faults: [],
    ageMs: context.now() - (submittedAt ?? context.now()),
    ...defined({ warning }),
  };
}

export function hasSweepOfFile({ sweeps }: StateView, sweepFile: string, user: Principal): boolean {
  const kept = fileToKeep(sweepFile, user.workspace);
  if (kept.kind === "faults") return false;
  const forms = [kept.file, splitOffCredentials(kept.file).file];
  return sweeps.values().some(({ file, submittedBy }) => forms.includes(file) && submittedBy === user.name);
}

/** The CLI makes the id from the file, so two users may send the same. */
function ownRequestId(view: StateView, requestId: string, user: Principal): string {
  const known = view.madeByRequest(requestId);
  const maker = known === null ? user.name : view.sweeps.get(known)?.submittedBy;
  return maker === user.name ? requestId : hash("sha256", `${user.name} ${requestId}`);
}

/**
 * The faults of the first sampled trial that would be refused today, or else the first trial. This is only for an early message: each trial is
 * admitted when it is made. It checks one trial a turn, so that the daemon can do other work.
 */
async function checkSample(
  context: ApiContext,
  user: Principal,
  sweep: TrialSource,
  file: ParsedSweep,
): Promise<{ readonly faults?: readonly Fault[]; readonly first?: JobSpec; readonly warning?: string }> {
  const admitter = new Admitter(context, user);
  const store = storeOf(context);
  const sample = file.trial(0, lookUpDefaults(store.view().mesh));
  if (sample.kind === "faults") return sample;
  const inputs = await loadInputs(store, sample.spec);
  let first: JobSpec | undefined;
  for (const index of file.trialsToCheck()) {
    const outcome = await admitter.ask((admission) => admission.trial(sweep, file, index, inputs));
    if (outcome.kind === "faults") return outcome;
    first ??= outcome.value;
    await nextTurn();
  }
  const ofSaves = first ? await checkChainSaves(store, { spec: first, array: null }, user.name) : [];
  if (ofSaves.length > 0)
    return { faults: ofSaves.map((fault) => ({ ...fault, path: `job.${fault.path}` })) };
  return defined({ first, warning: joinWarnings(...file.warnings, sample.warning) });
}

export async function getSweep(
  context: ApiContext,
  { sweepId, ranked }: GetSweepRequest__Output,
  user: Principal,
): Promise<Sweep> {
  const view = (await freshStore(context)).view();
  const sweep = findSweep(view, sweepId);
  return { ...presentSweep(context, view, sweep, user, ranked), sweepFile: showFile(sweep, user) };
}

function showFile(sweep: SweepRecord, user: Principal): string {
  // A stored file may hold credentials.
  const { file } = splitOffCredentials(sweep.file);
  if (mayLookInto(user, sweep.submittedBy)) return file;
  const read = readDocument(file, "kept");
  if (read.kind === "faults" || !isObject(read.value)) return "";
  const { value } = read;
  return JSON.stringify({ ...value, name: publicSweepName(sweep), job: maskDocument(value["job"]) }, null, 2);
}

export async function listSweeps(
  context: ApiContext,
  { limit, cursor }: ListSweepsRequest__Output,
  user: Principal,
): Promise<ListSweepsReply> {
  const view = (await freshStore(context)).view();
  const isSeen = seenBy(user);
  const left = [...view.sweeps.values()].filter(
    ({ id }) => (cursor === 0 || id < cursor) && isSeen(workspaceOfJob(view, id)),
  );
  const most = Math.min(limit > 0 ? limit : SWEEPS_LISTED_MAX, SWEEPS_LISTED_MAX);
  const shown = left.toSorted((a, b) => b.id - a.id).slice(0, most);
  const sweeps: Sweep[] = [];
  for (const sweep of shown) {
    sweeps.push(presentSweep(context, view, sweep, user));
    await nextTurn();
  }
  const more = left.length - shown.length;
  return { sweeps, more, cursor: more === 0 ? 0 : (shown.at(-1)?.id ?? 0) };
}

export async function stopSweep(
  context: ApiContext,
  request: ChangeSweepRequest__Output,
  by: Principal,
): Promise<Sweep> {
  const [view, id] = [storeOf(context).view(), jobId(request.sweepId)];
  const remark = joinWarnings(
    remarkOnLoss(view, by, id, context.now()).remark,
    describeDoomed(view, id, false, seenBy(by)),
  );
  return { ...(await change(context, request, "stopSweep", by)), ...(remark !== undefined && { remark }) };
}

export async function resubmitSweep(
  context: ApiContext,
  request: ChangeSweepRequest__Output,
  by: Principal,
): Promise<Sweep> {
  const view = (await freshStore(context)).view();
  const sweep = findSweep(view, request.sweepId);
  const why = whyNotResubmit(view, sweep, by, context.now());
  if (why !== null)
    throw new CallError(status.PERMISSION_DENIED, `sweep ${sweep.id} cannot be resubmitted: ${why}`);
  checkUploadsKept(context, sweep);
  return change(context, request, "resubmitSweep", by);
}

/** The trials get the rights of the sweep's submitter, not the caller's. */
function whyNotResubmit(
  { mesh }: StateView,
  sweep: SweepRecord,
  caller: Principal,
  now: number,
): string | null {
  const submitter = findSubmitterRights(mesh, sweep.submittedBy, sweep, now);
  if (submitter === null) return describeLostAccess(sweep.submittedBy);
  if (sweep.confined || isConfined(submitter) || !isConfined(caller)) return null;
  return "its trials may have root privileges; ask an operator, or create the sweep again as yourself";
}

/** Throws a CallError if there is no such sweep. */
export function findSweep(view: StateView, id: number): SweepRecord {
  const sweep = view.sweeps.get(jobId(id));
  if (sweep === undefined) throw new CallError(status.NOT_FOUND, `there is no sweep ${id}`);
  return sweep;
}

async function change(
  context: ApiContext,
  { requestId, sweepId }: ChangeSweepRequest__Output,
  kind: "stopSweep" | "resubmitSweep",
  by: Principal,
): Promise<Sweep> {
  checkRequestId(requestId);
  const sweep = jobId(sweepId);
  await resultOf(storeOf(context).propose({ kind, at: context.now(), requestId, sweep, by: by.name }));
  return getSweep(context, { sweepId }, by);
}

/** Without its file. */
export function presentSweep(
  { activityOf }: ApiContext,
  view: StateView,
  sweep: SweepRecord,
  user: Principal,
  ranked = 0,
): Sweep {
  const trialsByState: Record<string, number> = {};
  // A trial that will be submitted again counts as not yet submitted.
  const again = new Set(sweep.stopped === null ? indexesOf(sweep.again) : []);
  for (const [index, { state }] of view.trialsOf(sweep.id))
    if (!again.has(index)) trialsByState[state.kind] = (trialsByState[state.kind] ?? 0) + 1;
  const { metric, earlyStopping, maxFailures } = sweep;
  const trials = view
    .trialsOf(sweep.id)
    .values()
    .map((job) => withLiveReading(job, activityOf));
  const results = metric && presentResults([...trials], ranked);
  return {
    id: sweep.id,
    name: sweepNameSeenBy(user, sweep),
    trials: sweep.trials,
    atOnce: sweep.atOnce,
    trialsByState,
    submittedAtMs: sweep.submittedAt,
    submittedBy: sweep.submittedBy,
    stopped: sweep.stopped ?? "",
    ...defined({ heldBy: findHolder(sweep, view.trialsOf(sweep.id).values()) }),
    sweepFile: "",
    ended: isOver(view, sweep),
    ...defined({ earlyStopping, maxFailures, export: describeGroupExport(view, sweep.id) }),
    ...(metric && {
      metric: { name: metric.name, goal: metric.goal },
      ...results,
    }),
    ...defined({
      warning: joinWarnings(results?.warning, sweep.imageWarning, ...listTrialWarnings(view, sweep.id)),
    }),
  };
}
