import { adviseEditedResume, adviseRerun, adviseResumeFrom } from "../model/job/advised-commands.ts";
import type { CheckpointRecord } from "../model/job/checkpoint.ts";
import { findMarking, isDeclared } from "../model/job/declared-saves.ts";
import { activeAttempt, isTerminal, type JobRecord } from "../model/job/job.ts";
import { declaresSaveOnNotice } from "../model/job/saves-on-notice.ts";
import {
  LAST_WORD_MS,
  OVERDUE_EXIT_CODE,
  STOP_GRACE_SECONDS_MAX,
  stopGraceMs,
} from "../model/job/time-limits.ts";
import { span } from "../model/text/span.ts";
import { isSave, LOAD_MS_MAX } from "./checkpoints.ts";
import { INFRASTRUCTURE_EXIT_CODE } from "./interruption.ts";
import type { StateView } from "./state-view.ts";
import { shellWord } from "../model/text/shell-word.ts";

/** The warnings about the job's checkpoints and its shared folder, each one line. */
export function listCheckpointWarnings(view: Pick<StateView, "nodes">, job: JobRecord): readonly string[] {
  const ofFolder = job.folderWarnings?.map(({ text }) => text) ?? [];
  const problems = describeProblem(job).split("\n");
  return [
    ...problems,
    describeFoundFiles(job),
    describeSlowSave(job),
    describeShortNotice(view, job),
    ...ofFolder,
  ].filter(Boolean);
}

/** Why a restart of the job would lose work, or has lost some; empty if nothing is known. */
export function describeProblem(job: JobRecord): string {
  return [
    ...separateDirectoryWarnings(job),
    describeUnread(job),
    describeGrown(job),
    describeLapse(job),
    describeOverlap(job),
    job.checkpointProblem,
  ]
    .filter(Boolean)
    .join("\n");
}

/** For a job whose command has failed soon after a restart, as `mkdir results` does. */
function describeFoundFiles(job: JobRecord): string {
  const { state, steps, history } = job;
  if (state.kind !== "failed" || [OVERDUE_EXIT_CODE, INFRASTRUCTURE_EXIT_CODE].includes(state.exitCode))
    return "";
  const { startedAt = null, resumedFromAt } = history.at(-1) ?? {};
  const paths = steps?.find(({ at }) => at === resumedFromAt)?.ownPaths;
  if (
    paths === undefined ||
    startedAt === null ||
    state.endedAt - startedAt > LOAD_MS_MAX ||
    hasSavedSince(job)
  )
    return "";
  const names = paths.map((path) => shellWord(path)).join(", ");
  return `the job failed soon after it restarted among its earlier files, such as ${names}. If a step fails because they exist, as mkdir does without -p, edit the command and continue: ${adviseEditedResume(job)}`;
}

function describeOverlap(job: JobRecord): string {
  const other = activeAttempt(job)?.overlapsWith;
  if (other === undefined) return "";
  return `the checkpoint directory overlaps with that of job ${other} on shared storage, so a file that matches --checkpoint-mark may be that job's: give each job a directory of its own`;
}

function describeLapse({ spec: { checkpointMark }, steps }: JobRecord): string {
  if (findMarking(steps) !== "lapsed") return "";
  const cure =
    checkpointMark === undefined
      ? "touch $GPUMESH_CHECKPOINT_MARK after each save, and leave that save's files alone for some seconds"
      : `--checkpoint-mark ${shellWord(checkpointMark)} must match the last file of each save`;
  return `the job's marks have lapsed, because two saves in a row had none, or were changed before their snapshot. Until its next mark, it resumes from its newest snapshot, which may hold half a save: ${cure}`;
}

/** A job that saves at SIGTERM leaves no such lines when it is preempted. */
function describeGrown({ spec, steps }: JobRecord): string {
  const grown = steps?.at(-1)?.grown;
  if (grown === undefined || declaresSaveOnNotice(spec)) return "";
  return `the checkpoint has lines of ${grown} from after its mark, which a restart would write again: write that file as a part of each save, or name it *.log if repeated lines do no harm`;
}

/** Empty unless the job saves on SIGTERM, and its last timed save would have been killed. */
export function describeSlowSave({ spec, saveMs = 0 }: JobRecord): string {
  const graceMs = stopGraceMs(spec);
  if (!declaresSaveOnNotice(spec) || saveMs <= graceMs) return "";
  const graceMsMax = STOP_GRACE_SECONDS_MAX * 1_000;
  const cure =
    saveMs < graceMsMax
      ? "submit the job with a longer stopGrace"
      : `stopGrace is at most ${span(graceMsMax)}, so save regularly instead`;
  return `a save takes longer than the grace period (${span(graceMs)}), so one on SIGTERM would be cut off: ${cure}`;
}

/** Empty if a save like the last one would be replicated within the notice of each of the job's nodes. */
function describeShortNotice({ nodes }: Pick<StateView, "nodes">, job: JobRecord): string {
  const notices =
    activeAttempt(job)?.parts.flatMap(({ node }) => nodes.get(node)?.facts?.noticeMs ?? []) ?? [];
  const noticeMs = Math.min(...notices);
  if ((job.saveMs ?? 0) + (job.steps?.at(-1)?.copy?.ms ?? 0) < noticeMs - LAST_WORD_MS) return "";
  return `a save on notice cannot arrive in time: saving and replicating take longer than the ${noticeMs / 1_000} s before an eviction. The job would resume from an earlier checkpoint, so save regularly`;
}

/** Their texts do not change from save to save, because `gpumesh run` prints each new one. */
function* separateDirectoryWarnings({
  spec: { shared, checkpoint },
  steps = [],
}: JobRecord): Generator<string> {
  const { split, leftover } = steps.at(-1)?.gang ?? {};
  const directory = checkpoint?.path;
  if (split !== undefined)
    yield `saves in ${directory} are broken: one node renames their folder, and the other nodes' files stay under the old name. Submit the job with --shared`;
  if (shared !== undefined) return;
  if (steps.some(({ gang }) => gang !== undefined))
    yield `several nodes write into their own copies of ${directory}, so anything that the program assembles from those files is incomplete. Submit the job with --shared, or with --no-shared if no node reads another's files`;
  if (leftover !== undefined)
    yield `saves that one node deletes from ${directory} pile up on the other nodes' disks. With --shared or --no-shared they go there too`;
}

/** Whether the job has failed without reading its newest checkpoint, a guessed one. A resume would fail alike. */
export function failsOnGuess(job: JobRecord): boolean {
  return job.state.kind === "failed" && hasOnlyUnreadGuess(job);
}

function hasOnlyUnreadGuess(job: JobRecord): boolean {
  const unread = findUnread(job);
  return unread !== undefined && !isDeclared(unread) && !hasSavedSince(job);
}

/** In its newest attempt. */
function hasSavedSince({ steps = [], attempts }: JobRecord): boolean {
  return steps.some((step) => step.attempt === attempts && isSave(step));
}

function findUnread({ steps, attempts }: JobRecord): CheckpointRecord | undefined {
  const unused = steps?.find(({ unusedBy }) => unusedBy?.includes(attempts));
  return unused?.verdict === "noSave" ? undefined : unused;
}

function describeUnread(job: JobRecord): string {
  if (findUnread(job) === undefined) return "";
  const { spec, state, attempts } = job;
  const fact = "the program has not read the restored checkpoint";
  const goBack = adviseResumeFrom(job, attempts);
  if (failsOnGuess(job))
    return `the job failed on a snapshot that it has not read, and that may hold no save, only files such as samples. To begin anew: ${adviseRerun(job)}. If it does hold a save, correct the program and keep that work: ${goBack}`;
  // A node reports the unread checkpoint just before the exit code, which decides the advice.
  if (!isTerminal(state) && !hasSavedSince(job)) return fact;
  if (state.kind === "failed" && !hasSavedSince(job))
    return "the job failed before it read the restored checkpoint: if the program loads that only with a flag, give the flag in --resume-args";
  const cure =
    spec.resumeArgs === undefined
      ? "make it load its last save, and pass any flag for that with --resume-args"
      : "check --resume-args";
  return `${fact}: ${cure}. To resume from that checkpoint: ${goBack}`;
}
