// Every node of a job fetches the files of each task in its chain, and the attempt's record names them all.
import type { JobId } from "../../model/ids.ts";
import { countIndexes } from "../../model/index-set.ts";
import { INPUT_TASKS_MAX } from "../../model/job/inputs.ts";
import { formatJobNumber } from "../../model/job/advised-commands.ts";
import type { Submission } from "../../model/job/job.ts";
import { hasResults } from "../components.ts";
import type { StateView } from "../state-view.ts";
import { listSources } from "./chains.ts";

/** The tasks and trials with files, of all arrays and sweeps together that have more than `INPUT_TASKS_MAX` of them. */
export const CHAIN_TASKS_MAX = 5_000;

/** Why the job cannot get the files of its chain, now that these exist; null if it can. */
export function whyChainIsTooLarge(view: StateView, reader: Submission): string | null {
  if (!reader.spec.mergesInputs) return null;
  const sources = listSources(view, reader).filter(({ job }) => hasResults(view, job));
  const large = [...Map.groupBy(sources, ({ job }) => findWhole(job) ?? job.id)].filter(
    ([, tasks]) => tasks.length > INPUT_TASKS_MAX,
  );
  const count = large.reduce((sum, [, tasks]) => sum + tasks.length, 0);
  if (count <= CHAIN_TASKS_MAX) return null;
  const rerun = findWhole(reader) ?? formatJobNumber(reader);
  const cure = reader.spec.trial
    ? "create its sweep with --order-only"
    : `gpumesh job rerun ${rerun} --order-only`;
  return `it would start from the files of ${count} jobs of ${large.map(([id]) => id).join(" and ")}, but the limit is ${CHAIN_TASKS_MAX}; to run it without the files of earlier jobs: ${cure}`;
}

/** Whether that limit may depend on this task or trial, so that its nodes must tell whether it has left files. */
export function countsForChainLimit(view: StateView, job: Submission): boolean {
  const whole = job.spec.mergesInputs && findWhole(job);
  if (!whole) return false;
  return (view.sweeps.get(whole)?.trials ?? countIndexes(view.array(whole)?.indexes ?? [])) > INPUT_TASKS_MAX;
}

function findWhole({
  spec,
}: {
  readonly spec: Pick<Submission["spec"], "member" | "trial">;
}): JobId | undefined {
  return spec.member?.array ?? spec.trial?.sweep;
}
