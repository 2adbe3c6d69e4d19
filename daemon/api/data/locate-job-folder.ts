import { posix } from "node:path";
import { status } from "@grpc/grpc-js";
import {
  findCheckpointFolder,
  formatJobSource,
  type JobSource,
  isWithin,
} from "../../../model/data/job-source.ts";
import { defined } from "../../../model/defined.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import { formatJobNumber } from "../../../model/job/advised-commands.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { takesSnapshots, declaredTime } from "../../../model/job/declared-saves.ts";
import { isTerminal, type JobRecord } from "../../../model/job/job.ts";
import { describeLostFiles } from "../../../model/job/results.ts";
import type { CopyJobFolderRequest } from "../../../proto/gen/gpumesh/v1/CopyJobFolderRequest.ts";
import type { JobFolderPart } from "../../../proto/gen/gpumesh/v1/JobFolderPart.ts";
import { locatedCheckpoint } from "../../../state/artifacts/holders.ts";
import { CatalogueLookup } from "../../../state/artifacts/lookup.ts";
import { describeWriter } from "../../../state/files/inputs.ts";
import { resultParts } from "../../../state/files/results.ts";
import { isReadableSave, mayEndInSave } from "../../../state/numbered-saves.ts";
import type { StateView } from "../../../state/state-view.ts";
import { CallError } from "../../mesh/call-error.ts";
import type { Store } from "../../state-store/store.ts";
import { findAny } from "../jobs/find-job.ts";

/** One version of a job's folder, and the nodes that have it. */
export interface LocatedFolder {
  /** For messages, such as `save 3 of job 12`. */
  readonly title: string;
  readonly checkpoint?: number;
  readonly parts: readonly JobFolderPart[];
  /** As in `CopyJobFolderRequest`. */
  readonly paths: readonly string[];
  /** As there too. */
  readonly checks: Pick<
    CopyJobFolderRequest,
    "mark" | "innerMark" | "unsavedFolder" | "savedAtMs" | "namedFolder"
  >;
  /** The next step if the job has no such folder. */
  readonly ifMissing: string;
}

/** The whole record of a single job. Throws a CallError for an array, a sweep, and a job whose files are gone with it. */
export async function loadSourceJob(store: Store, id: number): Promise<JobRecord> {
  const view = store.view();
  if (view.sweeps.has(jobId(id))) {
    const best = view.bestTrialOf(jobId(id));
    const example = best === undefined ? "" : `, such as the best so far, ${best}`;
    throw refusal(`${id} is a sweep: name one trial${example}; to list them: gpumesh sweep show ${id}`);
  }
  const found = findAny(store, id);
  if ("together" in found)
    throw refusal(`job ${id} is an array: name one task, such as ${id}_${found.indexes[0]?.first ?? 0}`);
  const name = formatJobNumber(found);
  if (found.removed !== undefined) throw refusal(`job ${name} was removed with its files; submit it again`);
  const whole = await store.wholeJob(found);
  if (whole === null) throw refusal(`the details of job ${name} are lost; submit it again`);
  return whole;
}

/** The job's checkpoints that have not expired. */
export function listRetained(view: StateView, job: JobRecord, now: number): readonly CheckpointRecord[] {
  const lookup = new CatalogueLookup(view, now);
  return (job.steps ?? []).filter(({ parts }) => parts.every(({ id }) => lookup.needs(id)));
}

/** A job that has not ended gives its newest declared save. Throws a CallError if it has none. */
export function locateJobFolder(
  view: StateView,
  job: JobRecord,
  source: JobSource,
  now: number,
): LocatedFolder {
  const steps = listRetained(view, job, now);
  const isOfEnd = source.checkpoint === undefined && isTerminal(job.state);
  const chosen = isOfEnd ? findFinalSave(steps, job, source) : chooseSave(steps, job, source);
  if (chosen === undefined) return locateResults(view, job, source);
  const save = locatedCheckpoint(view, chosen);
  const name = formatJobNumber(job);
  const directory = findCheckpointFolder(job.spec);
  // The first of several trees has no files.
  const parts = (save.parts.length > 1 ? save.parts.slice(1) : save.parts).map((part) => ({
    files: {
      checkpoint: {
        jobId: job.id,
        tree: part.id,
        checkpointJson: JSON.stringify({ ...save, parts: [part] }),
      },
    },
    holders: [...part.nodes],
    prefix: directory ? `${directory}/` : "",
  }));
  return {
    title: `${save.saveNumber === undefined ? "the checkpoint" : `save ${save.saveNumber}`} of job ${name}`,
    ...defined({ checkpoint: save.saveNumber }),
    checks: locateMark(save, directory, source),
    parts,
    paths: [source.folder],
    ifMissing:
      `it has only the checkpoint directory, ${job.spec.checkpoint?.path}. To list that: gpumesh job files ${name} --checkpoint` +
      (isOfEnd
        ? `. For later files, which may be incomplete, give ${formatJobSource({ job: name, folder: `code/${source.folder}` })}`
        : ""),
  };
}

/** The checkpoint directory of a job that was stopped may hold half a save. Undefined stands for the results. */
function findFinalSave(
  steps: readonly CheckpointRecord[],
  job: JobRecord,
  { folder }: JobSource,
): CheckpointRecord | undefined {
  const directory = findCheckpointFolder(job.spec);
  if (!mayHaveBegunSave(job) || !directory || !isWithin(folder, directory)) return undefined;
  // A job that has never marked may have trained far beyond a save on notice.
  const save = mayEndInSave(job) ? findNewestSave(steps.filter(({ attempt }) => attempt > 0)) : undefined;
  if (save !== undefined) return save;
  const name = formatJobNumber(job);
  const asTheyAre = formatJobSource({ job: name, folder: `code/${folder}` });
  throw refusal(
    `job ${name} may have left half a save, and the mesh has no marked one of it; for its files as they are, give ${asTheyAre}`,
  );
}

function mayHaveBegunSave(job: JobRecord): boolean {
  const { checkpoint, checkpointMark } = job.spec;
  const promisesMarks = checkpointMark !== undefined || checkpoint?.automatic !== true;
  return mayEndInSave(job, promisesMarks) && takesSnapshots(job.spec);
}

/** A wider folder than the checkpoint directory comes from the results, unless these have a save after the last declared one. */
function checkForBegunSave(job: JobRecord): LocatedFolder["checks"] {
  const directory = findCheckpointFolder(job.spec);
  if (directory === null || !mayHaveBegunSave(job)) return {};
  const savedAtMs = Math.max(0, ...(job.steps ?? []).flatMap((step) => declaredTime(step) ?? []));
  return { unsavedFolder: posix.join("code", directory), savedAtMs };
}

/** The first snapshot that the job still has of it. */
function findNewestSave(steps: readonly CheckpointRecord[]): CheckpointRecord | undefined {
  const saves = steps.filter(isReadableSave);
  const newest = saves.findLast(({ verdict }) => verdict !== "skipped");
  return newest && saves.find((one) => declaredTime(one) === declaredTime(newest));
}

/** The path of the save's named mark, unless the folder is within the mark's own. */
function locateMark(
  { markPath, declaredBy }: CheckpointRecord,
  directory: string | null,
  { folder }: JobSource,
): LocatedFolder["checks"] {
  if (markPath === undefined || declaredBy === "success") return {};
  const mark = posix.join(directory ?? "", markPath);
  const marked = mark.replace(/\/?[^/]*$/, "");
  if (isWithin(folder, marked)) return {};
  return isWithin(marked, folder) ? { innerMark: mark } : { mark };
}

function chooseSave(steps: readonly CheckpointRecord[], job: JobRecord, source: JobSource): CheckpointRecord {
  const { checkpoint } = source;
  const saves = steps.filter(isReadableSave);
  const save =
    checkpoint === undefined
      ? findNewestSave(steps)
      : saves.find(({ saveNumber }) => saveNumber === checkpoint);
  if (save !== undefined) return save;
  const name = formatJobNumber(job);
  const kept = [...new Set(saves.flatMap(({ saveNumber }) => saveNumber ?? []))];
  const others = kept.length === 0 ? "" : `, only ${kept.join(", ")}`;
  if (checkpoint !== undefined) {
    const newest = formatJobSource({ job: name, folder: source.folder });
    const tense = checkpoint > (job.declaredSaves ?? 0) ? "has no" : "no longer has";
    throw refusal(`job ${name} ${tense} save ${checkpoint}${others}; for its newest files, give ${newest}`);
  }
  const toEnd = `wait for its end: gpumesh job wait ${name}`;
  if (!takesSnapshots(job.spec))
    throw refusal(`job ${name} has not ended, and the mesh takes no checkpoints of it; ${toEnd}`);
  throw refusal(
    `job ${name} has not ended, and has marked no save yet. Wait for one: gpumesh job wait ${name} --checkpoint. If its program marks none (--checkpoint-mark), ${toEnd}`,
  );
}

function locateResults(view: StateView, job: JobRecord, { folder }: JobSource): LocatedFolder {
  const name = formatJobNumber(job);
  const all = resultParts(view, job.id);
  if (all.length === 0)
    throw refusal(`job ${name} ended before it ran, so it has no files; ${adviseRerun(job)}`);
  const parts = all.map((part) => {
    if (part.lost !== undefined) throw refusal(`${describeLostFiles(part)}; ${adviseRerun(job)}`);
    const { writtenFrom, sidecar } = describeWriter(view.job(part.job));
    return {
      files: { jobId: part.job, attempt: part.attempt, node: part.node },
      holders: part.holders.filter((holder) => view.nodes.has(nodeId(holder))),
      ...defined({ writtenFromMs: writtenFrom, sidecar: sidecar?.name }),
    };
  });
  const inPlace = job.spec.code === undefined ? job.spec.workingDirectory : null;
  return {
    title: `job ${name}`,
    parts,
    paths: folder === "" ? ["code"] : [`code/${folder}`, folder],
    // A path as `job files` lists it stands for the results as they are.
    checks: isWithin(folder, "code")
      ? {}
      : { ...checkForBegunSave(job), ...(folder && inPlace === null && { namedFolder: folder }) },
    ifMissing:
      inPlace === null
        ? `to list its files: gpumesh job files ${name}`
        : `it ran in place, so read its files in ${inPlace}`,
  };
}

export function adviseRerun(job: JobRecord): string {
  return `to make them again: gpumesh job rerun ${formatJobNumber(job)}`;
}

function refusal(why: string): CallError {
  return new CallError(status.FAILED_PRECONDITION, why);
}
