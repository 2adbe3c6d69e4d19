import type { Command } from "../../../model/command.ts";
import { jobId, nodeId, type JobId } from "../../../model/ids.ts";
import type { StateView } from "../../state-view.ts";
import type { TestCluster } from "../cluster.fixture.ts";

/** Numbers from 0 to 999 that choose the objects of a command. */
export type Picks = Readonly<Record<"a" | "b" | "c" | "d", number>>;

/** Everything from which a generator makes its command. */
export interface Draw extends Picks {
  readonly cluster: TestCluster;
  readonly state: StateView;
  readonly at: number;
  readonly requestId: string;
  readonly by: string;
  /** The command should contain a false fact. */
  readonly wrong: boolean;
}

/** A generator may leave out the time. */
export type Fields<Kind extends Command["kind"]> = Omit<
  Extract<Command, { readonly kind: Kind }>,
  "kind" | "at"
> & { readonly at?: number };

export type Generators = {
  readonly [Kind in Command["kind"]]: {
    /** The relative frequency; 1 if absent. */
    readonly weight?: number;
    readonly make: (draw: Draw) => Fields<Kind>;
  };
};

export const NODES = ["dev1", "dev2", "dev3", "dev4"].map(nodeId);
/** A node that joins, leaves the mesh and joins again. */
export const GUEST = nodeId("dev5");
export const USERS = ["alice", "bob"];

/** One of the preferred jobs. Without any, a number that may also be an array's, a sweep's or unused. */
export function someJob(
  state: StateView,
  pick: number,
  preferred: Iterable<{ readonly id: JobId }> = [],
): JobId {
  const known = [...state.jobNumbers(), ...state.sweeps.keys()];
  // The number after an array's may be a task without a record.
  const numbers = new Set([jobId(1), ...known, ...known.map((id) => jobId(id + 1))]);
  return pickIfAny(preferred, pick)?.id ?? pickFrom([...numbers], pick);
}

/** One of a few stored trees, so that commands meet on them. */
export function someContent(pick: number) {
  return {
    id: String(pick % 5).repeat(64),
    bytes: 1_000,
    nodes: [pickFrom(NODES, pick), pickFrom(NODES, pick + 1)],
  };
}

export function pickIfAny<T>(items: Iterable<T>, pick: number): T | undefined {
  const list = [...items];
  return list[pick % list.length];
}

export function pickFrom<T>(list: readonly T[], pick: number): T {
  const item = pickIfAny(list, pick);
  if (item === undefined) throw new Error("nothing to pick from");
  return item;
}
