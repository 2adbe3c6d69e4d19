import type { ItemProgress__Output } from "../../../proto/gen/gpumesh/v1/ItemProgress.ts";
import { span } from "../../output/times.ts";

/** Such as `1500 of 100000 items done, 1 failed, 52.1 items/s, 31m left`. */
export function describeItems({ total, done, failed, perSecond, leftMs }: ItemProgress__Output): string {
  return [
    `${done} of ${total} ${total === 1 ? "item" : "items"} done`,
    ...(failed === 0 ? [] : [`${failed} failed`]),
    ...(perSecond === 0 ? [] : [`${Number(perSecond.toPrecision(3))} items/s`]),
    ...(leftMs === 0 ? [] : [`${span(Math.max(1_000, leftMs))} left`]),
  ].join(", ");
}
