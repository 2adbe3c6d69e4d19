import type { QueueOrders } from "../model/queueing/need.ts";
import { loadFormat9, type Format9State, type Format9View } from "./generated/format-9.js";

export type FrozenState = Format9State;

/** The frozen state machine applies the commands of all formats below this one. */
const FIRST_UNFROZEN_FORMAT = 10;

let frozen: ReturnType<typeof loadFormat9> | undefined;

/** Whether the commands of this mesh are applied by the frozen state machine. */
export function isFrozen({ format = 0 }: { readonly format?: number | undefined }): boolean {
  return format < FIRST_UNFROZEN_FORMAT;
}

/** The newest release whose scheduler has the rules of a frozen format. */
export function findFrozenRelease({ format = 0 }: { readonly format?: number | undefined }): string {
  return format < FIRST_UNFROZEN_FORMAT - 1 ? "0.8.0" : "0.9.0";
}

/** An empty state of the frozen state machine. */
export function createFrozenState(): FrozenState {
  return new (load().ReplicatedState)();
}

/** Leaves the frozen formats at once, with the steps that 0.8.0 takes when its nodes raise the format. */
export function leaveFrozenFormats({ view }: FrozenState, at: number): void {
  const { mesh } = view;
  if (mesh === null) throw new Error("a state without a mesh has no format");
  const { format = 0 } = mesh;
  if (format < 5) load().recordAllHolders(view, at);
  view.setMesh({
    ...mesh,
    format: FIRST_UNFROZEN_FORMAT,
    // Every release has a format, so a mesh without one is new.
    ...(format === 0 && { userIsolation: true }),
    ...(format === 1 && { queueOrders: ordersOfArrival(view) }),
  });
}

/** In format 1, all pools served their queue in the order of arrival. They go on so. */
function ordersOfArrival({ nodes, mesh }: Format9View): QueueOrders {
  const pools = [
    ...nodes.values().flatMap(({ facts }) => (facts ? [facts.pool] : [])),
    ...Object.keys(mesh?.pools ?? {}),
  ];
  return Object.fromEntries(pools.toSorted().map((pool) => [pool, "arrival"]));
}

function load(): ReturnType<typeof loadFormat9> {
  frozen ??= loadFormat9();
  return frozen;
}
