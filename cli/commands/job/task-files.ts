import { join } from "node:path";
import { hasErrorCode } from "../../../runtime/errors.ts";
import { note, requireOwnProcess, type Cli } from "../../cli.ts";
import { ApiError } from "../../client/api-error.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { withSidecars, type ComponentFile } from "./component-files.ts";
import { jobName } from "./describe-job.ts";
import { placeFiles, type PlacedFile } from "./place-files.ts";
import { someAtOnce } from "./save-files.ts";
import { inOrderOfIndexes, listNewestTasks } from "./rerun-tasks.ts";

const NAMED_MAX = 5;

export interface TaskFile extends ComponentFile {
  readonly jobId: number;
  /** As users type it: `12_7`, or a trial's job number. */
  readonly job: string;
}

export interface TaskFiles {
  readonly kind: "tasks";
  /** In the order of the tasks. */
  readonly list: readonly TaskFile[];
  /** The tasks that have started, named as in `TaskFile`. */
  readonly started: readonly string[];
  /** The tasks that started without code. */
  readonly emptyStarts: ReadonlySet<string>;
  /** The files of all tasks that have started were listed. */
  readonly isWhole: boolean;
}

/** The files of all tasks of an array, or of all trials of a sweep. Null if the number is neither. */
export async function listTaskFiles(
  cli: Cli,
  mesh: Mesh,
  id: number,
  options: { readonly checkpoint: boolean; readonly awaitSave: boolean; readonly isByName: boolean },
): Promise<TaskFiles | null> {
  const all = await findTasks(cli, mesh, id, options.isByName);
  if (all === null) return null;
  requireOwnProcess(cli);
  const unfinished = all
    .filter(({ state }) => state !== "succeeded")
    .map((task) => `${jobName(task)} (${task.state})`);
  const more = unfinished.length > NAMED_MAX ? `, and ${unfinished.length - NAMED_MAX} more` : "";
  if (unfinished.length > 0)
    note(
      cli,
      `these have not succeeded, so their files may be incomplete or missing: ${unfinished.slice(0, NAMED_MAX).join(", ")}${more}`,
    );
  const started = all.filter(({ attempts }) => attempts.some(({ startedAtMs }) => startedAtMs > 0));
  const { listings, isWhole } = await listEach(cli, mesh, started, options);
  const inPlace = listings.find(({ listing }) => listing.inPlace)?.listing.inPlace;
  if (inPlace) note(cli, `job ${id} ran in place: the files of its working directory are in ${inPlace.path}`);
  return {
    kind: "tasks",
    list: listings.flatMap(({ task, listing }) =>
      listing.files.map((file) => ({ ...file, jobId: file.jobId ?? task.id, job: jobName(task) })),
    ),
    started: started.map(jobName),
    emptyStarts: new Set(
      listings.flatMap(({ task, listing }) => (listing.startedEmpty ? jobName(task) : [])),
    ),
    isWhole,
  };
}

async function findTasks(
  cli: Cli,
  mesh: Mesh,
  id: number,
  isByName: boolean,
): Promise<readonly Job[] | null> {
  const unlessUnknown = (error: unknown): null => {
    if (hasErrorCode(error, "NOT_FOUND")) return null;
    throw error;
  };
  const job = await mesh.job(id).catch(unlessUnknown);
  if (job === null ? (await mesh.sweep(id).catch(unlessUnknown)) === null : job.array === null) return null;
  if (job !== null) return inOrderOfIndexes(await listNewestTasks(cli, mesh, job, isByName));
  const { jobs } = await mesh.jobs({ sweep: id, withoutSpec: true });
  return jobs.toSorted((a, b) => a.id - b.id);
}

interface TaskListing {
  readonly task: Job;
  readonly listing: Awaited<ReturnType<typeof withSidecars>>;
}

/** Lists some tasks at a time, and notes what is missing. The listings keep the order of the tasks. */
export async function listEach(
  cli: Cli,
  mesh: Mesh,
  tasks: readonly Job[],
  { checkpoint = false, awaitSave = false } = {},
): Promise<{ readonly listings: readonly TaskListing[]; readonly isWhole: boolean }> {
  const listings: TaskListing[][] = [];
  let isWhole = true;
  await someAtOnce(tasks.entries(), async ([nth, task]) => {
    const listing = await mesh
      .jobFiles(task.id, { checkpoint, awaitSave })
      .then((main) => withSidecars(mesh, main, awaitSave))
      .catch((error: unknown) => {
        if (!(error instanceof ApiError) || error.code === "UNAVAILABLE") throw error;
        note(cli, `cannot list the files of ${jobName(task)}: ${error.message}`);
        isWhole = false;
        return null;
      });
    if (listing === null) return;
    const { faults, rebooted = [] } = listing;
    for (const name of rebooted)
      note(
        cli,
        `job ${task.id}: node ${name} rebooted during the attempt, so its newest files may be truncated or missing`,
      );
    for (const { node, reason } of faults)
      note(cli, `cannot list the files of ${jobName(task)} on ${node}: ${reason}`);
    isWhole &&= faults.length === 0;
    listings[nth] = [{ task, listing }];
  });
  return { listings: listings.flat(), isWhole };
}

/** Each task has a folder of its own, which looks like the download of a single job. */
export function placeTaskFiles(
  files: readonly TaskFile[],
  folder: string,
  how: { readonly merge: boolean; readonly emptyStarts: ReadonlySet<string> },
): readonly PlacedFile[] {
  return [...Map.groupBy(files, ({ job }) => job)].flatMap(([job, own]) =>
    placeFiles(own, join(folder, job), { merge: how.merge, startedEmpty: how.emptyStarts.has(job) }),
  );
}
