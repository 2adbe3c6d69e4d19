import { setImmediate as nextTurn } from "node:timers/promises";
import type { Pausable } from "../../../jobfile/text/pausable.ts";

/** More than a usual job file takes, so those are queued in the order of their arrival. */
const STEPS_WITHOUT_TURN = 8;

/** Runs all steps, and lets the daemon's other work have a turn between them. */
export async function inTurns<Result>(steps: Pausable<Result>): Promise<Result> {
  for (let count = 1; ; count++) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (count > STEPS_WITHOUT_TURN) await nextTurn();
  }
}
