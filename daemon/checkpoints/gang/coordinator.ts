import { setTimeout as sleep } from "node:timers/promises";
import { backoffMs } from "../../../runtime/backoff.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { GangSilence } from "./gang-silence.ts";
import {
  decideLastSnapshots,
  decideSnapshot,
  hasChanged,
  hasNewMark,
  holdsAll,
  holdsMarksOnNotice,
  type PolicyInput,
  type Snapshot,
  type NodeObservation,
} from "./snapshot-policy.ts";

const RETRY_MS_MAX = 30_000;
/** One failure may be bad luck, such as a save that began during the copy. */
const FAILURES_UNREPORTED = 1;
/** A snapshot that could not be pinned is tried again after so many times as long as the try took. */
const RETRY_FACTOR = 10;
const OVERDUE_MS = 120_000;
const OVERDUE =
  "the checkpoint directory changes too fast to snapshot every minute: save less often, or exclude large, frequently written files with --checkpoint-exclude";

export interface CoordinatorOptions {
  readonly automatic: boolean;
  /** Looks at the directory on each node that saves. */
  readonly observe: () => Promise<readonly NodeObservation[]>;
  /** Takes, replicates and commits a snapshot. False if the moment has passed. */
  readonly snapshot: (nodes: readonly NodeObservation[], decision: Snapshot) => Promise<boolean>;
  /** Whether an earlier daemon has committed the snapshot of these mark files. */
  readonly isMarkStored?: (nodes: readonly NodeObservation[]) => Promise<boolean>;
  readonly reportProblem: (problem: string) => Promise<unknown>;
  /** All ranks have ended, and the newest snapshot of their marks holds a save that they made after the order to stop. */
  readonly reportMarksOnNotice: () => Promise<void>;
  readonly silence: GangSilence;
  /** Until when (`performance.now`) the ranks of other nodes may still save; null while those of this node run. */
  readonly endsAt: () => number | null;
  /** For so much longer, nodes that answer are waited for: their order to stop may have come late. */
  readonly lateStopMs?: () => number;
  readonly everyMs: number;
  /** The time since the ranks were last paused. A pause does not make a save overdue. */
  readonly runningMs?: () => number;
}

/**
 * Runs on the first node of a gang, and takes the snapshots that `decideSnapshot` asks for. Returns after the last one. It keeps nothing
 * that a restarted daemon would need.
 */
export async function coordinateSnapshots(options: CoordinatorOptions, signal: AbortSignal): Promise<void> {
  let taken: readonly NodeObservation[] = [];
  let marked: typeof taken | undefined;
  let [idleAt, sameAt] = [performance.now(), performance.now()];
  let [failures, retryAt, isReported] = [0, 0, false];
  /** The present look has found ranks that still run. */
  let hasRanks = false;
  let hadNewMark = false;
  let isFirstLook = true;
  const report = async (problem: string): Promise<void> => {
    isReported ||= await options.reportProblem(problem).then(
      () => true,
      () => false,
    );
  };

  const takeLast = async (input: PolicyInput): Promise<void> => {
    const { nodes } = input;
    const { atMark } = decideLastSnapshots(input);
    if (atMark !== undefined) {
      // A save at SIGTERM may have overwritten the marked one. That must not cost the last snapshot too.
      const take = (): Promise<boolean> => options.snapshot(nodes, atMark);
      try {
        if (await take().catch(take)) marked = nodes;
      } catch (error) {
        await report(errorMessage(error));
      }
    }
    const { atExit } = decideLastSnapshots({ ...input, marked });
    if (atExit?.declaredBy === undefined && holdsMarksOnNotice({ nodes, marked }))
      await options.reportMarksOnNotice();
    if (atExit !== undefined) await options.snapshot(nodes, atExit);
  };

  /** Returns whether a later look could find a save. */
  const look = async (): Promise<boolean> => {
    hasRanks = false;
    const nodes = await options.observe();
    hasRanks = nodes.some(({ ranks }) => ranks === "running");
    options.silence.answered();
    if (isFirstLook && (await options.isMarkStored?.(nodes))) marked = nodes;
    isFirstLook = false;
    const [now, runningMs] = [performance.now(), options.runningMs?.() ?? Infinity];
    if (!hasChanged({ nodes, taken })) sameAt = now;
    // The wait for a mark's snapshot begins with the mark.
    const isMarkNew = hasNewMark({ automatic: options.automatic, nodes, marked });
    if (isMarkNew && !hadNewMark) idleAt = now;
    hadNewMark = isMarkNew;
    const staleMs = runningMs === 0 ? 0 : now - sameAt;
    const input = {
      automatic: options.automatic,
      nodes,
      taken,
      marked,
      pendingMs: Math.min(now - idleAt, runningMs),
      staleMs,
    };
    if (!hasRanks) return takeLast(input).then(() => false);
    const decision = decideSnapshot(input);
    if (decision.kind === "idle") [idleAt, failures] = [now, 0];
    else if (decision.kind === "wait") {
      if (decision.problem !== null) await report(decision.problem);
    } else if (await options.snapshot(nodes, decision)) {
      if (decision.declaredBy === "mark") marked = nodes;
      if (holdsAll(nodes, decision)) taken = nodes;
      [idleAt, sameAt, failures, isReported] = [performance.now(), now, 0, false];
    } else if (decision.isForced) {
      retryAt = now + Math.min(RETRY_MS_MAX, RETRY_FACTOR * (performance.now() - now));
      if (Math.min(now - sameAt, runningMs) > OVERDUE_MS) await report(OVERDUE);
    }
    return true;
  };

  while (!signal.aborted) {
    const endsAt = options.endsAt();
    const isLast = performance.now() >= (endsAt ?? Infinity) + (options.lateStopMs?.() ?? 0);
    try {
      if (endsAt !== null || performance.now() >= retryAt) if (!(await look()) || isLast) return;
    } catch (error) {
      if (error instanceof NodeSilent) idleAt = performance.now();
      const savesEndAt = options.endsAt();
      if (error instanceof NodeSilent && savesEndAt !== null) {
        if (!(await options.silence.mayAnswerAgain(savesEndAt))) return;
      } else {
        failures += 1;
        retryAt = performance.now() + backoffMs({ firstMs: options.everyMs, maxMs: RETRY_MS_MAX }, failures);
        if (failures > FAILURES_UNREPORTED && !signal.aborted && !(error instanceof NodeSilent)) {
          await report(errorMessage(error));
          if (isLast || (endsAt !== null && !hasRanks)) return;
        }
      }
    }
    await sleep(options.everyMs, undefined, { signal }).catch(() => undefined);
  }
}

/** A node of the gang does not answer. The leader deals with that. */
export class NodeSilent extends Error {}
