import { between, reached, type Records } from "./records.ts";
import { SAVE_EVERY_STEPS, type ScheduledFault } from "./schedule.ts";

/** A step without a save that takes longer was held up by a fault. */
const STEP_SECONDS_MAX = 2;

/** The base of the comparison. It is the same for all systems. */
export interface Reference {
  /** An undisturbed run with local saves. */
  readonly plain: Records;
  readonly steps: number;
  readonly faults: readonly ScheduledFault[];
  /** From the launch of torchrun to the first step. */
  readonly startSeconds: number;
}

/** Seconds above the least possible. `all` is the sum of the others. */
export interface Losses {
  /** In the order of the schedule. */
  readonly faults: readonly number[];
  readonly saves: number;
  readonly slowerSteps: number;
  readonly all: number;
}

interface TimedStep {
  readonly isSave: boolean;
  readonly seconds: number;
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** The seconds of each start of the program, from the launch of its last rank to its first step. */
export function measureStarts(records: Records): readonly number[] {
  return records.flatMap(({ kind, seconds }, index) => {
    const ranks = records.slice(Math.max(0, index - 2), index).filter((each) => each.kind.startsWith("host"));
    const isFirstStep = kind === "step" && ranks.length === 2;
    return isFirstStep ? [seconds - Math.max(...ranks.map((each) => each.seconds))] : [];
  });
}

export function leastPossible({ kind, step, seconds }: ScheduledFault, reference: Reference): number {
  if (kind === "outage") return seconds;
  const lastSave = step - (step % SAVE_EVERY_STEPS);
  return between(reference.plain, lastSave, step) + reference.startSeconds;
}

export function splitLosses(records: Records, reference: Reference): Losses {
  const { plain, steps } = reference;
  const lostBetween = (from: number, to: number): number =>
    between(records, from, to) - between(plain, from, to);
  const plainSteps = timeSteps(plain, 1, steps);
  const excess = (from: number, to: number, isSave: boolean): number => {
    const isWanted = (step: TimedStep): boolean => step.isSave === isSave;
    const usual = plainSteps.filter(isWanted).map(({ seconds }) => seconds);
    const mean = sum(usual) / usual.length;
    const some = timeSteps(records, from, to).filter(isWanted);
    return sum(some.map(({ seconds }) => seconds - mean));
  };
  const faults = reference.faults.map((fault, nth) => {
    const end = reference.faults[nth + 1]?.step ?? steps;
    const inOtherRows = excess(fault.step, end, true) + excess(fault.step, end, false);
    return lostBetween(fault.step, end) - inOtherRows - leastPossible(fault, reference);
  });
  const least = sum(reference.faults.map((fault) => leastPossible(fault, reference)));
  const all = lostBetween(1, steps) - least;
  const saves = excess(1, steps, true);
  return { faults, saves, slowerSteps: all - saves - sum(faults), all };
}

/** Each step in that part of the run, repeated ones too, except those that follow a start or were held up by a fault. */
function timeSteps(records: Records, from: number, to: number): readonly TimedStep[] {
  const part = records.slice(reached(records, from), reached(records, to) + 1);
  return part.flatMap((record, index) => {
    const previous = part[index - 1];
    if (record.kind !== "step" || previous?.kind !== "step") return [];
    const isSave = record.value % SAVE_EVERY_STEPS === 0;
    const seconds = record.seconds - previous.seconds;
    return isSave || seconds <= STEP_SECONDS_MAX ? [{ isSave, seconds }] : [];
  });
}
