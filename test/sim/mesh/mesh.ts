import { simulatorOf } from "../simulator.ts";
import { scenarioOf } from "./scenario.ts";
import { simulate } from "./simulation.ts";

/** Whole daemons: leaders, agents, and the ranks on their machines. */
export const simulator = simulatorOf({
  script: "sim:mesh",
  scenarioOf,
  simulate,
  marks: [
    "answer lost",
    "cut off from the leader only",
    "daemon killed",
    "daemon stopped",
    "daemon upgraded",
    "leader change",
    "machine rebooted",
    "messages held up",
    "moved among the witnesses",
    "new leader struck",
    "node drained",
    "one-way partition",
    "partition",
    "paused part given up",
    "rank thawed",
    "replaced leader that hardly runs",
    "stopped over an answer",
    "stream reset",
    "watch told of several changes at once",
  ],
});
