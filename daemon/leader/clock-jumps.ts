import type { Logger } from "../../runtime/logger.ts";
import { every } from "../../runtime/periodic.ts";
import { durationText } from "../../scheduler/explain/penalty.ts";
import { CLOCKS_AGREE_MS, type ClockSample, type MeshClock } from "../mesh/mesh-clock.ts";
import type { Store } from "../state-store/store.ts";

const CHECK_INTERVAL_MS = 1_000;
/** How long a new time must last: if most nodes have it too, while others may yet connect, and against them. */
export const WAIT_MS = { agreed: 3_000, min: 30_000, max: 3_600_000 };
/** Without a peer, a jump of a day must last for 7 minutes. */
const JUMP_TO_WAIT = 200;

/**
 * How long the leader's new time must last before the mesh takes it.
 *
 * @param clocks how far the clock of each connected node, the leader's too, is ahead of the mesh's
 * @param nodes how many the mesh has
 */
export function waitForJumpMs(
  { aheadMs, afterBoot }: ClockSample,
  clocks: readonly number[],
  nodes: number,
): number {
  const agreeing = clocks.filter((other) => Math.abs(other - aheadMs) <= CLOCKS_AGREE_MS).length;
  if (clocks.length > 1) return 2 * agreeing > clocks.length ? WAIT_MS.agreed : WAIT_MS.max;
  if (afterBoot) return nodes > 1 ? WAIT_MS.min : 0;
  return Math.min(WAIT_MS.max, Math.max(WAIT_MS.min, Math.abs(aheadMs) / JUMP_TO_WAIT));
}

export interface ClockJumpsOptions {
  readonly store: Store;
  readonly clock: MeshClock;
  /** As for `waitForJumpMs`. */
  readonly clocks: () => readonly number[];
  readonly log: Logger;
}

/** Moves the mesh's clock to this machine's after a jump, while this daemon leads. Returns the stop function. */
export function startClockJumps({ store, clock, clocks, log }: ClockJumpsOptions): () => void {
  let first: ClockSample | null = null;
  const check = async (): Promise<void> => {
    const { sample } = clock;
    const { aheadMs: byMs, afterBoot } = sample;
    if (byMs === 0) return void (first = null);
    const jump = `${durationText(Math.abs(byMs))} ${byMs > 0 ? "ahead" : "back"}`;
    if (first?.aheadMs !== byMs) {
      first = sample;
      log(`this machine's clock has jumped ${jump}; the mesh keeps its time until that is confirmed`, "warn");
    }
    if (sample.bootMs - first.bootMs < waitForJumpMs(sample, clocks(), store.view().nodes.size)) return;
    const at = clock.now() + byMs;
    // Until the jump is committed, the earlier of the two times is the harmless one.
    if (byMs < 0) clock.set(at);
    await store.propose({ kind: "noteClockJump", at, byMs, ...(afterBoot && { afterBoot }) });
    if (byMs > 0) clock.set(clock.now() + byMs);
    log(`the mesh's clock is set ${jump}`);
  };
  return every(CHECK_INTERVAL_MS, check, {
    onError: (error) => log(`cannot set the mesh's clock: ${String(error)}`, "warn"),
  });
}
