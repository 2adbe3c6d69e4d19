/** Clocks that differ by less agree. */
export const CLOCKS_AGREE_MS = 30_000;
/** A machine that was off for less than this trusts its clock. */
const DOWNTIME_TRUSTED_MS = 3_600_000;
const SAMPLE_EVERY_MS = 1_000;

export interface ClockSample {
  readonly bootId: string;
  readonly bootMs: number;
  readonly wallMs: number;
  /** How far the machine's clock is ahead of the mesh's. */
  readonly aheadMs: number;
  /** The difference arose while the machine was off. */
  readonly afterBoot: boolean;
}

export interface MachineClocks {
  readonly bootId: string;
  /** Since the boot; it never jumps. */
  readonly bootMs: () => number;
  readonly wallMs: () => number;
}

/**
 * The time of the mesh (Unix ms). It is this machine's clock until that jumps. Then it runs on from the old time, until the leader
 * accepts the new one. Other daemons follow the leader, so an election changes no time.
 */
export class MeshClock {
  readonly #machine: MachineClocks;
  #sample: ClockSample;

  /** @param last of the daemon's previous run */
  constructor(machine: MachineClocks, last: ClockSample | null = null) {
    this.#machine = machine;
    const [bootMs, wallMs] = [machine.bootMs(), machine.wallMs()];
    const gapMs = last === null ? 0 : wallMs - (last.wallMs - last.aheadMs);
    const afterBoot = Math.abs(gapMs) > DOWNTIME_TRUSTED_MS;
    const { bootId } = machine;
    this.#sample =
      last?.bootId === bootId ? last : { bootId, bootMs, wallMs, aheadMs: afterBoot ? gapMs : 0, afterBoot };
  }

  readonly now = (): number => {
    const wallMs = this.#machine.wallMs();
    return wallMs - this.#sampleAt(wallMs).aheadMs;
  };

  get sample(): ClockSample {
    return this.#sampleAt(this.#machine.wallMs());
  }

  set(nowMs: number): void {
    this.#sample = { ...this.sample, aheadMs: significant(this.#machine.wallMs() - nowMs), afterBoot: false };
  }

  #sampleAt(wallMs: number): ClockSample {
    const before = this.#sample;
    if (Math.abs(wallMs - before.wallMs) < SAMPLE_EVERY_MS) return before;
    const bootMs = this.#machine.bootMs();
    const aheadMs = significant(
      before.aheadMs + significant(wallMs - before.wallMs - (bootMs - before.bootMs)),
    );
    return (this.#sample = {
      ...before,
      bootMs,
      wallMs,
      aheadMs,
      afterBoot: before.afterBoot && aheadMs !== 0,
    });
  }
}

function significant(ms: number): number {
  return Math.abs(ms) > CLOCKS_AGREE_MS ? Math.round(ms) : 0;
}
