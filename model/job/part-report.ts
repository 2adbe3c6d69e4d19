import type * as schemas from "../schemas.ts";
import type { ReportedExit } from "./job.ts";

/** What a node reports about its part of a gang. */
export type PartReport = schemas.Inferred<typeof schemas.partReport>;

/**
 * Whether a part that first exited with success has failed since: its workers end, and its server crashes while
 * workers of other parts still run. In all other cases the first report stands.
 */
export function hasFailedSince(before: readonly ReportedExit[], now: readonly ReportedExit[]): boolean {
  const isGood = ({ code, endedBy }: ReportedExit): boolean => code === 0 && endedBy === "itself";
  return before.every(isGood) && !now.every(isGood);
}

/** EX_IOERR of sysexits.h. */
export const IO_ERROR_EXIT_CODE = 74;

/** Begins the reason of a command that has failed while another job had filled the disk. That uses no retry. */
export const DISK_FILLED_BY = "the disk was filled by";
