import type { ReadLogRequest } from "../proto/gen/gpumesh/v1/ReadLogRequest.ts";
import { LogFollower } from "./log-follower.ts";
import { LogMetrics } from "./log-metrics.ts";

const PIECE_BYTES = 65_536;
/** The page answers its user after so much parsing. */
const TURN_MS = 25;

/** The metrics in one stream of one attempt's log, and the places in it at which checkpoints were saved. */
export class AttemptMetrics {
  readonly metrics = new LogMetrics();
  /** The number of bytes that were parsed. */
  bytes = 0;
  /** A part of the log was dropped by its node, or left unread. */
  isPartial = false;
  readonly #log: LogFollower;
  readonly #decoder = new TextDecoder();
  /** The offset of each checkpoint by its time; Infinity while no output has followed it. */
  readonly #saves = new Map<number, number>();

  constructor(log: ReadLogRequest) {
    this.#log = new LogFollower(log);
  }

  get saveOffsets(): readonly number[] {
    return [...this.#saves.values()];
  }

  /** @param isWhole the program has ended by itself, so its last line is complete */
  async readOn(savedAtMs: readonly number[], bytesMax: number, isWhole: boolean): Promise<void> {
    for (const ms of savedAtMs)
      if ((this.#saves.get(ms) ?? Infinity) === Infinity)
        this.#saves.set(ms, (await this.#log.findOffset(ms)) ?? Infinity);
    let turnEndMs = performance.now() + TURN_MS;
    for await (const { bytes, isAfterGap } of this.#log.readOn(bytesMax)) {
      if (isAfterGap) this.metrics.skipGap();
      this.isPartial ||= isAfterGap;
      const start = this.#log.offset - bytes.length;
      for (let from = start; from < this.#log.offset;) {
        // A piece ends at each checkpoint, so that the reports before it can be counted.
        const to = Math.min(
          this.#log.offset,
          from + PIECE_BYTES,
          ...this.saveOffsets.filter((at) => at > from),
        );
        this.metrics.push(
          this.#decoder.decode(bytes.subarray(from - start, to - start), { stream: true }),
          to,
        );
        this.bytes += to - from;
        from = to;
        if (performance.now() < turnEndMs) continue;
        await new Promise((resolve) => setTimeout(resolve));
        turnEndMs = performance.now() + TURN_MS;
      }
    }
    if (isWhole) this.metrics.push("\n", this.#log.offset);
  }
}
