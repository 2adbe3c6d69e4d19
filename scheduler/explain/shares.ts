import { holderKey, holdersOf, type Holder, type Spent } from "../../model/queueing/account.ts";
import { WHOLE_GPU } from "../../model/job/gpu-part.ts";
import { spentBy } from "../../state/fair-share.ts";
import { holderPenalty } from "../../state/queue-order.ts";
import type { StateView } from "../../state/state-view.ts";

/** What a user or workspace has of a pool, and how that affects its jobs. */
export interface Share extends Holder, Spent {
  /** GPUs held now; 0.5 for half a GPU. */
  readonly gpus: number;
  readonly slots: number;
  /** Its terms in the penalty of its jobs, together. */
  readonly lagMs: number;
  /** The one for the share that it holds now. */
  readonly heldMs: number;
}

/**
 * The shares of all who have used the mesh lately. Sorted by pool, then workspaces before users, then the largest use
 * first.
 *
 * @param now Unix ms
 */
export function sharesOf(view: StateView, now: number): readonly Share[] {
  const holders = new Map<string, Holder>(view.accounts);
  for (const holder of [...view.activeJobs()].flatMap(holdersOf)) holders.set(holderKey(holder), holder);
  const shares = [...holders].map(([key, { pool, kind, name }]): Share => {
    const holder = { pool, kind, name };
    const { gpuThousandths, slots } = view.usageOf(key);
    const gpus = gpuThousandths / WHOLE_GPU;
    const { heldMs, useMs } = holderPenalty(view, holder, now);
    const penalty = { lagMs: Math.round(heldMs + useMs), heldMs: Math.round(heldMs) };
    return { ...holder, gpus, slots, ...spentBy(view, holder, now), ...penalty };
  });
  const group = ({ pool, kind }: Holder): string => `${pool} ${kind === "workspace" ? 0 : 1}`;
  return shares
    .filter(({ lagMs, gpus, slots }) => lagMs + gpus + slots > 0)
    .toSorted((a, b) => (group(a) < group(b) ? -1 : group(a) > group(b) ? 1 : b.lagMs - a.lagMs));
}
