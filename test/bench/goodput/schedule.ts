import { hash } from "node:crypto";

/** A minute of training. */
export const SAVE_EVERY_STEPS = 240;
export const NOTICE_SECONDS = 30;
export const FAULT_KINDS = ["outage", "eviction", "death"] as const;

export interface ScheduleShape {
  readonly kinds: readonly ScheduledFault["kind"][];
  /** Two faults are at least half as far apart, which must be longer than a notice. */
  readonly stepsPerFault: number;
}

export const LONG_SCHEDULE: ScheduleShape = {
  kinds: ["outage", "outage", "outage", "eviction", "eviction", "death"],
  stepsPerFault: 300,
};
export const SHORT_SCHEDULE: ScheduleShape = { kinds: FAULT_KINDS, stepsPerFault: 260 };

export function countSteps({ kinds, stepsPerFault }: ScheduleShape): number {
  return (kinds.length + 1) * stepsPerFault;
}

export interface ScheduledFault {
  readonly kind: (typeof FAULT_KINDS)[number];
  /** It begins when the training first reaches this step. */
  readonly step: number;
  /** It hits the machine of this rank. */
  readonly rank: number;
  /** Of an outage: 10 to 30. */
  readonly seconds: number;
}

export function scheduleFaults(
  seed: number,
  { kinds, stepsPerFault }: ScheduleShape,
): readonly ScheduledFault[] {
  const draw = (...key: readonly unknown[]): number =>
    hash("sha256", JSON.stringify([seed, ...key]), "buffer").readUInt32BE();
  return kinds
    .map((kind, nth) => ({ kind, order: draw("order", nth) }))
    .toSorted((a, b) => a.order - b.order)
    .map(({ kind }, nth) => ({
      kind,
      step: (nth + 1) * stepsPerFault + (draw("step", nth) % (stepsPerFault / 2)),
      rank: draw("rank", nth) % 2,
      seconds: 10 + (draw("seconds", nth) % 21),
    }));
}
