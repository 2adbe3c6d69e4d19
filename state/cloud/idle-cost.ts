import type { NodeId } from "../../model/ids.ts";
import { dayOf, DAYS_MAX, withIdleSum, type IdleSum } from "../../model/job/day-sums.ts";
import { machinePrice } from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import type { StateView } from "../state-view.ts";
import type { State } from "../state.ts";

const DAY_MS = 86_400_000;

/** Begins the idle time of those of these nodes that are machines of a pool, and have no job. */
export function beginIdleTime(state: State, nodes: readonly NodeId[], at: number): void {
  for (const machine of nodes.flatMap((name) => state.cloud.machines.get(name) ?? []))
    if (machine.unusedSince === undefined && state.allocationsOf(machine.name).length === 0)
      state.cloud.put({ kind: "machine", machine: { ...machine, unusedSince: at } });
}

/** Adds the idle time of these nodes to the sums of its days. */
export function endIdleTime(state: State, nodes: readonly NodeId[], at: number): void {
  for (const known of nodes.flatMap((name) => state.cloud.machines.get(name) ?? [])) {
    const { unusedSince, ...machine } = known;
    if (unusedSince === undefined) continue;
    for (const [day, sum] of listIdleTime(state, known, at))
      state.putDay(day, withIdleSum(state.days.get(day) ?? { day, sums: [] }, sum));
    state.cloud.put({ kind: "machine", machine });
  }
}

/** The machine's present idle time, by day. */
export function* listIdleTime(
  { cloud }: Pick<StateView, "cloud">,
  machine: Machine,
  now: number,
): Generator<readonly [day: number, IdleSum]> {
  const { pool, unusedSince = now } = machine;
  const price = machinePrice(cloud.plans.get(pool), machine) ?? 0;
  for (let day = Math.max(dayOf(unusedSince), dayOf(now) - DAYS_MAX); day <= dayOf(now); day++) {
    const hours = (Math.min(now, (day + 1) * DAY_MS) - Math.max(unusedSince, day * DAY_MS)) / 3_600_000;
    if (hours > 0) yield [day, { pool, hours, cost: hours * price }];
  }
}

/** All idle time of pools' machines up to `now`. */
export function* listAllIdleTime(view: StateView, now: number): Generator<readonly [day: number, IdleSum]> {
  for (const { day, idle = [] } of view.days.values()) for (const sum of idle) yield [day, sum];
  for (const machine of view.cloud.machines.values()) yield* listIdleTime(view, machine, now);
}
