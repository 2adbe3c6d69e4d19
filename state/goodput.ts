import { sumGoodput, type Goodput } from "../model/metrics/goodput.ts";
import { thousandthsEach, WHOLE_GPU } from "../model/job/gpu-part.ts";
import type { JobSummary, Part } from "../model/job/job.ts";
import { machinePrice } from "../model/pool/choice.ts";
import type { StateView } from "./state-view.ts";

/**
 * Where the job's time went up to `at`, with its present attempt. Empty if that of its earlier attempts is unknown.
 *
 * @param unsavedFrom the attempt ends, and its work since this time (Unix ms) must be done again
 */
export function goodputUntil(
  view: Pick<StateView, "cloud" | "nodes">,
  job: JobSummary,
  at: number,
  unsavedFrom = Infinity,
): { readonly goodput?: Goodput } {
  const { state, used } = job;
  if (!("attempt" in state)) return sumGoodput(used?.goodput);
  const { placedAt, restoreMs = 0, absences, parts } = state.attempt;
  if (used !== undefined && used.goodput === undefined) return {};
  const startedAt = (state.kind === "starting" ? null : state.startedAt) ?? at;
  const { pausedAt = at, pausedMs: overMs = 0, resumedAt = 0, lastMs = 0 } = absences ?? {};
  const ranMs = Math.max(0, at - startedAt);
  const pausedMs = Math.min(ranMs, overMs + at - pausedAt);
  // Of the pauses after a save, only the last is known.
  const unsavedMs =
    unsavedFrom <= startedAt ? Infinity : at - unsavedFrom - (resumedAt > unsavedFrom ? lastMs : 0);
  const repeatedMs = Math.max(0, Math.min(unsavedMs, ranMs - pausedMs));
  const usefulMs = ranMs - pausedMs - repeatedMs;
  const plan = view.cloud.plans.get(job.spec.pool);
  // Parts of one price are added up first: the sum is stored, so voters of all versions must round it alike.
  const byPrice = Map.groupBy(
    parts,
    ({ node }) => machinePrice(plan, view.nodes.get(node)?.facts ?? { spot: false }) ?? 0,
  );
  let perMs = 0;
  for (const [price, own] of byPrice)
    perMs += (own.reduce((sum, part) => sum + shareOfMachine(view, job, part), 0) * price) / 3_600_000;
  return sumGoodput(used?.goodput, {
    queueMs: Math.max(0, placedAt - (job.history.at(-1)?.endedAt ?? job.submittedAt)),
    preparationMs: Math.max(0, startedAt - placedAt - restoreMs),
    restoreMs,
    pausedMs,
    repeatedMs,
    usefulMs,
    cost: perMs * Math.max(0, at - placedAt),
    usefulCost: perMs * usefulMs,
  });
}

function shareOfMachine(
  { nodes }: Pick<StateView, "nodes">,
  { spec }: JobSummary,
  { node, gpus, slots }: Part,
): number {
  const inventory = nodes.get(node)?.facts?.inventory;
  if (inventory === undefined) return 1;
  const ofGpus = (gpus.length * thousandthsEach(spec.shape)) / WHOLE_GPU / Math.max(1, inventory.gpus.length);
  return Math.min(1, Math.max(ofGpus, slots / inventory.slots));
}
