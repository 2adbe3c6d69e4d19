import type { Logger } from "../../runtime/logger.ts";
import type { JobStorage } from "../agent/part/job-storage.ts";
import type { CoverageRecords } from "../artifacts/results/coverage.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import type { LegacyCheckpoints } from "./legacy/legacy-checkpoints.ts";
import type { Transfers } from "../artifacts/streams/transfers.ts";

export interface CheckpointsOptions extends MeshAccess, Pick<JobStorage, "withSpace"> {
  readonly transfers: Transfers;
  readonly coverage: CoverageRecords;
  /** For attempts that were placed before format 3, and for their checkpoints. */
  readonly legacy: LegacyCheckpoints;
  /** The blocks of such a tree stay, so that its next version needs only those that have changed. */
  readonly isUnpacked: (tree: string) => boolean;
  readonly ending: AbortSignal;
  readonly log: Logger;
}
