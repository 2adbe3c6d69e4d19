import { join } from "node:path";
import type { JobStorage } from "../../agent/part/job-storage.ts";
import { cleanSetupsUntil } from "../../agent/part/code-setup/clean-setups.ts";
import { bringCode } from "../../agent/staging/bring-code.ts";
import { BlobStore, type BlobStoreOptions } from "../../artifacts/chunks/blob-store.ts";
import { bringInput } from "../../agent/staging/bring-input.ts";
import { sendResults } from "../../artifacts/results/send-results.ts";
import { DataSets } from "../../agent/staging/data-sets.ts";
import { openVolumes } from "../../volumes/open-volumes.ts";
import { LegacyCheckpoints } from "../../checkpoints/legacy/legacy-checkpoints.ts";
import { Checkpoints } from "../../checkpoints/checkpoints.ts";
import { Transfers, type TransfersOptions } from "../../artifacts/streams/transfers.ts";
import { ItemBatches } from "../../agent/staging/item-batches.ts";

interface StorageOptions
  extends Omit<BlobStoreOptions, "folder">, Pick<TransfersOptions, "credentials" | "transferLimit"> {
  readonly folders: {
    /** The whole data folder. */
    readonly path: string;
    readonly contents: string;
    /** For the data sets that jobs of this node read. */
    readonly dataSets: string;
  };
  /** Names the control groups of this daemon. */
  readonly cgroupBaseName: string;
  /** Aborted when the daemon shuts down. */
  readonly ending: AbortSignal;
}

/** Opens this node's storage for jobs, and keeps deleting old files until the daemon shuts down. */
export function openStorage({ folders, cgroupBaseName, ending, ...options }: StorageOptions): {
  readonly blobStore: BlobStore;
  readonly steps: LegacyCheckpoints;
  readonly transfers: Transfers;
  readonly checkpoints: Checkpoints;
  readonly storage: JobStorage;
} {
  const blobStore = new BlobStore({ ...options, folder: folders.contents });
  blobStore.cleanUntil(ending);
  cleanSetupsUntil(ending, folders.path, options.log);
  const steps = new LegacyCheckpoints({ blobStore, ...options });
  const transfers = new Transfers({ ...options, store: join(folders.path, "block-store") });
  ending.addEventListener("abort", () => transfers.stop());
  const dataSets = new DataSets(folders.dataSets, blobStore, transfers, options);
  dataSets.cleanUntil(ending, options.log);
  const batches = new ItemBatches(blobStore);
  const isUnpacked = (tree: string): boolean => dataSets.has(tree);
  const checkpoints = new Checkpoints({ ...options, isUnpacked, transfers, steps, ending });
  return {
    blobStore,
    steps,
    transfers,
    checkpoints,
    storage: {
      bringCode: (wanted, signal) => bringCode(blobStore, wanted, signal),
      bringInput: (wanted, signal) =>
        bringInput({ ...options, transfers, drafts: folders.dataSets }, wanted, signal),
      bringBatch: (wanted, signal) => batches.bring(wanted, signal),
      keepResults: (made) => sendResults(options, made),
      bringData: (wanted, signal) => dataSets.bring(wanted, signal),
      volumes: openVolumes(folders.path, cgroupBaseName, options.log),
      checkpoints,
    },
  };
}
