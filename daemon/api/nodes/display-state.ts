import type { NodeCondition } from "../../../model/node/node-condition.ts";
import type { NodeRecord } from "../../../model/node/node.ts";
import { describeReservation } from "../../../model/node/reservation.ts";
import { formatInstant } from "../../../model/text/instant.ts";

/** The word for users, where it tells more than the state. Programs rely on the state, which therefore stays. */
export function findDisplayState(
  { state }: Pick<NodeCondition, "state">,
  { reservation }: Pick<NodeRecord, "reservation">,
  holdsJobs: boolean,
): "drained" | "reserved" | undefined {
  if (state === "draining" && !holdsJobs) return "drained";
  return state === "idle" && reservation?.hasBegun === true ? "reserved" : undefined;
}

/** The reason with the drain's deadline and the reservation; undefined if the node has neither. */
export function findDisplayReason(
  { state, reason }: Pick<NodeCondition, "state" | "reason">,
  {
    drain,
    reservation,
  }: { readonly drain: NodeRecord["drain"]; readonly reservation: NodeRecord["reservation"] },
  holdsJobs: boolean,
): string | undefined {
  // The jobs of a lost node have their own wait.
  const deadline = holdsJobs && state !== "lost" ? (drain?.deadline ?? null) : null;
  const more = [
    ...(deadline === null ? [] : [`its jobs are requeued at ${formatInstant(deadline)}`]),
    ...(reservation === undefined ? [] : [`reserved ${describeReservation(reservation)}`]),
  ];
  return more.length === 0 ? undefined : [reason, ...more].filter(Boolean).join("; ");
}
