import type { MachineCount__Output as MachineCount } from "../../../proto/gen/gpumesh/v1/MachineCount.ts";
import type { PoolHistory__Output as PoolHistory } from "../../../proto/gen/gpumesh/v1/PoolHistory.ts";
import type { MeshEvent } from "../../../scheduler/model/events/mesh-event.ts";
import type { PoolId } from "../../../scheduler/model/ids.ts";
import type { StateView } from "../../../scheduler/state/state-view.ts";

const HOUR_MS = 3_600_000;

/** Counts the pool's present machines, and goes back from there through its events. */
export function poolHistory(
  { cloud }: Pick<StateView, "cloud">,
  events: readonly MeshEvent[],
  { pool, fromMs, untilMs }: Pick<PoolHistory, "fromMs" | "untilMs"> & { readonly pool: PoolId },
): PoolHistory {
  const changes = events.flatMap(({ at, pool: its, nodes: [name] = [], machine }) =>
    its === pool && name !== undefined && machine !== undefined ? [{ at, name, ...machine }] : [],
  );
  const neverMade = new Set(
    changes
      .filter(({ was, is }) => was === "asked" && (is === "unwanted" || is === "gone"))
      .map(({ name }) => name),
  );
  const recent = changes.filter(({ at, name }) => at >= fromMs && !neverMade.has(name));

  const count = { dedicated: 0, spot: 0 };
  for (const { name, pool: its, spot, state } of cloud.machines.values())
    if (its === pool && state.kind !== "asked" && !neverMade.has(name))
      count[spot ? "spot" : "dedicated"] += 1;
  const counts: MachineCount[] = [];
  let machineHours = 0;
  const goBackTo = (atMs: number): void => {
    const laterMs = counts.at(-1)?.atMs ?? Infinity;
    if (atMs >= laterMs) return;
    machineHours +=
      ((count.dedicated + count.spot) * Math.max(0, Math.min(laterMs, untilMs) - atMs)) / HOUR_MS;
    counts.push({ atMs, ...count });
  };
  for (const { at, was, is, spot } of recent.toReversed()) {
    if (was !== "asked" && is !== "gone") continue;
    goBackTo(at);
    // A voter that was away has missed events.
    const kind = spot ? "spot" : "dedicated";
    count[kind] = Math.max(0, count[kind] + (is === "gone" ? 1 : -1));
  }
  goBackTo(fromMs);

  const price = cloud.plans.get(pool)?.machine.pricePerHour ?? null;
  return {
    fromMs,
    untilMs,
    counts: counts.toReversed(),
    evictions: recent.filter(({ evicted }) => evicted).map(({ at, name }) => ({ atMs: at, machine: name })),
    machineHours,
    ...(price !== null && { cost: price * machineHours }),
  };
}
