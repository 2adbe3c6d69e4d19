/** A long computation that pauses now and then, so that a daemon can do its other work in between. */
export type Pausable<Result> = Generator<void, Result, void>;

/** Runs all steps without a pause. */
export function atOnce<Result>(steps: Pausable<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
