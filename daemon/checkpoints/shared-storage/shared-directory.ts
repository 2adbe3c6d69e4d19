import { setTimeout as sleep } from "node:timers/promises";
import { entryKey, type AssignedEntry } from "../../agent/ledger.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { files } from "../../guarded-fs/files.ts";
import { reportCheckpoint } from "../report-checkpoint.ts";
import { followNamedMarks, type MarkListener } from "./shared-marks.ts";
import { warnJob } from "../../mesh/warn-job.ts";
import type { CheckpointsOptions } from "../checkpoints-options.ts";
import type { CheckpointRecord } from "../../../model/job/checkpoint.ts";
import { findMarking } from "../../../model/job/declared-saves.ts";
import type { NamedMark } from "../../agent/part/checkpoint-watch.ts";
import { listFiles } from "./list-files.ts";
import { readStorageClock } from "./shared-changes.ts";
import { checkSharedSave, findOwnMatch } from "./shared-save.ts";
import { listNewestWeights } from "./uploaded-save.ts";

const LOOK_EVERY_MS = 30_000;
const CLOCK_MS_MAX = 10_000;
/** Listing a remote directory is slow, and may cost money. It takes at most this share of the time. */
const LOOK_SHARE = 0.01;

interface Watch {
  readonly over: AbortController;
  readonly stopped: AbortController;
  /** The newest mark of `checkpointMark`. */
  named?: NamedMark;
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
    const watch: Watch = { over, stopped };
    this.#watches.set(entryKey(place.entry), watch);
    const signal = AbortSignal.any([over.signal, this.#mesh.ending]);
    const repeat = async (): Promise<never> => {
      for (let [known, tookMs] = [0, 0]; ;) {
        await sleep(Math.max(LOOK_EVERY_MS, tookMs / LOOK_SHARE), undefined, { signal });
        const begunAt = performance.now();
        known = await findLastWrite(place)
          .then((at) => this.#report(place, known, at, watch.named?.path))
          .catch(() => known);
        tookMs = performance.now() - begunAt;
      }
    };
    repeat().catch(() => undefined);
    const pattern = place.entry.spec.checkpointMark;
    if (pattern === undefined) return;
    const warn = (text: string): Promise<void> => warnJob(this.#mesh, place.entry, "namedMark", text);
    const note = (mark: NamedMark): void => onMark((watch.named = mark));
    // After SIGTERM, a file may be closed and the directory quiet because the save was cut off.
    followNamedMarks(place, pattern, { onMark: note, warn }, AbortSignal.any([signal, stopped.signal])).catch(
      () => undefined,
    );
  }

  stopping(entry: AssignedEntry): void {
    this.#watches.get(entryKey(entry))?.stopped.abort();
  }

  async finish(place: CheckpointLocation): Promise<void> {
    const { entry } = place;
    const watch = this.#watches.get(entryKey(entry));
    watch?.over.abort();
    this.#watches.delete(entryKey(entry));
    if (entry.partIndex > 0 || entry.kind !== "started" || entry.attempt.cannotContinue) return;
    const listing = await Array.fromAsync(listFiles(place));
    const markedAt = await this.#findMarkTime(place);
    const { declared, unfinished } = checkSharedSave(entry, listing, markedAt, watch?.named);
    const at = listing.reduce((newest, { ctimeMs }) => Math.max(newest, ctimeMs), 0);
    await this.#report(place, 0, at, findOwnMatch(entry, listing, watch?.named), {
      ...declared,
      files: listNewestWeights(listing),
    });
    if (unfinished !== "") await warnJob(this.#mesh, entry, "unfinishedSave", unfinished);
  }

  /** Of the mark file, by the storage's clock; 0 for none. */
  async #findMarkTime(place: CheckpointLocation): Promise<number> {
    const markedAt = (await files.look(place.mark))?.changedAt ?? 0;
    if (markedAt === 0) return 0;
    // The job may have removed the directory, or filled the storage.
    const clock = await readStorageClock(place, AbortSignal.timeout(CLOCK_MS_MAX)).catch(() => null);
    return markedAt + Math.ceil(clock?.aheadMsMax ?? 0);
  }

  /** Reports the time of the last write if that is later than the known one, and returns the later of the two. */
  async #report(
    place: CheckpointLocation,
    known: number,
    at: number,
    matchPath: string | undefined,
    more: Partial<CheckpointRecord> = {},
  ): Promise<number> {
    const { entry } = place;
    const { number: attempt, placedAt, from } = entry.attempt;
    if (at <= Math.max(known, placedAt, from?.at ?? 0)) return known;
    const hasMarked = findMarking(from && [from]) !== undefined || (await files.look(place.mark)) !== null;
    const marking = hasMarked && { marking: "active" as const };
    const markPath = matchPath ?? from?.markPath;
    const step = {
      name: entryKey(entry),
      at,
      attempt,
      parts: [],
      ...marking,
      ...(markPath && { markPath }),
      ...more,
    };
    await reportCheckpoint(this.#mesh, entry, { step });
    return at;
  }
}

/** Unix ms; 0 for none. */
async function findLastWrite(place: CheckpointLocation): Promise<number> {
  let at = 0;
  for await (const { ctimeMs } of listFiles(place)) at = Math.max(at, ctimeMs);
  return at;
}
