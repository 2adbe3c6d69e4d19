import { followCommand } from "./follow-command.ts";
import {
  type GpuSample,
  healthDiffers,
  isComputing,
  sampleColumnsIn,
  SAMPLE_FIELDS,
  sampleIn,
} from "./nvidia-smi-parser/samples.ts";

export interface SamplerOptions {
  /**
   * Called when a GPU appears, disappears or changes its health, and when the samples stop or return. `what` is for the
   * log.
   */
  readonly onChange: (what: string) => void;
  /** The environment of nvidia-smi, including its PATH; by default that of this process. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  readonly timing?: SamplerTiming | undefined;
}

export interface SamplerTiming {
  /** In whole seconds, because older drivers lack the separate option for milliseconds. */
  readonly intervalS: number;
  readonly silenceMaxMs: number;
  readonly restartDelayMinMs: number;
  readonly restartDelayMaxMs: number;
}

/** Without persistence mode, the first sample can take half a minute. */
const TIMING: SamplerTiming = {
  intervalS: 5,
  silenceMaxMs: 60_000,
  restartDelayMinMs: 1_000,
  restartDelayMaxMs: 300_000,
};

interface Latest {
  readonly sample: GpuSample;
  readonly atMs: number;
  /**
   * When its samples began to show it idle. A gap in the samples starts this anew, because the GPU may have been in use
   * then.
   */
  readonly idleSinceMs: number;
}

type State =
  | { readonly kind: "stopped" }
  | {
      readonly kind: "running";
      readonly stop: () => void;
      /** The fields that the header names; empty before the header arrives. */
      columns: readonly string[];
      /** The GPUs seen in the current round. A round ends when a GPU comes again. */
      round: Set<string>;
    }
  | { readonly kind: "waiting"; readonly timer: NodeJS.Timeout };

/**
 * Samples all GPUs through one nvidia-smi process that keeps running. If that ends or stops writing, it is started again,
 * after growing delays while no sample comes. If this process is killed, nvidia-smi ends when it writes its next line
 * into the closed pipe.
 */
export class GpuSampler {
  readonly #options: SamplerOptions;
  readonly #timing: SamplerTiming;
  readonly #latest = new Map<string, Latest>();
  #state: State = { kind: "stopped" };
  #fields = SAMPLE_FIELDS;
  #only: readonly string[] = [];
  /** The GPUs of the last complete round. */
  #present: ReadonlySet<string> | null = null;
  #isSilent = false;
  #gone: Promise<unknown> = Promise.resolve();
  #delayMs: number;

  constructor(options: SamplerOptions) {
    this.#options = options;
    this.#timing = options.timing ?? TIMING;
    this.#delayMs = this.#timing.restartDelayMinMs;
  }

  /**
   * Does nothing if it already samples these GPUs.
   *
   * @param only their PCI bus ids; none for all, which nvidia-smi refuses while a GPU is lost
   */
  start(only: readonly string[] = []): void {
    if (only.join() !== this.#only.join()) this.stop();
    this.#only = only;
    if (this.#state.kind === "stopped") this.#run();
  }

  stop(): void {
    if (this.#state.kind === "running") this.#state.stop();
    if (this.#state.kind === "waiting") clearTimeout(this.#state.timer);
    this.#state = { kind: "stopped" };
  }

  /** Resolves when the last nvidia-smi has exited. One that is stuck in the driver never does. */
  async gone(): Promise<void> {
    await this.#gone;
  }

  /**
   * The latest sample of a GPU and its age; null before the first sample. `idleMs` is how long all samples up to this one
   * have shown the GPU idle. It is 0 once the next sample is overdue.
   */
  latest(
    uuid: string,
  ): { readonly sample: GpuSample; readonly ageMs: number; readonly idleMs: number } | null {
    const known = this.#latest.get(uuid);
    if (known === undefined) return null;
    const { sample, atMs, idleSinceMs } = known;
    const ageMs = performance.now() - atMs;
    return { sample, ageMs, idleMs: ageMs > this.#timing.silenceMaxMs ? 0 : atMs - idleSinceMs };
  }

  #run(): void {
    const { intervalS, silenceMaxMs } = this.#timing;
    const chosen = this.#only.length === 0 ? [] : ["-i", this.#only.join(",")];
    const args = [
      `--query-gpu=${this.#fields.join(",")}`,
      "--format=csv",
      ...chosen,
      "-l",
      String(intervalS),
    ];
    const gone = Promise.withResolvers<null>();
    this.#gone = gone.promise;
    const stop = followCommand("nvidia-smi", args, {
      silenceMaxMs,
      env: this.#options.env,
      onLine: (line) => this.#read(line),
      onGone: () => gone.resolve(null),
      onEnd: (reason) => this.#ended(reason),
    });
    this.#state = { kind: "running", stop, columns: [], round: new Set() };
  }

  #read(line: string): void {
    const state = this.#state;
    if (state.kind !== "running") return;
    const unknownField = /^Field "([^"]+)" is not a valid field/.exec(line)?.[1];
    if (unknownField !== undefined && this.#fields.includes(unknownField) && unknownField !== "uuid") {
      // An older driver does not know this field, so nvidia-smi is started again at once without it.
      this.#fields = this.#fields.filter((field) => field !== unknownField);
      state.stop();
      return this.#run();
    }
    state.columns = sampleColumnsIn(line) ?? state.columns;
    const sample = sampleIn(line, state.columns);
    if (sample !== null) this.#take(sample, state.round);
  }

  #take(sample: GpuSample, round: Set<string>): void {
    const { uuid } = sample;
    if (round.has(uuid)) {
      this.#endRound(new Set(round));
      round.clear();
    }
    round.add(uuid);
    const known = this.#latest.get(uuid);
    const before = known?.sample;
    const atMs = performance.now();
    const isUsed = isComputing(sample);
    const isFirst = known === undefined || atMs - known.atMs > this.#timing.silenceMaxMs;
    this.#latest.set(uuid, { sample, atMs, idleSinceMs: isUsed || isFirst ? atMs : known.idleSinceMs });
    this.#delayMs = this.#timing.restartDelayMinMs;
    if (this.#isSilent) {
      this.#isSilent = false;
      this.#options.onChange("nvidia-smi reports GPU metrics again");
    } else if (before !== undefined && healthDiffers(before, sample)) {
      this.#options.onChange(`the health of ${uuid} changed`);
    }
  }

  #endRound(present: ReadonlySet<string>): void {
    const before = this.#present ?? present;
    this.#present = present;
    for (const uuid of before) {
      if (present.has(uuid)) continue;
      this.#latest.delete(uuid);
      this.#options.onChange(`${uuid} no longer reports metrics`);
    }
    for (const uuid of present) if (!before.has(uuid)) this.#options.onChange(`${uuid} reports metrics`);
  }

  #ended(reason: string): void {
    const timer = setTimeout(() => this.#run(), this.#delayMs);
    this.#state = { kind: "waiting", timer };
    this.#delayMs = Math.min(this.#delayMs * 2, this.#timing.restartDelayMaxMs);
    if (this.#isSilent) return;
    this.#isSilent = true;
    this.#options.onChange(`nvidia-smi reports no GPU metrics: ${reason}`);
  }
}
