import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createFrozenState } from "../../migration/frozen.ts";
import { needsMigration, type Migrate } from "../../migration/migrate.ts";
import type { ApplyResult, Command } from "../../model/command.ts";
import { FORMAT } from "../../model/format.ts";
import { jobId, poolId } from "../../model/ids.ts";
import { fairPreemptionOf } from "../../model/pool/pool-rules.ts";
import { canonicalState } from "../../state/digest.ts";
import { TestCluster, testFacts } from "../../state/testing/cluster.fixture.ts";
import { bringUp, drawCommands, histories } from "../../state/testing/history.fixture.ts";
import { checkInvariants } from "../../state/testing/invariants.ts";
import type { RecordChange } from "../raft/state-machine.ts";
import { MigratingState } from "./migrating-state.ts";
import { encodeCommand } from "./store.ts";
import { awaitsDownload } from "../../model/data/hub.ts";

const LAST_FROZEN = 9;
const MIGRATE: Migrate = { kind: "migrate", at: 1_800_000_000_000 };

/** A voter with its stored records. */
class Voter {
  state = new MigratingState();
  readonly disk = new Map<string, string>();
  #index = 0;

  apply(command: Command | Migrate): ApplyResult {
    return this.state.apply({ index: ++this.#index, term: 1, data: encodeCommand(command) });
  }

  flush(): void {
    write(this.disk, this.state.takeChanges());
  }

  restart(): void {
    this.flush();
    this.state = new MigratingState();
    const restoration = this.state.restore();
    for (const key of [...this.disk.keys()].toSorted())
      restoration.put(key, Buffer.from(this.disk.get(key)!));
    restoration.finish();
  }
}

function write(disk: Map<string, string>, changes: readonly RecordChange[]): void {
  for (const { key, value } of changes)
    if (value === null) disk.delete(key);
    else disk.set(key, Buffer.from(value).toString());
}

/** The commands as the daemons of an earlier release would have given them. */
function inFormat(format: number, log: readonly Command[]): readonly Command[] {
  return log.map((command) => {
    if (command.kind === "registerNode") return { ...command, facts: { ...command.facts, format } };
    if (command.kind !== "initialiseMesh") return command;
    const { format: _, ...older } = command;
    return older as Command;
  });
}

/** Random logs, and whether a voter flushes or restarts after each entry. The frozen state machine has no servers, and no hub. */
const logs = histories(60, ["noteReadiness", "noteDownload", "failDownload"]).map(({ steps }) => {
  const cluster = bringUp();
  for (const command of drawCommands(cluster, steps))
    if (command.kind !== "submitJob" || !awaitsDownload(command.spec)) cluster.apply(command);
  return cluster.log;
});
const habits = fc.iterator(fc.constantFrom(null, null, null, "flush" as const, "restart" as const), {
  minLength: Infinity,
});

it("stores what the frozen state machine stores, and shows it, until the format rises", async () => {
  const property = fc.property(logs, habits, (log, habit) => {
    const [voter, released, expected] = [new Voter(), createFrozenState(), new Map<string, string>()];
    for (const [nth, command] of inFormat(LAST_FROZEN, log).entries()) {
      expect(voter.apply(command)).toEqual(released.apply({ index: nth + 1, data: encodeCommand(command) }));
      checkInvariants(voter.state.view);
      const next = habit.next().value as "flush" | "restart" | null;
      if (next !== null) voter[next]();
    }
    write(expected, released.takeChanges());
    voter.flush();
    expect(voter.disk).toEqual(expected);
    voter.flush();
    const followed = canonicalState(voter.state.view);
    voter.restart();
    expect(canonicalState(voter.state.view)).toBe(followed);
  });
  await fc.assert(property, { numRuns: 25 });
});

it("leaves all voters with equal records, wherever each has restarted around the migration", async () => {
  const formats = fc.integer({ min: 1, max: LAST_FROZEN });
  const property = fc.property(logs, formats, fc.nat(), habits, (log, format, place, habit) => {
    const cut = 1 + (place % log.length);
    const [steady, restless] = [new Voter(), new Voter()];
    for (const command of [...inFormat(format, log.slice(0, cut)), MIGRATE, ...log.slice(cut), MIGRATE]) {
      expect(restless.apply(command)).toEqual(steady.apply(command));
      const next = habit.next().value as "flush" | "restart" | null;
      if (next !== null) restless[next]();
    }
    for (const voter of [steady, restless]) voter.flush();
    expect(restless.disk).toEqual(steady.disk);
    expect(needsMigration(steady.state.view)).toBe(false);
  });
  await fc.assert(property, { numRuns: 25 });
});

describe("a mesh with a running job", () => {
  const job = jobId(1);
  const register = (format: number): Command => ({
    kind: "registerNode",
    at: MIGRATE.at,
    facts: testFacts("n1", { format }),
  });

  function voterOf(format: number): Voter {
    const cluster = new TestCluster();
    cluster.register("n1");
    cluster.run(cluster.submit(), "n1");
    const voter = new Voter();
    for (const command of inFormat(format, cluster.log)) voter.apply(command);
    expect(voter.state.view.job(job)?.state.kind).toBe("running");
    return voter;
  }

  it.each([1, 2, 3, 4, 5, 6, 7, 8])(
    "of format %i is migrated at once, and the job uses no retry",
    (format) => {
      const voter = voterOf(format);
      expect(needsMigration(voter.state.view)).toBe(true);
      voter.apply(MIGRATE);
      expect(needsMigration(voter.state.view)).toBe(false);
      expect(voter.state.view.job(job)?.state).toMatchObject({
        kind: "terminating",
        outcome: { kind: "retry", cause: { kind: "move" } },
      });
      expect(voter.state.view.mesh?.queueOrders).toEqual(format === 1 ? { default: "arrival" } : undefined);
    },
  );

  it.each([
    ["the registration of its last daemon", register(LAST_FROZEN + 1)],
    ["migrate", MIGRATE],
  ])("of the last frozen format changes over at %s, and the job runs on", (_, changeOver) => {
    const voter = voterOf(LAST_FROZEN);
    expect(needsMigration(voter.state.view)).toBe(true);
    voter.apply(changeOver);
    expect(voter.state.view.mesh?.format).toBe(LAST_FROZEN + 1);
    voter.apply(register(FORMAT));
    expect(voter.state.view.mesh?.format).toBe(FORMAT);
    expect(voter.state.view.job(job)?.state.kind).toBe("running");
  });

  it.each([
    ["a rolling upgrade", register(FORMAT)],
    ["a migration at once", MIGRATE],
  ])("keeps the preemption of its pools through %s, and only new pools are fair", (_, changeOver) => {
    const voter = voterOf(LAST_FROZEN);
    const rules = { defaults: {}, limits: {}, preemption: { minRunSeconds: 5 } };
    const setPool = (name: string, more = {}): ApplyResult => {
      const settings = { pool: poolId(name), setupTask: null, healthChecks: [], ...more };
      return voter.apply({ kind: "setPool", at: MIGRATE.at, requestId: name, ...settings });
    };
    setPool("plain");
    setPool("chosen", { rules });
    voter.apply(changeOver);
    setPool("new");
    voter.restart();
    const minRunSeconds = ["default", "plain", "chosen", "new"].map(
      (name) => fairPreemptionOf(voter.state.view.mesh, poolId(name))?.minRunSeconds,
    );
    expect(minRunSeconds).toEqual([undefined, undefined, 5, 1_800]);
  });
});
