import { commonTo } from "../../model/job/alternatives.ts";
import type { Command } from "../../model/command.ts";
import { isDeferred } from "../../model/job/job-change.ts";
import type { JobId } from "../../model/ids.ts";
import {
  activeAttempt,
  isTerminal,
  isWholeJob,
  type JobRecord,
  type JobSpec,
  type JobSummary,
} from "../../model/job/job.ts";
import { inShort } from "../../model/job/removal.ts";
import { withoutSealed } from "../../model/secrets/secret.ts";
import { canonicalJson } from "../digest.ts";
import { broken, ensure } from "./invariants.ts";
import { reservedForOthers } from "../reservation.ts";
import type { StateView } from "../state-view.ts";

/** Throws unless every job of `before` still exists and has only moved forward. */
export function checkStep(before: ReadonlyMap<JobId, JobSummary>, view: StateView, command?: Command): void {
  const change = command?.kind === "changeJob" ? command.change.kind : command?.kind;
  for (const [id, old] of before) {
    const now = view.jobs.get(id);
    if (now === undefined && change === "purgeJobs" && old.removed !== undefined) continue;
    if (now === undefined) throw broken("J1 no job is forgotten", `job ${id}`);
    const isReopened = change === "requeue" && isTerminal(old.state) && now.state.kind === "queued";
    if (isTerminal(old.state) && !isReopened)
      ensure(
        now === old || isRemoval(now, old) || isAdoption(now, old, command),
        "J7 a terminal job never changes",
        `job ${id}`,
      );
    ensure(now.attempts >= old.attempts, "J3 attempt numbers only rise", `job ${id}`);
    // A summary has nothing more to compare.
    if (!isWholeJob(old) || !isWholeJob(now)) continue;
    ensure(
      !isDeferred(old) || now.attempts === old.attempts,
      "a held or deferred job begins no attempt",
      `job ${id}`,
    );
    ensure(now.queuedFrom === old.queuedFrom, "a job keeps its place in the queue", `job ${id}`);
    ensure(change !== "requeue" || now.failures <= old.failures, "a requeue is no failure", `job ${id}`);
    const mayDiffer = isReopened || change === "update" || change === "beginDue" || change === "noteDownload";
    const isResealed =
      change === "resealSecrets" &&
      canonicalJson(withoutSealed(now.spec)) === canonicalJson(withoutSealed(old.spec));
    const isSame =
      now.requestId === old.requestId &&
      (mayDiffer || isResealed || isRemoval(now, old) || isSameRequest(now.spec, old.spec));
    ensure(isSame, "J2 a job keeps its request", `job ${id}`);
    checkClosed(view, old, now);
  }
}

/** An ended job may lose its details, once, but never its name or outcome. */
function isRemoval(now: JobSummary, old: JobSummary): boolean {
  return (
    now.removed !== undefined &&
    old.removed === undefined &&
    now.state === old.state &&
    now.attempts === old.attempts &&
    now.spec.name === old.spec.name
  );
}

/** After a restore or a recovery, an ended job may get a later checkpoint, and nothing else. */
function isAdoption(now: JobSummary, old: JobSummary, command?: Command): boolean {
  if (command?.kind !== "noteCheckpoint" || command.change?.kind !== "adopted") return false;
  const withoutSteps = (job: JobSummary): string => canonicalJson({ ...inShort(job), steps: [] });
  return withoutSteps(now) === withoutSteps(old);
}

/**
 * A job may change to another of its alternatives, and from a sweep to its best trial. It takes the chain of the job that it has
 * waited to resume. Nothing else may change.
 */
function isSameRequest(now: JobSpec, old: JobSpec): boolean {
  if (old.resumes?.isAwaited && now.resumes?.job === old.resumes.job && !now.resumes.isAwaited)
    return (
      canonicalJson({ ...commonTo(now), resumes: old.resumes, follows: [] }) ===
      canonicalJson({ ...commonTo(old), follows: [] })
    );
  if (now.inputsFrom !== old.inputsFrom)
    return JSON.stringify({ ...now, inputsFrom: old.inputsFrom }) === JSON.stringify(old);
  if (now.component?.main !== undefined) return canonicalJson(now) === canonicalJson(old);
  if (now === old || old.alternatives === undefined) return now === old;
  return JSON.stringify(commonTo(now)) === JSON.stringify(commonTo(old));
}

/** Checks that this step has placed or started nothing on a node that is drained, or reserved for others. */
function checkClosed(view: StateView, old: JobRecord, now: JobRecord): void {
  const isBegun = now.state.kind === "starting" || now.state.kind === "running";
  if (!isBegun || now.state.kind === old.state.kind) return;
  const parts = activeAttempt(now)?.parts ?? [];
  const nodes = parts.flatMap((part) => view.nodes.get(part.node) ?? []);
  ensure(
    nodes.every(({ drain }) => drain === null),
    "J11 a drained node starts nothing new",
    `job ${now.id}`,
  );
  ensure(
    nodes.every((node) => reservedForOthers(node, now) === null),
    "J17 a reserved node starts nothing of others",
    `job ${now.id}`,
  );
}
