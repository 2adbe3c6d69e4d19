import { errorMessage } from "../../../runtime/errors.ts";
import { checkInvariants } from "../../../state/testing/invariants.ts";
import { Clock } from "../clock.ts";
import { Random } from "../random.ts";
import { simulatorOf, type Outcome } from "../simulator.ts";
import { Verdict } from "../verdict.ts";
import { MARKS, Promises } from "./promises.ts";
import { drawScenario, MINUTE_MS, RUN_MS, type Scenario } from "./scenario.ts";
import { World } from "./world.ts";
import { ComponentPromises } from "./component-promises.ts";

/** In a day. A job whose registry is down takes about 1,000. */
const COMMANDS_MAX = 50_000;

/** A day of one pool with all features of the scheduler at once. See docs/internals/testing.md. */
export const simulator = simulatorOf({
  script: "sim:waiting",
  marks: MARKS,
  scenarioOf: drawScenario,
  simulate,
});

async function simulate(scenario: Scenario, print?: (line: string) => void): Promise<Outcome> {
  const clock = new Clock(new Random(`clock ${scenario.seed}`));
  const verdict = new Verdict(clock);
  const promises = new Promises(verdict, () => world);
  const ofComponents = new ComponentPromises(verdict, () => world);
  const world: World = new World(scenario, clock, {
    accepted: promises.accepted,
    before: (command) => {
      clock.note(command.kind);
      print?.(`${(clock.now / MINUTE_MS).toFixed(2)} ${JSON.stringify(command)}`);
      promises.before(command);
      ofComponents.before(command);
    },
  });
  const look = (): void => {
    promises.look();
    ofComponents.look();
    if (world.log.length > COMMANDS_MAX) verdict.fail("the log stays small", `${world.log.length} commands`);
    clock.after(MINUTE_MS, look);
  };
  print?.(JSON.stringify(scenario));
  try {
    world.begin();
    look();
    await clock.run(() => clock.now >= RUN_MS || verdict.failure !== null);
    checkInvariants(world.state);
  } catch (error) {
    verdict.fail("the scheduler and the state agree", errorMessage(error));
  }
  const { failure, marks } = verdict;
  return { failure, marks, hash: clock.hash, events: clock.events, operations: world.log.length };
}
