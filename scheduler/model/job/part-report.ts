import type { ReportedExit, Outage } from "./job.ts";
import type { GangInterface, NetworkSurvey } from "../node/network-survey.ts";
import type { MetricReading } from "../metrics/metric.ts";

/** What a node reports about its part of a gang. */
export type PartReport =
  /** The part is prepared. The first node of a gang also reports over which network the ranks communicate. */
  | {
      readonly kind: "prepared";
      readonly restoreMs?: number;
      readonly survey?: NetworkSurvey;
      /** As in the attempt. */
      readonly interfaces?: readonly GangInterface[];
    }
  /** Preparation failed; nothing was started here. With a survey, the reason is that no network connects the nodes. */
  | {
      readonly kind: "refused";
      readonly reason: string;
      readonly survey?: NetworkSurvey;
      readonly outage?: Outage;
    }
  /** When the job had saved its work (Unix ms, by the node's clock), and how long that took if it has marked the beginning. */
  | { readonly kind: "saved"; readonly at: number; readonly tookMs?: number }
  /** All tasks of the part ended by themselves. */
  | { readonly kind: "exited"; readonly exits: readonly ReportedExit[] }
  /** Nothing of the attempt runs here any more, and the ledger says so on disk. */
  | {
      readonly kind: "stopped";
      readonly exits: readonly ReportedExit[];
      readonly noRankBegan?: true;
      readonly noResults?: true;
      /** From the first node of a trial that has a metric. */
      readonly reading?: MetricReading;
    };

/**
 * Whether a part that first exited with success has failed since: its workers end, and its server crashes while
 * workers of other parts still run. In all other cases the first report stands.
 */
export function hasFailedSince(before: readonly ReportedExit[], now: readonly ReportedExit[]): boolean {
  const isGood = ({ code, endedBy }: ReportedExit): boolean => code === 0 && endedBy === "itself";
  return before.every(isGood) && !now.every(isGood);
}

/** Begins the reason of a command that has failed while another job had filled the disk. That uses no retry. */
export const DISK_FILLED_BY = "the disk was filled by";
