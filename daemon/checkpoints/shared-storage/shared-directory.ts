import { setTimeout as sleep } from "node:timers/promises";
import { usesLauncher } from "../../../scheduler/model/command-line/exit-code.ts";
import { declaresSaveOnNotice } from "../../../scheduler/model/job/saves-on-notice.ts";
import { isKnownLog, mayBeSave } from "../../../transfer/save-names.ts";
import { entryKey, type AssignedEntry, type StopNotice } from "../../agent/ledger.ts";
import { findFiles } from "../../artifacts/results/find-files.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { files } from "../../guarded-fs/files.ts";
import { SHORT_QUIET_MS } from "../watching/quiet-times.ts";
import { reportCheckpoint } from "../report-checkpoint.ts";
import { isAfterNotice, showsSave } from "../watching/save-on-notice.ts";
import { followNamedMarks, type MarkListener } from "./shared-marks.ts";
import { haveRanksExited } from "../gang/snapshot-policy.ts";
import { findOpenForWriting } from "../watching/writers.ts";
import { warnJob } from "../../mesh/warn-job.ts";
import type { CheckpointsOptions } from "../checkpoints-options.ts";

const LOOK_EVERY_MS = 30_000;
/** Listing a remote directory is slow, and may cost money. It takes at most this share of the time. */
const LOOK_SHARE = 0.01;

interface Watch {
  readonly place: CheckpointLocation;
  readonly over: AbortController;
  readonly stopped: AbortController;
  /** Only for a job with `savesOnNotice`. */
  notice?: StopNotice;
  wasQuietAtStop?: Promise<boolean>;
}

/**
 * A checkpoint directory that the nodes share is not copied. But preemption, requeuing and resuming depend on when an attempt
 * has last written there, so its first node tells the leader.
 */
export class SharedDirectories {
  readonly #mesh: CheckpointsOptions;
  readonly #watches = new Map<string, Watch>();

  constructor(mesh: CheckpointsOptions) {
    this.#mesh = mesh;
  }

  watch(place: CheckpointLocation, onMark: MarkListener["onMark"]): void {
    if (place.entry.partIndex > 0 || this.#watches.has(entryKey(place.entry))) return;
    const over = new AbortController();
    const stopped = new AbortController();
    this.#watches.set(entryKey(place.entry), { place, over, stopped });
    const signal = AbortSignal.any([over.signal, this.#mesh.ending]);
    const repeat = async (): Promise<never> => {
      for (let [known, tookMs] = [0, 0]; ;) {
        await sleep(Math.max(LOOK_EVERY_MS, tookMs / LOOK_SHARE), undefined, { signal });
        const begunAt = performance.now();
        known = await this.#report(place, known).catch(() => known);
        tookMs = performance.now() - begunAt;
      }
    };
    repeat().catch(() => undefined);
    const pattern = place.entry.spec.checkpointMark;
    if (pattern === undefined) return;
    const warn = (text: string): Promise<void> => warnJob(this.#mesh, place.entry, "namedMark", text);
    // After SIGTERM, a file may be closed and the directory quiet because the save was cut off.
    followNamedMarks(place, pattern, { onMark, warn }, AbortSignal.any([signal, stopped.signal])).catch(
      () => undefined,
    );
  }

  beginGracePeriod(entry: AssignedEntry): StopNotice | undefined {
    const watch = this.#watches.get(entryKey(entry));
    if (watch === undefined || !declaresSaveOnNotice(entry.spec)) return undefined;
    watch.notice ??= { at: Date.now(), open: [...findOpenForWriting(watch.place.pids()).keys()] };
    return watch.notice;
  }

  /** The ranks are about to get SIGTERM. Resolves once it is known whether that cuts a save off; undefined if nobody asks. */
  stopping(entry: AssignedEntry): Promise<unknown> | undefined {
    const watch = this.#watches.get(entryKey(entry));
    watch?.stopped.abort();
    if (watch?.notice === undefined) return undefined;
    const quietFrom = Date.now() - SHORT_QUIET_MS / 2;
    watch.wasQuietAtStop ??= findLastWrite(watch.place, mayBeSave).then(
      (at) => !isAfterNotice(at, quietFrom),
      () => false,
    );
    return watch.wasQuietAtStop;
  }

  async wasQuietAtStop(entry: AssignedEntry): Promise<boolean> {
    return (await this.#watches.get(entryKey(entry))?.wasQuietAtStop) === true;
  }

  async finish(place: CheckpointLocation): Promise<void> {
    const { entry } = place;
    const watch = this.#watches.get(entryKey(entry));
    watch?.over.abort();
    this.#watches.delete(entryKey(entry));
    if (entry.partIndex > 0 || entry.kind !== "started") return;
    const wasQuietAtStop = entry.wasQuietAtStop ?? (await watch?.wasQuietAtStop) === true;
    const haveExited = haveRanksExited(entry.exits, {
      wasQuietAtStop,
      hasLauncher: usesLauncher(entry.spec, entry.partIndex),
    });
    const notice = haveExited ? (entry.notice ?? watch?.notice) : undefined;
    await this.#report(place, 0, notice?.at, notice?.open);
  }

  /**
   * Returns the time of the last write, which it reports if that is later than the known one.
   *
   * @param noticeAt a later write (Unix ms) is a save on notice
   */
  async #report(
    place: CheckpointLocation,
    known: number,
    noticeAt = Infinity,
    openAtNotice: readonly string[] = [],
  ): Promise<number> {
    const { entry } = place;
    const { number: attempt, placedAt, from } = entry.attempt;
    const at = await findLastWrite(place, (path) => !isKnownLog(path));
    if (at <= Math.max(known, placedAt, from?.at ?? 0)) return known;
    const savedAt = isAfterNotice(at, noticeAt)
      ? await findLastWrite(place, (path) => showsSave(path, openAtNotice))
      : 0;
    const declared = isAfterNotice(savedAt, noticeAt) && { declaredAt: savedAt, onNotice: true as const };
    const step = { name: entryKey(entry), at, attempt, parts: [], ...declared };
    await reportCheckpoint(this.#mesh, entry, { step });
    return at;
  }
}

/** Why a job on a copy cannot continue another job's checkpoint on shared storage; null if it has brought a save along, or needs none. */
export async function whyNothingToResume(place: CheckpointLocation): Promise<string | null> {
  const { attempt, spec } = place.entry;
  const isFromSharedStorage = attempt.from?.attempt === 0 && attempt.from.parts.length === 0;
  if (place.kind !== "replicated" || !isFromSharedStorage) return null;
  if ((await findLastWrite(place, mayBeSave)) > 0) return null;
  return `the checkpoint to resume is on shared storage, and this job's ${spec.checkpoint?.path} has no save; to continue on shared storage: gpumesh job rerun ${spec.resumes?.job} --resume`;
}

/** Unix ms; 0 for none. */
async function findLastWrite(
  { folder, user }: CheckpointLocation,
  counts: (path: string) => boolean,
): Promise<number> {
  if ((await files.look(folder)) === null) return 0;
  let at = 0;
  for await (const found of findFiles({ path: folder }, user))
    for (const { path, changedAtMs } of found) if (counts(path)) at = Math.max(at, changedAtMs);
  return at;
}
