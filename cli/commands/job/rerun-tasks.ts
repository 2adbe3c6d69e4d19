import type { JobSpec } from "../../../model/job/job.ts";
import { note, type Cli } from "../../cli.ts";
import type { Job, Mesh } from "../../client/client.ts";

/** The tasks that a download takes from one array. */
export interface TasksOfArray {
  readonly array: Job;
  readonly tasks: readonly Job[];
}

/**
 * The tasks of the array. With `isByName`, a rerun also has the tasks that it did not repeat: the newest run of each,
 * among the earlier arrays of its name that are the same first array or its reruns.
 */
export async function listNewestTasks(
  cli: Cli,
  mesh: Mesh,
  newest: Job,
  isByName: boolean,
): Promise<readonly TasksOfArray[]> {
  const found: TasksOfArray[] = [];
  const indexes = new Set<number | undefined>();
  for (const array of [newest, ...(isByName ? await listEarlierRuns(mesh, newest) : [])]) {
    const { jobs } = await mesh.jobs({ array: array.id, withoutSpec: true });
    const tasks = jobs.filter(({ member }) => array === newest || !indexes.has(member?.index));
    for (const { member } of tasks) indexes.add(member?.index);
    if (tasks.length > 0) found.push({ array, tasks });
  }
  if (found.length > 1) {
    const numbers = found.map(({ array }) => array.id).toReversed();
    note(cli, `${newest.name} has the newest run of each task, from the arrays ${numbers.join(", ")}`);
  }
  return found;
}

export function inOrderOfIndexes(found: readonly TasksOfArray[]): readonly Job[] {
  return found
    .flatMap(({ tasks }) => tasks)
    .toSorted((a, b) => (a.member?.index ?? 0) - (b.member?.index ?? 0));
}

/** The newest first. */
async function listEarlierRuns(mesh: Mesh, newest: Job): Promise<readonly Job[]> {
  const first = findRepeated(newest);
  if (first === undefined) return [];
  const { jobs } = await mesh.jobs({ upTo: newest.id - 1, filter: { names: [newest.name] } });
  const users = [newest.submittedBy, jobs.find(({ id }) => id === first)?.submittedBy];
  return jobs.filter(
    (job) => job.array !== null && users.includes(job.submittedBy) && (findRepeated(job) ?? job.id) === first,
  );
}

function findRepeated({ specJson }: Job): number | undefined {
  return (JSON.parse(specJson || "{}") as Partial<JobSpec>).rerunOf;
}
