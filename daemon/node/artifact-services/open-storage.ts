import { join } from "node:path";
import { resultsKey } from "../../../model/job/results.ts";
import { watchLogFolders } from "../../agent/output/log-folders.ts";
import type { JobStorage } from "../../agent/part/job-storage.ts";
import { bringCode } from "../../agent/staging/bring-code.ts";
import { BlobStore } from "../../artifacts/blobs/blob-store.ts";
import { bringInput } from "../../agent/staging/bring-input.ts";
import { LogCopies } from "../../artifacts/logs/log-copies.ts";
import { LogShipper } from "../../artifacts/logs/log-shipper.ts";
import type { StorageMesh } from "../../artifacts/second-copy.ts";
import { KeptResults } from "../../artifacts/results/kept-results.ts";
import { Manifests } from "../../artifacts/results/manifests.ts";
import { sendResults } from "../../artifacts/results/send-results.ts";
import { DataSets } from "../../agent/staging/data-sets.ts";
import { listOtherCopies } from "../../agent/part/hooks/own-copy.ts";
import { CopySpace } from "../../disk-space/copy-space.ts";
import { LeaderClient } from "../../mesh/leader-client.ts";
import type { DataFolder } from "../../setup/data-folder.ts";
import { openVolumes } from "../../volumes/open-volumes.ts";
import { Checkpoints } from "../../checkpoints/checkpoints.ts";
import { Transfers, type TransfersOptions } from "../../artifacts/streams/transfers.ts";
import { fetchItems, ItemBatches } from "../../agent/staging/item-batches.ts";
import { bringTar } from "../../agent/staging/blobs/bring-tar.ts";
import { fetchItemChunks } from "../../agent/staging/blobs/fetch-item-chunks.ts";
import { askLeader } from "../../api/middleware/ask-leader.ts";
import { warnJob } from "../../mesh/warn-job.ts";
import { FolderReporter } from "../../volumes/observers/folder-reporter.ts";
import { sessionsFolder } from "../../volumes/sftp/session-sockets.ts";
import { FolderServer, type FolderServerOptions } from "../../volumes/sftp/folder-server.ts";
import type { PartRunner } from "../../agent/part/part-runner.ts";
import { storedContents } from "../../../model/job/retention.ts";

const CALL_MS_MAX = 15_000;

interface StorageOptions
  extends
    StorageMesh,
    Pick<TransfersOptions, "credentials" | "transferLimit" | "transferLanes">,
    Pick<FolderServerOptions, "runAs" | "deadlineMs"> {
  readonly folders: Pick<DataFolder, "path" | "scratch" | "jobs" | "contents" | "dataSets">;
  /** The attempts that have not stopped on this node. */
  readonly running: () => ReadonlySet<string>;
  readonly findPart: (attempt: string) => Pick<PartRunner, "entry" | "isEnding" | "setup"> | undefined;
  /** Names the control groups of this daemon. */
  readonly cgroupBaseName: string;
  /** Aborted when the daemon shuts down. */
  readonly ending: AbortSignal;
}

export interface NodeStorage {
  readonly mesh: StorageMesh;
  readonly blobStore: BlobStore;
  readonly results: KeptResults;
  readonly space: CopySpace;
  readonly manifests: Manifests;
  readonly transfers: Transfers;
  readonly checkpoints: Checkpoints;
  readonly folders: FolderServer;
  readonly dataSets: DataSets;
  readonly logCopies: LogCopies;
  readonly logShipper: LogShipper;
  readonly receiptsRoot: string;
  readonly storage: JobStorage;
}

/** Opens this node's storage for jobs. `maintainStorage` starts its loops. */
export function openStorage({ folders, cgroupBaseName, ending, ...options }: StorageOptions): NodeStorage {
  const measureFreeBytesMin = (job?: number): number => space.measureFreeBytesMin(job);
  const blobStore = new BlobStore({ ...options, measureFreeBytesMin, folder: folders.contents });
  const results = new KeptResults(join(folders.contents, "results"), {
    measureFreeBytesMin,
    measureBackgroundFreeBytesMin: (phase) => space.measureBackgroundFreeBytesMin(phase),
  });
  const logCopies = new LogCopies(join(folders.scratch, "log-copies"));
  const transfers = new Transfers({
    ...options,
    measureFreeBytesMin,
    store: join(folders.scratch, "block-store"),
  });
  ending.addEventListener("abort", () => transfers.stop());
  const dataSets = new DataSets(folders.dataSets, blobStore, transfers, options);
  const isUnpacked = (tree: string): boolean => dataSets.has(tree.split(".", 1)[0] ?? tree);
  const { coverage } = results;
  const manifests = new Manifests({
    folder: join(folders.contents, "results-manifests"),
    lanes: transfers.lanes,
    coverage,
    log: options.log,
    ending,
  });
  const listContents = (...parts: readonly string[]): ReadonlySet<string> =>
    new Set(
      parts.flatMap((part) => storedContents(options.findPart(part)?.entry.spec ?? {})).map(({ id }) => id),
    );
  const space: CopySpace = new CopySpace({
    folder: folders.scratch,
    running: options.running,
    isStopping: (part) => options.findPart(part)?.isEnding === true,
    hasStarted: (part) => options.findPart(part)?.entry.kind === "started",
    largestSaveBytes: (part) => checkpoints.replicated.find(part)?.largestSaveBytes ?? 0,
    listOtherCopies: (part) => [
      ...listOtherCopies(folders.jobs, options.running(), part),
      // The cache cannot evict the data sets that they read.
      ...[...listContents(...options.running()).difference(listContents(part))].flatMap((id) =>
        dataSets.listFolders(id),
      ),
    ],
    newestUseOfCache: async () => {
      const needed = listContents(...options.running());
      return Math.max(
        0,
        ...[...(await dataSets.lastUses())].flatMap(([id, at]) => (needed.has(id) ? [] : at)),
      );
    },
    onShort: (bytes) => (results.wantedBytes = Math.max(results.wantedBytes, bytes)),
  });
  const withSpace = space.reserve.bind(space);
  const checkpoints = new Checkpoints({
    ...options,
    coverage,
    isUnpacked,
    transfers,
    blobStore,
    withSpace,
    ending,
  });
  const served = new FolderServer({
    ...options,
    dataFolder: folders.path,
    jobsDir: folders.jobs,
    listData: (part) => options.findPart(part)?.setup.servedData ?? [],
    findEnded: (ids) =>
      new LeaderClient(options.peers, options.leaderName)
        .call(CALL_MS_MAX, "api.settledJobs", { jobIds: [...ids] })
        .then(({ ended, removed }) => [...ended, ...removed]),
    signal: ending,
  });
  const sources = { ...options, transfers, withSpace, drafts: folders.dataSets };
  const askMaskedValues = (jobId: number, readerJobId: number) =>
    askLeader(options, options.leaderName(), "peer.getMaskedValues", { jobId, readerJobId }).then((values) =>
      values.isOwn ? null : values,
    );
  const batches = new ItemBatches((wanted, signal) =>
    wanted.items.content.tree
      ? fetchItems(sources, wanted, signal)
      : fetchItemChunks(blobStore, wanted, signal),
  );
  return {
    folders: served,
    blobStore,
    results,
    space,
    manifests,
    transfers,
    checkpoints,
    mesh: options,
    dataSets,
    logCopies,
    logShipper: new LogShipper({
      ...options,
      copies: logCopies,
      folders: watchLogFolders(folders.jobs, folders.path),
    }),
    receiptsRoot: join(folders.scratch, "receipts"),
    storage: {
      bringCode: (wanted, signal) =>
        wanted.code.tree ? bringCode(sources, wanted, signal) : bringTar(blobStore, wanted, signal),
      async *readUpload({ id }, path) {
        for await (const { data } of transfers.read(id, path, 0)) yield data;
      },
      bringInput: (wanted, signal) => bringInput({ ...sources, askMaskedValues }, wanted, signal),
      findFurtherItems: (wanted, paths, signal) => batches.findFurther(wanted, paths, signal),
      listBatch: (wanted, files, signal) => batches.list(wanted, files, signal),
      bringBatch: (wanted, signal) => batches.bring(wanted, signal),
      hashResults: (made) => manifests.complete(resultsKey(made.job, made.attempt, options.self), made),
      keepResults: async (made) => {
        const id = resultsKey(made.job, made.attempt, options.self);
        // An earlier daemon may have hashed bytes that a power cut has taken since.
        await manifests.forget(id);
        const coverageJson = await coverage.forCopy(id, made.folders);
        return sendResults(options, { ...made, coverageJson });
      },
      bringData: (wanted, signal) => dataSets.bring(wanted, signal),
      measureCopy: (source) => space.measure(source),
      withSpace,
      freeBytes: () => space.freeBytes(),
      volumes: openVolumes(folders, cgroupBaseName, options.log),
      checkpoints,
      folders: served,
      warn: (entry, kind, text) => warnJob({ ...options, ending }, entry, kind, text),
      folderReports: new FolderReporter({
        ...options,
        sockets: sessionsFolder(folders.path),
        signal: ending,
      }),
    },
  };
}
