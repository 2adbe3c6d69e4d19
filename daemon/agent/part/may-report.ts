import type { PartReport } from "../../../model/job/part-report.ts";
import type { AssignedEntry } from "../ledger.ts";

interface Situation {
  readonly phase: AssignedEntry["kind"];
  /** An order to stop has come. */
  readonly isEnding: boolean;
  /** The newest report; undefined for none, as in a restarted daemon. */
  readonly reported: PartReport["kind"] | undefined;
}

/** False for a report that comes too late, such as the end of a preparation after an order to stop. */
export function mayReport(kind: PartReport["kind"], { phase, isEnding, reported }: Situation): boolean {
  switch (kind) {
    case "prepared":
    case "refused":
      return phase === "assigned" && !isEnding && reported === undefined;
    case "saved":
      return phase === "started" && !isEnding && reported !== "exited";
    case "exited":
      return phase === "started" && !isEnding;
    case "released":
      return phase === "started" && isEnding;
    case "stopped":
      return phase === "stopped";
  }
}
