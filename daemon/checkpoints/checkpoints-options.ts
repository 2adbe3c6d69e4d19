import type { Logger } from "../../runtime/logger.ts";
import type { JobStorage } from "../agent/part/job-storage.ts";
import type { BlobStore } from "../artifacts/blobs/blob-store.ts";
import type { CoverageRecords } from "../artifacts/results/coverage.ts";
import type { MeshAccess } from "../mesh/leader-client.ts";
import type { Transfers } from "../artifacts/streams/transfers.ts";

export interface CheckpointsOptions extends MeshAccess, Pick<JobStorage, "withSpace"> {
  readonly transfers: Transfers;
  readonly coverage: CoverageRecords;
  /** Has the tar checkpoints. */
  readonly blobStore: BlobStore;
  /** The blocks of such a tree stay, so that its next version needs only those that have changed. */
  readonly isUnpacked: (tree: string) => boolean;
  readonly ending: AbortSignal;
  readonly log: Logger;
}
