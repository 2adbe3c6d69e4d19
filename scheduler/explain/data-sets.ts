import type { Fault } from "../model/fault.ts";
import { activeAttempt, type Code, type JobSpec } from "../model/job/job.ts";
import { specsInUse } from "../state/apply/data-set.ts";
import type { StateView } from "../state/state-view.ts";
import { retainedUntil, storedContents } from "../model/job/retention.ts";
import { hasTrialsLeft, sweepUploads } from "../model/job/sweep.ts";

/** A fault for each data set of the job that its workspace cannot read. */
export function missingDataSets(
  { mesh }: Pick<StateView, "mesh">,
  { data = [], workspace }: JobSpec,
): readonly Fault[] {
  const readable = mesh?.dataSets?.filter((one) => (one.workspace ?? workspace) === workspace);
  const known = [...new Set(readable?.map(({ name }) => name))];
  return data.flatMap(({ name }, index) => {
    if (known.includes(name)) return [];
    const allowed = `${known.length === 0 ? "" : `one of ${known.join(", ")}, or `}a data set that you upload first: gpumesh data put ${name} FOLDER`;
    return [{ path: `data[${index}].name`, found: `no data set ${name}`, allowed }];
  });
}

/**
 * Which of these contents some job or sweep still needs that has not ended.
 *
 * @param keeper the data sets that this node keeps count too, and what it retains of ended jobs; empty for none
 */
export function contentsInUse(
  view: StateView,
  ids: ReadonlySet<string>,
  keeper: string,
  now: number,
): ReadonlySet<string> {
  const used = new Set<string>();
  const note = (id: string): void => void (ids.has(id) && used.add(id));
  const isKeeper = ({ id, nodes }: Code): boolean =>
    nodes.includes(keeper) || view.files.copies.get(id)?.added.some((node) => node === keeper) === true;
  for (const [, spec] of specsInUse(view)) for (const { id } of storedContents(spec)) note(id);
  for (const sweep of view.sweeps.values().filter(hasTrialsLeft))
    for (const { id } of storedContents(sweepUploads(sweep))) note(id);
  for (const job of view.jobs.values()) {
    if (retainedUntil(job) <= now) continue;
    const { spec, steps = [] } = job;
    const held = [...storedContents(spec), ...steps.flatMap(({ parts }) => parts)];
    for (const content of held) if (isKeeper(content)) note(content.id);
    // Nodes that have restored a checkpoint need not read its files again for the next one.
    const from = activeAttempt(job)?.from?.name;
    for (const { id } of steps.find(({ name }) => name === from)?.parts ?? []) note(id);
  }
  for (const set of view.mesh?.dataSets ?? []) if (isKeeper(set)) note(set.id);
  return used;
}
