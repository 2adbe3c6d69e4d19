import type { MachineCount__Output as MachineCount } from "../../../proto/gen/gpumesh/v1/MachineCount.ts";
import type { PoolHistory__Output as PoolHistory } from "../../../proto/gen/gpumesh/v1/PoolHistory.ts";
import type { MeshEvent } from "../../../model/events/mesh-event.ts";
import type { PoolId } from "../../../model/ids.ts";
import { machinePrice } from "../../../model/pool/choice.ts";
import type { StateView } from "../../../state/state-view.ts";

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
  const plan = cloud.plans.get(pool);
  let [perHour, cost] = [0, 0];
  const add = (machine: Parameters<typeof machinePrice>[1], step: 1 | -1): void => {
    const kind = machine.spot ? "spot" : "dedicated";
    // A voter that was away has missed events.
    if (count[kind] + step < 0) return;
    count[kind] += step;
    perHour += step * (machinePrice(plan, machine) ?? 0);
  };
  for (const machine of cloud.machines.values())
    if (machine.pool === pool && machine.state.kind !== "asked" && !neverMade.has(machine.name))
      add(machine, 1);
  const counts: MachineCount[] = [];
  let machineHours = 0;
  const goBackTo = (atMs: number): void => {
    const laterMs = counts.at(-1)?.atMs ?? Infinity;
    if (atMs >= laterMs) return;
    const hours = Math.max(0, Math.min(laterMs, untilMs) - atMs) / HOUR_MS;
    machineHours += (count.dedicated + count.spot) * hours;
    cost += perHour * hours;
    counts.push({ atMs, ...count });
  };
  for (const { at, was, is, ...machine } of recent.toReversed()) {
    if (was !== "asked" && is !== "gone") continue;
    goBackTo(at);
    add(machine, is === "gone" ? 1 : -1);
  }
  goBackTo(fromMs);

  const hasPrice = cost > 0 || machinePrice(plan, { spot: false }) !== null;
  return {
    fromMs,
    untilMs,
    counts: counts.toReversed(),
    evictions: recent.filter(({ evicted }) => evicted).map(({ at, name }) => ({ atMs: at, machine: name })),
    machineHours,
    ...(hasPrice && { cost }),
  };
}
