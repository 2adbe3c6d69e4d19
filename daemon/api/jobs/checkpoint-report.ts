import type { ReportCheckpointReply } from "../../../proto/gen/gpumesh/v1/ReportCheckpointReply.ts";
import type { ReportCheckpointRequest__Output } from "../../../proto/gen/gpumesh/v1/ReportCheckpointRequest.ts";
import { FOLDER_WARNING_KINDS } from "../../../model/job/folder-warning.ts";
import { JOB_WARNING_KINDS } from "../../../model/job/job-warning.ts";
import { choosePartners } from "../../../state/artifacts/partners.ts";
import { replicaCandidates } from "../../../state/artifacts/placement.ts";
import { isGone } from "../../../state/finish.ts";
import { given } from "../../../model/defined.ts";
import { maskOfJob } from "../../orders/open-masked-values.ts";
import { freshStore, resultOf, type ApiContext } from "../api-context.ts";
import { noteCheckpoint } from "./job-calls.ts";
import { findOwnAttempt } from "./own-job.ts";

const PROBLEM_LENGTH_MAX = 1_000;

/** The leader takes a report of a node of the job's present attempt. */
export async function takeCheckpointReport(
  context: ApiContext,
  request: ReportCheckpointRequest__Output,
  caller: string,
): Promise<ReportCheckpointReply> {
  const store = await freshStore(context);
  const { job, attempt } = findOwnAttempt(store.view(), request, caller);
  const shorten = (text: string): string =>
    maskOfJob(store.view(), job).text(text).slice(0, PROBLEM_LENGTH_MAX);
  if (request.stepJson !== "") await noteCheckpoint(context, request);
  if (request.isUnread) {
    const change = { kind: "unread", attempt: attempt.number } as const;
    await resultOf(store.propose({ kind: "noteCheckpoint", at: context.now(), job: job.id, change }));
  }
  const { awaitsRead, hasRead = false } = request;
  if (awaitsRead !== undefined) {
    const change = { kind: "reading", attempt: attempt.number, awaitsRead, hasRead } as const;
    await resultOf(store.propose({ kind: "noteCheckpoint", at: context.now(), job: job.id, change }));
  }
  if (request.problem !== "") {
    const change = {
      kind: request.isDamaged ? "damaged" : "problem",
      attempt: attempt.number,
      problem: shorten(request.problem),
    } as const;
    await resultOf(store.propose({ kind: "noteCheckpoint", at: context.now(), job: job.id, change }));
  }
  for (const kind of FOLDER_WARNING_KINDS) {
    const text = given(request.folderWarnings[kind], shorten);
    if (text === undefined) continue;
    const folderWarning = { kind, attempt: attempt.number, text };
    await resultOf(store.propose({ kind: "noteCheckpoint", at: context.now(), job: job.id, folderWarning }));
  }
  for (const kind of JOB_WARNING_KINDS) {
    const text = given(request.warnings[kind], shorten)?.replaceAll("\n", " ");
    if (text === undefined) continue;
    const warning = { kind, attempt: attempt.number, node: caller, text };
    await resultOf(store.propose({ kind: "noteCheckpoint", at: context.now(), job: job.id, warning }));
  }
  const view = store.view();
  const stepsJson = JSON.stringify(view.job(job.id)?.steps ?? []);
  const nextNodes = context
    .prefetchOf(job.id)
    .filter(({ isCheckpoint, outcome }) => isCheckpoint && outcome !== "failed")
    .map(({ node, outcome }) => ({ node, hasCheckpoint: outcome === "done" }));
  const partnersJson = JSON.stringify(
    request.savedBytes.length === 0 ? [] : choosePartners(view, job, request.savedBytes, nextNodes),
  );
  const candidates = [...replicaCandidates(view, job, [caller])];
  return {
    stepsJson,
    candidates,
    partnersJson,
    hasAllNodes: !attempt.parts.some(isGone),
    readsLabels: true,
  };
}
