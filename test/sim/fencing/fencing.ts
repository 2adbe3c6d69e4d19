import type { Outcome } from "../simulator.ts";
import { simulatorOf } from "../simulator.ts";
import { hashText } from "../random.ts";
import { FAULT_MS_MAX } from "./faults.ts";
import { FAULTS_END_MS, scenarioOf } from "./scenario.ts";
import type { Scenario } from "./scenario.ts";
import { DRIFT, KILL_MS, LEASE_MS, NODE_TIMEOUT_MS_MAX, SLACK_MS } from "./times.ts";
import { World } from "./world.ts";

/**
 * The time from a loss until everything that fits runs, apart from the times in the rule: elections, a few questions,
 * and a gang's back-off.
 */
const RECOVERY_MS = DRIFT * (LEASE_MS + KILL_MS) + SLACK_MS + NODE_TIMEOUT_MS_MAX + 8_000;
const LOOK_MS = 2_500;

/** The rule of docs/internals/fencing.md by itself: a mesh with many faults, and then the loss of some machines for good. */
export const simulator = simulatorOf({
  script: "sim:fencing",
  scenarioOf,
  simulate: (scenario, print) => Promise.resolve(simulate(scenario, print)),
  marks: ["dead", "expire", "give up", "leave", "retire", "thaw"],
});

function simulate(scenario: Scenario, print: (line: string) => void = () => {}): Outcome {
  let hash = hashText("");
  const world = new World(scenario, (line) => {
    hash = hashText(line, hash);
    print(line);
  });
  const { timeline, daemons, truth, raft, marks } = world;
  const run = (forMs: number): void => {
    const untilMs = timeline.nowMs + forMs;
    while (truth.failure === null && timeline.nowMs < untilMs) timeline.run(LOOK_MS);
  };
  run(FAULTS_END_MS + FAULT_MS_MAX + RECOVERY_MS);
  const gone = new Set(daemons.flatMap(({ id, machine }) => (machine.hasDaemon ? [] : [id])));
  // A witness may have been named again while it was leaving. Then jobs wait until somebody reports its death.
  if (canDoWithout(world, gone)) {
    truth.expectWork(gone);
    loseSomeForGood(world, gone);
    run(RECOVERY_MS);
    truth.expectWork(gone);
  }
  const operations = raft.newest.jobs.reduce((sum, { attempt }) => sum + attempt, 0);
  return { failure: truth.failure, marks, hash, events: timeline.events, operations };
}

/** Switches off some machines for good, but no more than the others can do without. */
function loseSomeForGood(world: World, gone: Set<number>): void {
  const { daemons, random } = world;
  for (const daemon of random.shuffled(daemons.filter(({ id }) => !gone.has(id)))) {
    gone.add(daemon.id);
    if (canDoWithout(world, gone) && random.chance(0.5)) daemon.losePower();
    else gone.delete(daemon.id);
  }
}

/** Whether a majority of the voters and half of each set of witnesses remain. */
function canDoWithout({ voters, majority, raft }: World, gone: ReadonlySet<number>): boolean {
  const canDecide = raft.newest.sets.every(
    ({ members }) => 2 * members.filter((member) => !gone.has(member)).length >= members.length,
  );
  return canDecide && voters.filter(({ id }) => !gone.has(id)).length >= majority;
}
