import { isDeepStrictEqual } from "node:util";
import { WHOLE_GPU, type GpuPart } from "../../../model/job/gpu-part.ts";
import { isOn, type Gpu, type Withheld } from "../../../model/node/inventory.ts";
import type { NodeFacts } from "../../../model/node/node.ts";
import type { GpuUser, GpuUsers } from "./gpu-users.ts";

/** How long the driver may take to release a GPU after a process on it has died. */
const CLEAR_MS_MAX = 5_000;
const CLEAR_LOOK_MS = 250;
/** Within this time an earlier attempt on the same GPU ends, by its own order or at its deadline. */
const EARLIER_HOLDER_MS_MAX = 10_000;
/** An attempt that is being stopped is only late, which is no reason to refuse the next. After this time it is stuck. */
const ENDING_HOLDER_MS_MAX = 120_000;
const EARLIER_HOLDER_LOOK_MS = 20;
/** Interval at which the samples are checked for use of a GPU by others. */
const IDLE_LOOK_MS = 15_000;
/** Interval at which GPUs are looked at in any case: others may hold one without using its memory. */
const FULL_LOOK_MS = 300_000;
/** Interval at which withheld GPUs are looked at again. */
const WITHHELD_LOOK_MS = 2_000;
/** The start time of a process is known to two ticks of the kernel's clock. */
const START_ERROR_MS = 20;
const USERS_NAMED_MAX = 3;

/** An attempt that has not ended on this node. */
export interface GpuHolder {
  readonly name: string;
  /** The uuids of its GPUs here, or of its MIG device. */
  readonly gpus: readonly string[];
  /** The share that it has of its one GPU; null if it has all of each GPU. */
  readonly gpuPart: GpuPart | null;
  /** It is being stopped, which ends in the release or the quarantine of its GPUs. */
  readonly isEnding?: boolean;
}

/** What a GPU says of itself; null for what it does not know. */
interface GpuReading {
  readonly gpuPercent: number | null;
  readonly memoryUsedMiB: number | null;
}

export interface GpuUse extends GpuReading {
  readonly index: number;
}

export interface GpuWatchOptions {
  readonly facts: () => NodeFacts;
  readonly users: () => Promise<GpuUsers>;
  /** The newest sample of a GPU; null if there is none. */
  readonly sample: (uuid: string) => GpuReading | null;
  /** How long samples have shown the GPU idle; 0 if there are none. */
  readonly idleMs: (uuid: string) => number;
  /** The device files of a MIG device; undefined if they are unknown. */
  readonly migFiles?: (uuid: string) => readonly string[] | undefined;
  /** Reads the health of the GPUs again. After that `facts` report it. */
  readonly refresh: () => Promise<void>;
  /** In the order in which they came to this node. */
  readonly holders: () => readonly GpuHolder[];
  /** Called when a GPU is withheld, and when it is offered again. */
  readonly onChange: () => void;
}

/**
 * Knows which GPUs of this node are not offered because somebody uses them. After an attempt ends, each of its GPUs
 * must be proven free; attempts that have a part of the same GPU may go on using it. GPUs that no attempt holds whole
 * are looked at from time to time. A withheld GPU is offered again when it is found free.
 */
export class GpuWatch {
  readonly #options: GpuWatchOptions;
  readonly #withheld = new Map<string, Withheld>();
  /** For each GPU, the processes beside which jobs may run, as text. */
  #tolerated: ReadonlyMap<string, string> = new Map();
  /** When each holder was allowed to use its GPUs. */
  readonly #admittedAtMs = new WeakMap<GpuHolder, number>();
  /** When the last attempt on each GPU ran. Only a process that started then can be its leftover. */
  readonly #lastUse = new Map<string, { readonly fromMs: number; readonly untilMs: number }>();
  /** Holders that have ended, so that none of their processes should be left. */
  readonly #gone = new WeakSet<GpuHolder>();
  /** Attempts that hold no GPU any more, though they may copy their results or last checkpoint for long. */
  readonly #released = new WeakSet<GpuHolder>();
  /** The end of the readings and resets that were asked for so far. Never rejects. */
  #turn: Promise<unknown> = Promise.resolve();
  /** A reading that has not begun yet. */
  #next: Promise<GpuUsers> | null = null;
  #lookedAtMs = 0;
  /** Memory in use on all GPUs at that time. Samples give it for nothing, while a look starts two processes. */
  #memoryThen: ReadonlyMap<string, number | null> = new Map();
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(options: GpuWatchOptions) {
    this.#options = options;
  }

  /** Looks at all GPUs that no attempt holds whole, now and from time to time. Resolves after the first look. */
  async start(): Promise<void> {
    await this.#look();
    this.#schedule();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** The node's facts, which say which GPUs are withheld. */
  facts(): NodeFacts {
    const facts = this.#options.facts();
    const gpus = this.#all().map((gpu) => {
      const beside = gpu.healthy ? this.#tolerated.get(gpu.uuid) : undefined;
      const reasons = beside === undefined ? gpu.reasons : [...gpu.reasons, `shared with ${beside}`];
      return { ...gpu, reasons, withheld: this.#withheld.get(gpu.uuid) ?? null };
    });
    return { ...facts, inventory: { ...facts.inventory, gpus } };
  }

  migFiles(uuid: string): readonly string[] | undefined {
    return this.#options.migFiles?.(uuid);
  }

  /** How long nobody has used any of the holder's GPUs, as far as is known; infinite for a holder without GPUs. */
  idleMs(holder: GpuHolder): number {
    return Math.min(...this.#gpusOf(holder).map((uuid) => this.#options.idleMs(uuid)));
  }

  /** How much the holder's GPUs are used now. Those without a sample are left out. */
  useBy(holder: GpuHolder): readonly GpuUse[] {
    return this.#gpusOf(holder).flatMap((uuid) => {
      const sample = this.#options.sample(uuid);
      const index = this.#all().find((gpu) => gpu.uuid === uuid)?.index;
      return sample === null || index === undefined ? [] : [{ index, ...sample }];
    });
  }

  /**
   * Whether the holder may begin to use its GPUs: null, or one line that says who uses them. An earlier holder must
   * have released them, whatever the leader knows of it. Nobody needs the answer once `signal` is aborted.
   */
  async refusal(holder: GpuHolder, signal: AbortSignal): Promise<string | null> {
    const beganMs = performance.now();
    for (;;) {
      const earlier = this.#earlierHolder(holder);
      if (earlier === undefined) break;
      if (signal.aborted) return "the attempt was stopped";
      const waitMs = earlier.isEnding === true ? ENDING_HOLDER_MS_MAX : EARLIER_HOLDER_MS_MAX;
      if (performance.now() - beganMs >= waitMs) {
        const reason = `attempt ${earlier.name} has not ended on this node`;
        this.quarantine(holder, reason);
        return reason;
      }
      await sleep(EARLIER_HOLDER_LOOK_MS);
    }
    const refusal = await this.#prove(holder, signal);
    // Look at all other GPUs too, so that the next placements do not find them in use one by one.
    if (refusal !== null) await this.#look();
    else this.#admittedAtMs.set(holder, performance.now());
    return refusal;
  }

  /**
   * Checks whether the GPUs of an attempt without any process left are free, and withholds those that are not. If the
   * attempt has failed, a GPU may be the cause, so their health is read first.
   */
  async release(holder: GpuHolder, hasFailed = false): Promise<void> {
    if (hasFailed && holder.gpus.length > 0) await this.#options.refresh();
    this.#gone.add(holder);
    const fromMs = this.#admittedAtMs.get(holder);
    if (fromMs !== undefined) {
      const use = { fromMs: fromMs - START_ERROR_MS, untilMs: performance.now() + START_ERROR_MS };
      for (const uuid of this.#gpusOf(holder)) this.#lastUse.set(uuid, use);
    }
    await this.#prove(holder);
    this.#released.add(holder);
  }

  /** Withholds the holder's GPUs: they cannot be free, for a reason that a look at them does not show. */
  quarantine(holder: GpuHolder, reason: string): void {
    this.#gone.add(holder);
    this.#set(this.#gpusOf(holder).map((uuid) => [uuid, { kind: "quarantined", reason }]));
  }

  /**
   * Withholds the GPUs while `reset` runs, and starts no nvidia-smi in that time, so new attempts wait. Rejects if an
   * attempt holds one of them.
   */
  async withholdDuring(uuids: readonly string[], reset: () => Promise<void>): Promise<void> {
    const done = this.#inTurn(async () => {
      for (const holder of this.#holders()) {
        const held = this.#gpusOf(holder).find((uuid) => uuids.includes(uuid));
        if (held === undefined) continue;
        const next = `gpumesh node drain ${this.#options.facts().id} --move`;
        throw new Error(`attempt ${holder.name} holds GPU ${this.#index(held)}: let it end, or run ${next}`);
      }
      this.#set(uuids.map((uuid) => [uuid, { kind: "quarantined", reason: "it is being reset" }]));
      await reset();
    });
    try {
      await done;
    } finally {
      await this.#look();
    }
  }

  /** Gives processes that have died a few seconds to leave the GPUs. */
  async #prove(holder: GpuHolder, signal?: AbortSignal): Promise<string | null> {
    const uuids = this.#gpusOf(holder);
    if (uuids.length === 0) return null;
    const giveUpMs = performance.now() + CLEAR_MS_MAX;
    for (;;) {
      const users = await this.#read();
      const found = uuids.map((uuid) => [uuid, whyWithheld(uuid, users, this.#sharers(uuid))] as const);
      const mayClear = found.some(([, withheld]) => withheld?.kind === "quarantined");
      if (!mayClear || performance.now() >= giveUpMs || signal?.aborted === true) {
        this.#set(found);
        const reasons = found.flatMap(([uuid, withheld]) =>
          withheld === null ? [] : [`GPU ${this.#index(uuid)}: ${withheld.reason}`],
        );
        return reasons.length === 0 ? null : reasons.join("; ");
      }
      await sleep(CLEAR_LOOK_MS);
    }
  }

  /**
   * Leaves out a GPU if an attempt held it whole, or gave up its part of it, during the reading: what the reading found
   * may be that attempt's own processes.
   */
  async #look(): Promise<void> {
    if (this.#all().length === 0) return;
    const before = new Map(this.#all().map(({ uuid }) => [uuid, this.#sharers(uuid)]));
    this.#lookedAtMs = performance.now();
    this.#memoryThen = this.#memory();
    const users = await this.#read();
    const verdicts = this.#all().flatMap(({ uuid }) => {
      const [then, now] = [before.get(uuid), this.#sharers(uuid)];
      return now !== null && then?.isSubsetOf(now) === true
        ? [[uuid, whyWithheld(uuid, users, now)] as const]
        : [];
    });
    this.#set(verdicts);
  }

  /** Looks again later; sooner while a GPU is withheld. */
  #schedule(): void {
    clearTimeout(this.#timer);
    if (this.#stopped) return;
    const lookIfDue = async (): Promise<void> => {
      if (this.#withheld.size > 0 || !this.#isAsBefore()) await this.#look();
    };
    const afterMs = this.#withheld.size > 0 ? WITHHELD_LOOK_MS : IDLE_LOOK_MS;
    this.#timer = setTimeout(() => void lookIfDue().finally(() => this.#schedule()), afterMs).unref();
  }

  /** Whether the samples say that a look would find the same as the last one. */
  #isAsBefore(): boolean {
    const held = this.#held();
    const free = [...this.#memory()].filter(([uuid]) => !held.has(uuid));
    return (
      performance.now() - this.#lookedAtMs < FULL_LOOK_MS &&
      free.every(([uuid, usedMiB]) => usedMiB !== null && usedMiB === this.#memoryThen.get(uuid))
    );
  }

  #memory(): ReadonlyMap<string, number | null> {
    return new Map(this.#all().map(({ uuid }) => [uuid, this.#options.sample(uuid)?.memoryUsedMiB ?? null]));
  }

  #set(verdicts: readonly (readonly [uuid: string, withheld: Withheld | null])[]): void {
    let changed = false;
    for (const [uuid, withheld] of verdicts) {
      const known = this.#withheld.get(uuid);
      if (known?.kind === withheld?.kind && known?.reason === withheld?.reason) continue;
      changed = true;
      if (withheld === null) this.#withheld.delete(uuid);
      else this.#withheld.set(uuid, withheld);
    }
    if (!changed) return;
    this.#schedule();
    this.#options.onChange();
  }

  /** A reading that begins after this call. All callers that wait for the next reading share it. */
  #read(): Promise<GpuUsers> {
    this.#next ??= this.#inTurn(async () => {
      this.#next = null;
      const found = await this.#options
        .users()
        .catch((error: unknown) => ({ kind: "unknown", reason: String(error) }) as const);
      if (found.kind === "unknown") return found;
      this.#noteTolerated(found.users);
      return { ...found, users: found.users.filter((user) => !this.#isBystander(user)) };
    });
    return this.#next;
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#turn.then(work);
    this.#turn = result.catch(() => undefined);
    return result;
  }

  #isBystander(user: GpuUser): boolean {
    if (user.kind !== "stray") return false;
    const use = this.#lastUse.get(user.gpuUuid);
    return use === undefined || user.startedAtMs < use.fromMs || user.startedAtMs > use.untilMs;
  }

  #noteTolerated(users: readonly GpuUser[]): void {
    const byGpu = Map.groupBy(
      users.filter(({ kind }) => kind === "tolerated"),
      ({ gpuUuid }) => gpuUuid,
    );
    const tolerated = new Map([...byGpu].map(([uuid, beside]) => [uuid, names(beside)]));
    if (isDeepStrictEqual(tolerated, this.#tolerated)) return;
    this.#tolerated = tolerated;
    this.#options.onChange();
  }

  #all(): readonly Gpu[] {
    return this.#options.facts().inventory.gpus;
  }

  #holders(): readonly GpuHolder[] {
    return this.#options.holders().filter((holder) => !this.#released.has(holder));
  }

  #held(): ReadonlySet<string> {
    return new Set(this.#holders().flatMap((holder) => this.#gpusOf(holder)));
  }

  /** The attempts that have a part of the GPU, so that their processes may be there; null if one attempt has it whole. */
  #sharers(gpu: string): ReadonlySet<string> | null {
    const holders = this.#holders().filter((holder) => this.#gpusOf(holder).includes(gpu));
    if (holders.some(({ gpuPart }) => gpuPart === null)) return null;
    return new Set(holders.filter((holder) => !this.#gone.has(holder)).map(({ name }) => name));
  }

  /** The GPUs of the holder; for a MIG device, the GPU that it is part of. */
  #gpusOf({ gpus }: GpuHolder): readonly string[] {
    return gpus.map((device) => this.#all().find((gpu) => isOn(gpu, device))?.uuid ?? device);
  }

  /** The first of the earlier holders, if they leave too little of a GPU for this one. */
  #earlierHolder(holder: GpuHolder): GpuHolder | undefined {
    const holders = this.#holders();
    const own = holders.findIndex(({ name }) => name === holder.name);
    const earlier = holders
      .slice(0, own)
      .filter(({ gpus }) => gpus.some((uuid) => holder.gpus.includes(uuid)));
    const held = [...earlier, holder].reduce((sum, one) => sum + thousandthsOf(one), 0);
    return held > WHOLE_GPU ? earlier[0] : undefined;
  }

  #index(uuid: string): string {
    return String(this.#all().find((gpu) => gpu.uuid === uuid)?.index ?? uuid);
  }
}

/** How much the holder has of each of its GPUs, or of its MIG device. */
function thousandthsOf({ gpuPart }: GpuHolder): number {
  return gpuPart?.kind === "fraction" ? gpuPart.thousandths : WHOLE_GPU;
}

/**
 * A GPU is foreign if only processes of others use it. For any other reason it goes into quarantine.
 *
 * @param sharers attempts that have a part of the GPU; null if one attempt has it whole
 */
function whyWithheld(uuid: string, users: GpuUsers, sharers: ReadonlySet<string> | null): Withheld | null {
  if (users.kind === "unknown") {
    return { kind: "quarantined", reason: `cannot tell which processes use it: ${users.reason}` };
  }
  const here = users.users.filter((user) => user.gpuUuid === uuid && !isAllowed(user, sharers ?? new Set()));
  if (here.length === 0) return null;
  const unseen = here.filter(({ kind }) => kind === "unseen" || kind === "unlisted");
  if (unseen.length > 0) {
    const why =
      "which either runs in a container that the daemon cannot see, or has died and left the GPU in use";
    return { kind: "quarantined", reason: `used by ${names(unseen)}, ${why}` };
  }
  const parts = here.filter(({ kind }) => kind === "part");
  if (parts.length > 0)
    return { kind: "quarantined", reason: `used by ${names(parts)}, which was not allocated this GPU` };
  return { kind: "foreign", reason: `used by ${names(here)}` };
}

function isAllowed(user: GpuUser, sharers: ReadonlySet<string>): boolean {
  if (user.kind === "part") return sharers.has(user.attempt);
  // Memory without a listed process may be that of the sharers.
  return user.kind === "tolerated" || (user.kind === "unlisted" && sharers.size > 0);
}

function names(users: readonly GpuUser[]): string {
  const named = users.slice(0, USERS_NAMED_MAX).map(({ who }) => who);
  const more = users.length - named.length;
  return more > 0 ? `${named.join(", ")} and ${more} more` : named.join(", ");
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
}
