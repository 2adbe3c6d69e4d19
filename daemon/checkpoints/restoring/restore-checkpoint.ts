import { errorMessage } from "../../../runtime/errors.ts";
import { LARGE_SAVE_BYTES, type CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { bucketUrl } from "../../../model/job/export.ts";
import type { Volume } from "../../../model/job/volume.ts";
import { entryKey, type AssignedEntry } from "../../agent/ledger.ts";
import type { CheckpointLocation, RestoreProgress } from "../../agent/part/job-storage.ts";
import { findResumeBucket } from "../../agent/part/hooks/checkpoint.ts";
import {
  hasFilledDisk,
  READY,
  refuseForFullDisk,
  readyUnless,
  type Readiness,
} from "../../agent/part/hooks/hook.ts";
import type { Coverage } from "../../artifacts/results/coverage.ts";
import { PLACED } from "../../artifacts/trees/placed-blocks.ts";
import { toFailure } from "../../buckets/bucket-client.ts";
import { isDamage, isDiskFull } from "../../artifacts/streams/transfers.ts";
import { warnJob } from "../../mesh/warn-job.ts";
import { describeDeletedUploads } from "../beside/deleted-uploads.ts";
import { findKeptCopy } from "../beside/kept-copy.ts";
import { reportCheckpoint } from "../report-checkpoint.ts";
import { REUSED_BYTES_MIN } from "./restore-directory.ts";
import { restoreTarCheckpoint } from "./tar-checkpoint.ts";
import { whyNothingToResume } from "../shared-storage/uploaded-save.ts";
import type { WatchedDirectory } from "../snapshots/watched-directory.ts";
import type { CheckpointsOptions } from "../checkpoints-options.ts";

/** Each has two holders, and 32 MiB on their way. */
const PARTS_AT_ONCE = 4;

/** Fills an attempt's directory with the checkpoint from which it resumes: from other nodes, or from a bucket. */
export class CheckpointRestore {
  readonly #options: CheckpointsOptions;
  readonly #open: (place: CheckpointLocation) => WatchedDirectory;

  constructor(options: CheckpointsOptions, open: (place: CheckpointLocation) => WatchedDirectory) {
    this.#options = options;
    this.#open = open;
  }

  async restore(place: CheckpointLocation, progress: RestoreProgress, password: string): Promise<Readiness> {
    const { signal } = progress;
    const bucket = findResumeBucket(place);
    if (bucket !== undefined) return this.#import(place, bucket, password, signal);
    if (place.kind === "external") return READY;
    const step = place.kind === "stand-in" ? undefined : place.entry.attempt.from;
    try {
      if (step?.snapshot !== undefined) return await this.#restoreTree(place, step, progress);
      const reason = await whyNothingToResume(place);
      if (reason !== null) return { kind: "refused", reason };
      const brought = step
        ? await restoreTarCheckpoint(this.#options.blobStore, place, step, progress)
        : READY;
      if (brought.kind === "prepared") await this.#open(place).prepare(step ? "present" : null, { signal });
      return brought;
    } catch (error) {
      signal.throwIfAborted();
      return {
        kind: "refused",
        reason: `the checkpoint directory cannot be prepared: ${errorMessage(error)}`,
      };
    }
  }

  async restoreBeside(place: CheckpointLocation, signal: AbortSignal): Promise<Readiness> {
    try {
      if (findKeptCopy(place) === null) return READY;
      const text = describeDeletedUploads(place.entry, await this.#open(place).restoreBeside(signal));
      if (text !== null) await warnJob(this.#options, place.entry, "deletedUploads", text);
      return READY;
    } catch (error) {
      signal.throwIfAborted();
      return readyUnless(
        `the files beside the checkpoint directory cannot be restored: ${errorMessage(error)}`,
      );
    }
  }

  async #import(
    place: CheckpointLocation,
    bucket: Volume,
    password: string,
    signal: AbortSignal,
  ): Promise<Readiness> {
    if (place.kind === "external")
      return readyUnless(
        "resuming from a bucket needs a checkpoint directory in the job's own folder: add --upload",
      );
    try {
      await this.#open(place).import(bucket, password, signal);
      return READY;
    } catch (error) {
      signal.throwIfAborted();
      const { failure, isPermanent } = toFailure(error);
      const reason = `cannot resume from ${bucketUrl(bucket)}: ${failure}`;
      return { kind: "refused", reason, ...(!isPermanent && { outage: "storage" }) };
    }
  }

  async #restoreTree(
    place: CheckpointLocation,
    step: CheckpointRecord,
    { signal, onBytes }: RestoreProgress,
  ): Promise<Readiness> {
    const { transfers } = this.#options;
    const { entry } = place;
    const [attempt, directory, { id, nodes }] = [entryKey(entry), this.#open(place), findTree(step)];
    const gang = entry.spec.shared ? [] : entry.attempt.parts.map(({ node }) => node);
    const from = { id, hasNewCode: step.attempt === 0 && entry.spec.resumes?.hasNewCode === true };
    const refuse = (error: unknown): Promise<Readiness> => (
      signal.throwIfAborted(),
      this.#refuseRestore(entry, error)
    );

    directory.warmUp();
    const manifest = {
      id,
      from: nodes,
      gang,
      name: `${attempt}.manifest`,
      nameThere: id,
      manifestOnly: true,
    };
    const noManifest = await transfers.fetch(manifest, { signal }).then(() => null, refuse);
    if (noManifest !== null) return hasFilledDisk(noManifest) ? readyUnless(noManifest.reason) : noManifest;
    const earlier = await this.#findReusable(entry);
    if (!(await directory.layOut({ ...from, earlier }, { signal }))) return READY;

    // All nodes take the parts in the same order, so that they can pass blocks on.
    const parts = step.parts.entries().filter(([, { bytes }]) => bytes > 0);
    const failed = new AbortController();
    const progress = { signal: AbortSignal.any([signal, failed.signal]), onBytes };
    const fillNext = async (): Promise<void> => {
      for (const [part, tree] of parts)
        await transfers.fillFiles(
          {
            id: tree.id,
            bytes: tree.bytes,
            from: tree.nodes,
            gang,
            part,
            name: attempt + PLACED,
            // A rank reads little of most shards.
            isReadNext: step.parts.filter(({ bytes }) => bytes >= LARGE_SAVE_BYTES).length < 2,
          },
          progress,
        );
    };
    let filling: Promise<Readiness> | undefined;
    const fill = (): Promise<Readiness> =>
      (filling ??= Promise.all(Array.from({ length: PARTS_AT_ONCE }, fillNext))
        .finally(() => failed.abort())
        .then(() => READY, refuse));
    const reusableBytes = earlier.flatMap(({ files }) => files).reduce((sum, [, size]) => sum + size, 0);
    const allBytes = step.parts.reduce((sum, part) => sum + part.bytes, 0);
    const wanted = { part: attempt, what: "its checkpoint", bytes: Math.max(0, allBytes - reusableBytes) };
    const reserved = await this.#options.withSpace(wanted, fill, signal);
    // Sparse files may fit although their size does not.
    const filled = "outage" in reserved ? reserved : await fill();
    if (hasFilledDisk(filled)) return reserved;
    if (filled.kind === "prepared") await directory.prepare(from, { signal });
    return filled;
  }

  /** A job with output directories may read those of its previous attempt, so they stay whole. */
  async #findReusable({ job, spec }: AssignedEntry): Promise<readonly Coverage[]> {
    const { coverage, self } = this.#options;
    if (spec.outputDirectories.length > 0) return [];
    const ids = (await coverage.ids()).filter((id) => id.startsWith(`${job}.`) && id.endsWith(`/${self}`));
    const all = await Promise.all(ids.map((id) => coverage.read(id)));
    return all.flatMap((one) =>
      one ? { ...one, files: one.files.filter(([, size]) => size >= REUSED_BYTES_MIN) } : [],
    );
  }

  /** The job waits for holders that are away. After damage it goes back to an older checkpoint, if it has one. */
  async #refuseRestore(entry: AssignedEntry, error: unknown): Promise<Readiness> {
    const reason = `the checkpoint cannot be restored: ${errorMessage(error)}`;
    if (isDiskFull(error)) return refuseForFullDisk(reason);
    if (!isDamage(error)) return { kind: "refused", reason, outage: "code" };
    const { steps } = await reportCheckpoint(this.#options, entry, { problem: reason, isDamaged: true });
    return steps.some(({ name }) => name === entry.attempt.from?.name)
      ? { kind: "refused", reason: `${reason}; to begin from scratch: gpumesh job rerun ${entry.job}` }
      : { kind: "refused", reason: `${reason}; the job falls back to an older checkpoint`, outage: "code" };
  }
}

/** The tree with the checkpoint's manifest. */
export function findTree({ snapshot, parts: [tree] }: CheckpointRecord): CheckpointRecord["parts"][number] {
  if (snapshot === undefined || tree === undefined)
    throw new Error(
      "this checkpoint was stored by gpumesh 0.2, so only a job can restore it: gpumesh job rerun --resume",
    );
  return tree;
}
