import type { PartReport } from "../../../scheduler/model/job/part-report.ts";
import type { AssignedEntry } from "../ledger.ts";
import { stoppedReport } from "./part-status.ts";

type Report<Kind extends PartReport["kind"]> = Extract<PartReport, { readonly kind: Kind }>;

/** Where a part is, and what the leader should know now. The ledger has what the next daemon needs of it. */
export type PartState =
  | { readonly kind: "preparing"; readonly report: null }
  | { readonly kind: "refused"; readonly report: Report<"refused"> }
  | { readonly kind: "prepared"; readonly report: Report<"prepared"> }
  /** Its tasks run. The report is null in a restarted daemon, until there is something new. */
  | { readonly kind: "running"; readonly report: Report<"prepared" | "saved"> | null }
  /** The exits of its tasks are reported. Other commands of the job may still run. */
  | { readonly kind: "exited"; readonly report: Report<"exited"> }
  /** An order to stop has come: the part starts nothing any more. */
  | { readonly kind: "stopping"; readonly report: PartReport | null }
  | { readonly kind: "stopped"; readonly report: Report<"stopped"> };

/** Something to report, the start of the tasks, or an order to stop. */
export type PartEvent = PartReport | { readonly kind: "started" | "stopping" };

/** The state of a part when its daemon starts. */
export function stateOf(entry: AssignedEntry): PartState {
  switch (entry.kind) {
    case "assigned":
      return { kind: "preparing", report: null };
    case "started":
      return { kind: "running", report: null };
    case "stopped":
      return { kind: "stopped", report: stoppedReport(entry) };
  }
}

/** Returns the same state for an event that comes too late, and so changes nothing. */
export function after(state: PartState, event: PartEvent): PartState {
  switch (event.kind) {
    case "prepared":
      return state.kind === "preparing" ? { kind: "prepared", report: event } : state;
    case "refused":
      return state.kind === "preparing" ? { kind: "refused", report: event } : state;
    case "started":
      return state.kind === "prepared" ? { kind: "running", report: state.report } : state;
    // Each node reports what it sees: the leader takes the newest of all nodes.
    case "saved":
      return state.kind === "running" ? { kind: "running", report: event } : state;
    case "exited":
      return state.kind === "running" || state.kind === "exited" ? { kind: "exited", report: event } : state;
    case "stopping":
      return state.kind === "stopped" ? state : { kind: "stopping", report: state.report };
    case "released":
      return state.kind === "stopping" ? { kind: "stopping", report: event } : state;
    case "stopped":
      return { kind: "stopped", report: event };
  }
}
