import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TestCluster } from "./testing/cluster.fixture.ts";
import { bringUp, commandOf, histories } from "./testing/history.fixture.ts";

const STATES = ["queued", "starting", "running", "terminating", "succeeded", "failed", "cancelled"];

describe("any history", () => {
  it("keeps every invariant at every step, and a refused command changes nothing", () => {
    const seen = new Set<string>();
    fc.assert(
      fc.property(histories(200), (steps) => {
        // The cluster checks all invariants after every command, and throws.
        const cluster = new TestCluster();
        bringUp(cluster);
        for (const step of steps) {
          const command = commandOf(cluster, step);
          const { kind } = cluster.apply(command);
          const name = command.kind === "changeJob" ? command.change.kind : command.kind;
          seen.add(`${name} ${kind === "refused" ? "refused" : "applied"}`);
        }
        for (const job of cluster.state.jobs.values()) seen.add(job.state.kind);
      }),
      { numRuns: 300 },
    );
    // The property is only worth something if the histories reach every state and every command.
    const commands = [
      "placeGang",
      "startGang",
      "moveGang",
      "makeRoom",
      "endOverdue",
      "reportPart",
      "expireNode",
      "drainNodes",
      "reserveNodes",
      "turnReservation",
      "removeNode",
      "forgetNode",
      "cancelJob",
      "hold",
      "release",
      "update",
      "requeue",
      "beginDue",
      "cancelLate",
      "askMachine",
      "noteMachine",
      "giveUpMachine",
      "forgetMachine",
      "removeJobs",
    ];
    const everywhere = [
      ...commands.flatMap((command) => [`${command} applied`, `${command} refused`]),
      ...STATES,
    ];
    expect(everywhere.filter((place) => !seen.has(place))).toEqual([]);
  });
});
