import * as fc from "fast-check";
import type { MigratingState } from "../../../daemon/state-store/migrating-state.ts";
import { encodeCommand } from "../../../daemon/state-store/store.ts";
import { isFrozen } from "../../../migration/frozen.ts";
import type { Migrate } from "../../../migration/migrate.ts";
import type { Command } from "../../../model/command.ts";
import { awaitsDownload } from "../../../model/data/hub.ts";
import { FORMAT } from "../../../model/format.ts";
import type * as Fixture from "../../../state/testing/history.fixture.ts";

export interface Machine {
  readonly MigratingState: new () => MigratingState;
}

/** The last release's state machine and its own generators, which know no command or field that came later. */
export type Release = Machine & typeof Fixture;

/** A raft log; the first entry has index 1. */
export type History = readonly (Command | Migrate)[];

/** A time in which all nodes have one format. */
interface Period extends Fixture.History {
  readonly format: number;
  /** Whether registrations raise the format to it, rather than `migrate`. */
  readonly isRolling: boolean;
}

const PERIOD_STEPS_MAX = 400;
const FORMATS = Array.from({ length: FORMAT }, (_, nth) => nth + 1);
const FROZEN_FORMATS = FORMATS.filter((format) => isFrozen({ format }));
/** The frozen state machine has no servers, and no hub. */
const UNKNOWN_WHILE_FROZEN = ["noteReadiness", "noteDownload", "failDownload"] as const;
/** Fields of the release that neither its generators nor its recorded tests set. */
const RARE_FIELDS: { readonly [Kind in Command["kind"]]?: Partial<Extract<Command, { kind: Kind }>> } = {
  deletePool: { awaitsList: true },
  drainNodes: { scope: "node" },
  giveUpMachine: { partial: true },
  removeNode: { atOnce: true },
  setDataSet: { workspace: "default" },
  setPool: { replaces: 0 },
  setSecret: { workspace: "default" },
  stopSweep: { reason: "its goal is reached" },
};

/** The logs of meshes that begin with any format, and are upgraded up to today's. The seed decides them. */
export async function drawHistories(
  release: Release,
  seed: number,
  count: number,
): Promise<readonly History[]> {
  const period = (format: number): fc.Arbitrary<Period> =>
    fc
      .tuple(
        release.histories(PERIOD_STEPS_MAX, isFrozen({ format }) ? UNKNOWN_WHILE_FROZEN : []),
        fc.boolean(),
      )
      .map(([{ steps }, isRolling]) => ({ steps, format, isRolling }));
  // A mesh is new, or has the one frozen format whose attempts outlive the switch, or has any frozen format.
  const beginnings = [[[]], [FROZEN_FORMATS.slice(-1)], FROZEN_FORMATS.map((format) => [format])];
  const lives = fc
    .oneof(...beginnings.map((choices) => fc.constantFrom<readonly number[]>(...choices)))
    .chain((first) => fc.tuple(...[...first, ...FORMATS.slice(FROZEN_FORMATS.length)].map(period)));
  const drawn = await fc.sample(fc.noBias(lives), { seed, numRuns: count });
  return drawn.map((periods) => live(release, periods));
}

/** The log as an upgraded mesh would have it, where a change shows even if it waits for today's format. */
export function inPresentFormat(log: readonly Command[]): History {
  return log.map((command) => inFormat(FORMAT, command));
}

/** The kinds of command that the machine accepts after the frozen formats. */
export function* findAcceptedKinds(machine: Machine, history: History): Generator<string> {
  const state = new machine.MigratingState();
  for (const [nth, command] of history.entries()) {
    const { kind } = state.apply({ index: nth + 1, term: 1, data: encodeCommand(command) });
    if (kind !== "refused" && !isFrozen(state.view.mesh ?? {})) yield command.kind;
  }
}

/** Each command is made from the release's state at its entry, so that it names sessions and attempts that exist. */
function live(release: Release, periods: readonly Period[]): History {
  const machine = new release.MigratingState();
  const { view } = machine;
  const cluster = Object.assign(release.bringUp(), { state: view });
  const history: (Command | Migrate)[] = [];
  const commit = (command: Command | Migrate): void => {
    history.push(command);
    machine.apply({ index: history.length, term: 1, data: encodeCommand(command) });
    cluster.skip(1_000);
  };
  for (const { format, isRolling, steps } of periods) {
    if (view.mesh === null) for (const command of cluster.log) commit(inFormat(format, command));
    else {
      if (!isRolling) commit({ kind: "migrate", at: cluster.now });
      for (const { facts } of view.nodes.values().toArray())
        if (facts !== null) commit(inFormat(format, { kind: "registerNode", at: cluster.now, facts }));
      // A node that cannot register keeps the mesh frozen, until a new leader ends that.
      if (isFrozen(view.mesh)) commit({ kind: "migrate", at: cluster.now });
    }
    for (const command of release.drawCommands(cluster, steps))
      if (!isFrozen({ format })) {
        const rare = history.length % 2 === 0 && RARE_FIELDS[command.kind];
        commit(inFormat(format, { ...command, ...rare } as Command));
      } else if (command.kind !== "submitJob" || !awaitsDownload(command.spec))
        commit(inFormat(format, command));
  }
  return history;
}

/** The command as a daemon of that format gives it. */
function inFormat(format: number, command: Command): Command {
  if (command.kind === "registerNode") return { ...command, facts: { ...command.facts, format } };
  if (command.kind !== "initialiseMesh") return command;
  const { format: _, ...older } = command;
  return isFrozen({ format }) ? (older as Command) : { ...command, format };
}
