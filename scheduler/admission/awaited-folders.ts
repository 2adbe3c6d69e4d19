// A job in place and a job on a copy of the same folder never see each other's files, so neither may wait for the other's.
import { isWithin } from "../../launch/layout.ts";
import type { Fault } from "../../model/fault.ts";
import { jobId, type JobId } from "../../model/ids.ts";
import { findFolderInPlace, findUploadedFolder, runsInPlace } from "../../model/job/in-place.ts";
import { needsEnd, type Dependency, type JobSpec } from "../../model/job/job.ts";
import type { Link } from "../../model/job/link.ts";
import { endOf } from "../../state/dependencies.ts";
import { findSubmitter } from "../../state/change-target.ts";
import { findNamesake } from "../../state/singleton.ts";
import type { StateView } from "../../state/state-view.ts";
import type { Source } from "./input-faults.ts";

/** An unfinished job. Without `id`, it is of the same submit. */
interface Awaited {
  readonly id?: JobId;
  readonly spec: JobSpec;
}

/** A submission that is newer than all others. */
export const NEW_JOB = { id: jobId(Number.MAX_SAFE_INTEGER), requestId: "", submittedAt: 0, queuedFrom: 0 };

/** A fault if the job waits, directly or through others, for an unfinished job whose changes to its folder it would miss. */
export function awaitedFolderFaults(
  view: StateView,
  spec: JobSpec,
  submittedBy: string,
  links: readonly Link<Source>[],
): readonly Fault[] {
  const copiedFrom = findUploadedFolder(spec);
  const inPlace = findFolderInPlace(spec);
  if (spec.orderOnly || (copiedFrom ?? inPlace) === null) return [];
  const namesakes = findNamesake(view, { ...NEW_JOB, spec, submittedBy });
  const seen = new Set<JobId>();
  const findUnseen = (after: readonly Dependency[] = []): readonly Awaited[] =>
    after.filter(needsEnd).flatMap(({ job }) => (seen.has(job) ? [] : (seen.add(job), findOpen(view, job))));
  const awaited: Awaited[] = [
    ...links.filter(needsEnd).map(({ source }) => source),
    ...findUnseen([...(spec.after ?? []), ...namesakes]),
  ];
  for (const other of awaited) {
    const fault =
      inPlace === null
        ? whyCopyMisses(copiedFrom ?? "", other)
        : whyMisses(view, inPlace, submittedBy, other);
    if (fault !== null) return [{ path: "after", ...fault }];
    // A job that works in the same way has passed this check for the jobs before it.
    const isAlike =
      findUploadedFolder(other.spec) === copiedFrom && findFolderInPlace(other.spec) === inPlace;
    if (!isAlike && !other.spec.orderOnly) awaited.push(...findUnseen(other.spec.after));
  }
  return [];
}

function findOpen(view: StateView, id: JobId): readonly Awaited[] {
  if (endOf(view, id) !== "open") return [];
  const trial = view.sweeps.has(id)
    ? view
        .trialsOf(id)
        .values()
        .find((one) => view.liveJob(one.id))
    : null;
  const spec = (view.array(id) ?? view.liveJob(trial?.id ?? id))?.spec;
  return spec === undefined ? [] : [{ id, spec }];
}

const ORDER_ONLY = "add --order-only if this job needs none of its files";

function whyCopyMisses(copied: string, { id, spec }: Awaited): Omit<Fault, "path"> | null {
  const folder = findFolderInPlace(spec);
  // A command that names no file of a folder, such as a home, hardly writes into a project below it.
  if (folder === null || !(isWithin(folder, copied) || (runsInPlace(spec) && isWithin(copied, folder))))
    return null;
  const cure =
    id === undefined
      ? "submit both with --upload"
      : `submit this job after it has ended (gpumesh job wait ${id})`;
  return {
    found: `job ${id ?? spec.name}, which runs in place, so a copy of ${copied} that is made now would lack its files`,
    allowed: `a job that has ended or runs on a copy: ${cure}, or ${ORDER_ONLY}`,
  };
}

function whyMisses(
  view: StateView,
  folder: string,
  user: string,
  { id, spec }: Awaited,
): Omit<Fault, "path"> | null {
  const isOwnJob = id === undefined || findSubmitter(view, id) === user;
  if (findUploadedFolder(spec) !== folder || !isOwnJob) return null;
  return {
    found: `job ${id ?? spec.name}, which runs on a copy, so its files will not be in ${folder}, where this job runs in place`,
    allowed: `a job that runs in place too: submit this job with --upload, or ${ORDER_ONLY}`,
  };
}
