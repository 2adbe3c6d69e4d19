import { hash } from "node:crypto";

/** A minute of training. */
export const SAVE_EVERY_STEPS = 240;
export const NOTICE_SECONDS = 30;
export const FAULT_KINDS = ["outage", "eviction", "death"] as const;
const FAULTS = ["outage", "outage", "outage", "eviction", "eviction", "death"] as const;
/** The faults are further apart than a notice lasts. */
const STEPS_PER_FAULT = 300;
export const STEPS = (FAULTS.length + 1) * STEPS_PER_FAULT;

export interface ScheduledFault {
  readonly kind: (typeof FAULT_KINDS)[number];
  /** It begins when the training first reaches this step. */
  readonly step: number;
  /** It hits the machine of this rank. */
  readonly rank: number;
  /** Of an outage: 10 to 30. */
  readonly seconds: number;
}

export function scheduleFaults(seed: number): readonly ScheduledFault[] {
  const draw = (...key: readonly unknown[]): number =>
    hash("sha256", JSON.stringify([seed, ...key]), "buffer").readUInt32BE();
  return FAULTS.map((kind, nth) => ({ kind, order: draw("order", nth) }))
    .toSorted((a, b) => a.order - b.order)
    .map(({ kind }, nth) => ({
      kind,
      step: (nth + 1) * STEPS_PER_FAULT + (draw("step", nth) % (STEPS_PER_FAULT / 2)),
      rank: draw("rank", nth) % 2,
      seconds: 10 + (draw("seconds", nth) % 21),
    }));
}
