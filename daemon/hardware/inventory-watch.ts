import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "../../runtime/logger.ts";
import { type GpuInventory, readGpuInventory, withMissing } from "./gpu-inventory.ts";
import type { Xid } from "./nvidia-smi-parser/xid.ts";
import { GpuSampler, type SamplerTiming } from "./gpu-sampler.ts";

export interface InventoryWatchOptions {
  /** The inventory that was read at the start. */
  readonly first: GpuInventory;
  /** Called when the driver or the GPUs have changed. */
  readonly onChange: (gpus: GpuInventory) => void;
  readonly log: Logger;
  /** The GPU errors in the kernel log; by default none. */
  readonly xids?: (() => readonly Xid[]) | undefined;
  /** The environment of nvidia-smi, including its PATH; by default that of this process. */
  readonly env?: NodeJS.ProcessEnv | undefined;
  readonly timing?: WatchTiming | undefined;
}

export interface WatchTiming {
  readonly readIntervalMs: number;
  /** The delay while no GPU is found or one is unhealthy: a driver or the fabric manager may be on its way. */
  readonly retryMs: number;
  /** The least time between two readings, however often the samples change. */
  readonly readGapMs: number;
  readonly readTimeoutMs: number;
  /** The time between two reads of the kernel log. */
  readonly logIntervalMs: number;
  readonly sampler?: SamplerTiming;
}

export const TIMING: WatchTiming = {
  readIntervalMs: 300_000,
  retryMs: 30_000,
  readGapMs: 10_000,
  readTimeoutMs: 30_000,
  logIntervalMs: 5_000,
};

/**
 * Keeps the inventory of GPUs current while the daemon runs. It samples the GPUs continuously, and reads them in full
 * every few minutes and whenever the samples show a change.
 */
export class InventoryWatch {
  readonly #options: InventoryWatchOptions;
  readonly #timing: WatchTiming;
  readonly #sampler: GpuSampler;
  #known: GpuInventory;
  #timer: NodeJS.Timeout | null = null;
  #reading: Promise<void> | null = null;
  #logTimer: NodeJS.Timeout | undefined;
  #xidsSeen: ReadonlySet<Xid> = new Set();
  /** Whether the samples have changed since the last reading began. */
  #isStale = false;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #stopped = false;
  #isPaused = false;

  constructor(options: InventoryWatchOptions) {
    this.#options = options;
    this.#timing = options.timing ?? TIMING;
    this.#known = options.first;
    this.#sampler = new GpuSampler({
      onChange: (what) => this.#suspect(what),
      env: options.env,
      timing: this.#timing.sampler,
    });
  }

  start(): void {
    this.#xidsSeen = new Set(this.#xids());
    this.#logTimer = setInterval(() => this.#readLog(), this.#timing.logIntervalMs).unref();
    this.#goOn();
  }

  /** Also ends the nvidia-smi process of the sampler. */
  stop(): void {
    this.#stopped = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    clearInterval(this.#logTimer);
    this.#sampler.stop();
  }

  /** Resolves when a reading that began after this call is complete; at once during a pause. */
  async refresh(): Promise<void> {
    await this.#reading;
    await this.#read();
  }

  /** Runs `work` while no nvidia-smi of this watch does, and reads the GPUs afterwards. Calls must not overlap. */
  async pauseDuring(work: () => Promise<void>): Promise<void> {
    this.#isPaused = true;
    try {
      await this.#reading;
      this.#sampler.stop();
      await Promise.race([this.#sampler.gone(), sleep(this.#timing.readTimeoutMs, null, { ref: false })]);
      await work();
    } finally {
      this.#isPaused = false;
      await this.refresh();
    }
  }

  /** The latest sample of a GPU and its age; null before the first sample. */
  latest(uuid: string): ReturnType<GpuSampler["latest"]> {
    return this.#sampler.latest(uuid);
  }

  #xids(): readonly Xid[] {
    return this.#known.gpus.length === 0 ? [] : (this.#options.xids?.() ?? []);
  }

  #readLog(): void {
    const xids = new Set(this.#xids());
    for (const { code, pciBusId } of xids.difference(this.#xidsSeen))
      this.#suspect(`Xid ${code} of ${pciBusId}`);
    this.#xidsSeen = xids;
  }

  #suspect(what: string): void {
    this.#options.log(`GPUs: ${what}`);
    this.#isStale = true;
    if (this.#reading === null) this.#readIn(this.#readAtMs + this.#timing.readGapMs - performance.now());
  }

  #readIn(delayMs: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#read(), Math.max(0, delayMs));
  }

  #read(): Promise<void> {
    if (this.#isPaused) return Promise.resolve();
    this.#reading ??= this.#readAll().finally(() => (this.#reading = null));
    return this.#reading;
  }

  async #readAll(): Promise<void> {
    this.#isStale = false;
    const { readTimeoutMs: timeoutMs } = this.#timing;
    const { env, xids } = this.#options;
    const told = await readGpuInventory({ timeoutMs, env, xids });
    this.#readAtMs = performance.now();
    if (this.#stopped) return;
    const before = this.#known;
    this.#known = withMissing(before.gpus, told);
    for (const problem of told.problems)
      if (!before.problems.includes(problem)) this.#options.log(`GPUs: ${problem}`, "warn");
    if (offer(before) !== offer(this.#known)) this.#options.onChange(this.#known);
    this.#goOn();
  }

  #goOn(): void {
    const { readGapMs, readIntervalMs, retryMs } = this.#timing;
    const { gpus, lost } = this.#known;
    const answering = gpus.filter(({ isLost }) => isLost !== true).map(({ pciBusId }) => pciBusId);
    if (gpus.length > 0) this.#sampler.start(lost === undefined ? [] : answering);
    const regularMs = gpus.length > 0 && gpus.every(({ healthy }) => healthy) ? readIntervalMs : retryMs;
    this.#readIn(this.#isStale ? readGapMs : regularMs);
  }
}

function offer({ state, driver, gpus }: GpuInventory): string {
  return JSON.stringify([state, driver, gpus]);
}
