import type { GpuReading__Output as GpuReading } from "../../proto/gen/gpumesh/v1/GpuReading.ts";
import type { JobId, NodeId } from "../../model/ids.ts";
import { thousandthsEach, WHOLE_GPU } from "../../model/job/gpu-part.ts";
import type { GpuTime } from "../../model/job/gpu-time.ts";
import type { StateView } from "../../state/state-view.ts";

const READING_AGE_MS_MAX = 30_000;

/**
 * The newest readings of one node's GPUs, and their sums for each attempt there. A sum is committed with the report that
 * the part has stopped. A new connection begins at zero, so the sums give shares, not totals.
 */
export class GpuMeter {
  readonly #node: NodeId;
  readonly #now: () => number;
  #readings: Readonly<Record<string, GpuReading>> = {};
  #readAt = -Infinity;
  #times: ReadonlyMap<string, GpuTime> = new Map();

  constructor(node: NodeId, now: () => number) {
    this.#node = node;
    this.#now = now;
  }

  /** The readings, by uuid, stand for the time since the previous ones. */
  record(
    view: Pick<StateView, "allocationsOf" | "jobs">,
    readings: Readonly<Record<string, GpuReading>>,
  ): void {
    if (Object.keys(readings).length === 0) return;
    const now = this.#now();
    const since = this.#isFresh() ? this.#readAt : now;
    const times = new Map<string, GpuTime>();
    const held: Record<string, GpuReading> = {};
    for (const { job, attempt, gpus } of view.allocationsOf(this.#node)) {
      const record = view.jobs.get(job);
      if (record === undefined || !("attempt" in record.state)) continue;
      const heldMs = Math.max(0, now - Math.max(since, record.state.attempt.placedAt));
      // The time before a job had the GPU is not that job's idleness.
      const ageMs = Math.max(1, now - record.state.attempt.placedAt);
      for (const uuid of gpus)
        if ((readings[uuid]?.idleMs ?? 0) > ageMs)
          held[uuid] = { ...(readings[uuid] as GpuReading), idleMs: ageMs };
      const eachMs = Math.round((heldMs * thousandthsEach(record.spec.shape)) / WHOLE_GPU);
      const sampled = gpus.flatMap((uuid) => readings[uuid]?.idleMs ?? []);
      const { sampledMs = 0, idleMs = 0 } = this.timeOf(job, attempt) ?? {};
      times.set(`${job}.${attempt}`, {
        sampledMs: sampledMs + eachMs * sampled.length,
        idleMs: idleMs + eachMs * sampled.filter((ms) => ms > 0).length,
      });
    }
    [this.#readings, this.#readAt, this.#times] = [{ ...readings, ...held }, now, times];
  }

  readingOf(uuid: string): GpuReading | undefined {
    return this.#isFresh() ? this.#readings[uuid] : undefined;
  }

  timeOf(job: JobId, attempt: number): GpuTime | undefined {
    return this.#times.get(`${job}.${attempt}`);
  }

  #isFresh(): boolean {
    return this.#now() - this.#readAt <= READING_AGE_MS_MAX;
  }
}
