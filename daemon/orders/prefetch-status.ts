import type { NodeId } from "../../model/ids.ts";

/** How far one node is with one thing that a job will need there. */
export interface PrefetchStatus {
  readonly node: NodeId;
  /** Such as `data set imagenet`. */
  readonly title: string;
  readonly isCheckpoint: boolean;
  readonly outcome: "waiting" | "fetching" | "done" | "failed";
  /** The progress, or the reason why there is none; may be empty. */
  readonly detail: string;
}
