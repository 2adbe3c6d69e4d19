import type { JobId } from "../ids.ts";

/** The first ssh or exec session in a running attempt has opened, or the last one has closed. */
export interface NoteExecSession {
  readonly kind: "noteExecSession";
  readonly at: number;
  readonly job: JobId;
  readonly attempt: number;
  readonly isOpen: boolean;
}
