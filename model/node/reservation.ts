import { formatInstant } from "../text/instant.ts";

/** For some time the node takes only the jobs of these users and workspaces. Times are Unix ms. */
export interface Reservation {
  /** Users by name, workspaces as `workspace:NAME`; sorted. */
  readonly forWhom: readonly string[];
  readonly from: number;
  readonly until: number;
  /** The state has no clock: a command says that `from` has come. */
  readonly hasBegun: boolean;
  readonly by: string;
  /** Empty if nobody gave a reason. */
  readonly reason: string;
}

/** `until 2026-05-01T12:00:00Z for alice, workspace vision: paper`, with the start in front if it has not begun. */
export function describeReservation(reservation: Omit<Reservation, "by">): string {
  const { forWhom, from, until, hasBegun, reason } = reservation;
  const begin = hasBegun ? "" : `from ${formatInstant(from)} `;
  const whom = forWhom.map((name) => name.replace(":", " ")).join(", ");
  return `${begin}until ${formatInstant(until)} for ${whom}${reason === "" ? "" : `: ${reason}`}`;
}
