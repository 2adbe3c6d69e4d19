import { simulatorOf } from "../simulator.ts";
import { drawFairScenario, FAIR_EVERY } from "./fair-scenario.ts";
import { RISKY_KINDS } from "./programs.ts";
import { scenarioOf } from "./scenario.ts";
import { simulate } from "./simulation.ts";

/** The seeds with `preemption: fair` must meet these. */
export const FAIR_MARKS = [
  "preempted for consolidation",
  "preempted for fair share",
  "preempted for preemptible backfill",
  "start after a preemption",
  ...RISKY_KINDS.map((kind) => `undeclared program that ${kind}`),
  ...RISKY_KINDS.filter((kind) => kind !== "appends to its output").map(
    (kind) => `restart of a program that ${kind}`,
  ),
];

/** Whole daemons: leaders, agents, and the ranks on their machines. */
export const simulator = simulatorOf({
  script: "sim:mesh",
  scenarioOf: (seed) => (seed % FAIR_EVERY === 0 ? drawFairScenario(seed) : scenarioOf(seed)),
  simulate,
  marks: [
    ...FAIR_MARKS,
    "answer lost",
    "cut off from the leader only",
    "daemon killed",
    "daemon stopped",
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
