import type { Problem } from "../../../model/pool/pool-plan.ts";
import { ZONES } from "./shortage.ts";

/** With `grow`, a zone refuses all machines but one. With `boot`, they stop before they join. */
export const CALLS = ["create", "grow", "boot", "list", "delete"] as const;

/** One kind of call fails in one zone, between two virtual times. */
export interface Outage {
  readonly call: (typeof CALLS)[number];
  readonly zone: string;
  readonly kind: Problem["kind"];
  readonly fromMs: number;
  readonly toMs: number;
  /** How long the caller waits for the error. */
  readonly hangsMs: number;
}

const LIST_BACK_OFF_MS_MAX = 300_000;

/** Whether an outage, or the back-off after it, may keep the mesh from deleting a machine in this zone. */
export function blocksDeletion(outages: readonly Outage[], zone: string, now: number): boolean {
  const begun = outages.filter(({ fromMs }) => fromMs <= now);
  const lists = begun.filter(({ call }) => call === "list");
  const isTotal = ZONES.every((each) => lists.some((outage) => outage.zone === each));
  if (isTotal) return lists.some(({ toMs }) => now < toMs + LIST_BACK_OFF_MS_MAX);
  // Back-offs double, so the last one is about as long as all before it.
  const isUnlisted = lists.some((outage) => outage.zone === zone && now < 2 * outage.toMs);
  return (
    isUnlisted ||
    begun.some((outage) => outage.call === "delete" && outage.zone === zone && now < outage.toMs)
  );
}
