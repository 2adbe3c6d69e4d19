import { describeReservation } from "../../../model/node/reservation.ts";
import { isFor } from "../../../state/reservation.ts";
import { Visibility } from "../../../state/visibility.ts";
import type { Filter } from "../filter.ts";

/** A reserved node takes only jobs of the users for whom it is reserved. */
export const reserved: Filter = {
  name: "reserved",
  check: ({ reservedFor }, job) => reservedFor === null || isFor(reservedFor, job),
  explain: ({ record: { reservation } }, { spec }, view) =>
    reservation === undefined
      ? "is not reserved"
      : `is reserved ${describeReservation(new Visibility(view, spec.workspace).maskReservation(reservation))}`,
  isPerNode: true,
};
