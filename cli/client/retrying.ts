import type { BrokenCall } from "./broken-call.ts";
import type { CallFault } from "./connect-fault.ts";
import { MeshUnreachable } from "./mesh-unreachable.ts";
import { retryDelayMs, pause } from "./pause.ts";

/** What `Retrying` needs from the connection. */
export interface Rotation {
  readonly meshId: string;
  readonly addresses: readonly string[];
  readonly retryForMs: number;
  /** The same while no daemon has answered at all. */
  readonly unansweredForMs: number;
  moveOnFrom(address: string): void;
  /** Called when the call has failed for so long that the user should know. */
  reportTrouble(remainingMs: number): void;
}

/** A change of leader takes less time. */
const TROUBLE_AFTER_MS = 3_000;

/** A series of failures without a success in between. It knows what was tried, and when to give up. */
export class Retrying {
  readonly #rotation: Rotation;
  readonly #signal: AbortSignal;
  readonly #faults = new Map<string, CallFault>();
  /** When the series began; null after a success, until the next failure. */
  #since: number | null = performance.now();
  #failures = 0;

  constructor(rotation: Rotation, signal: AbortSignal) {
    this.#rotation = rotation;
    this.#signal = signal;
  }

  get remainingMs(): number {
    return this.#rotation.retryForMs - this.#elapsedMs;
  }

  /** The call got through, so the next failure begins a new series. */
  succeeded(): void {
    this.#since = null;
    this.#failures = 0;
    this.#faults.clear();
  }

  /**
   * Resolves when it is time to try again, on the next daemon. Rejects with `MeshUnreachable` when the time is over, or
   * when every address has a fault that does not go away by waiting.
   */
  async after(address: string, broken: BrokenCall): Promise<void> {
    const { addresses } = this.#rotation;
    this.#since ??= performance.now();
    this.#failures++;
    this.#faults.set(address, broken.fault);
    const hopeless = addresses.every((known) => this.#faults.get(known)?.permanent === true);
    const nobodyThere = addresses.every((known) => this.#faults.get(known)?.answered === false);
    const isOver = nobodyThere && this.#elapsedMs >= this.#rotation.unansweredForMs;
    if (hopeless || isOver || this.remainingMs <= 0) throw this.#unreachable();
    if (this.#elapsedMs >= TROUBLE_AFTER_MS) this.#rotation.reportTrouble(this.remainingMs);
    this.#rotation.moveOnFrom(address);
    // The first failure may mean that the leader has died. The next daemon holds the call until there is a new leader,
    // so ask it at once.
    if (this.#failures === 1 && addresses.length > 1) return;
    const rounds = Math.floor((this.#failures - 1) / addresses.length);
    await pause(Math.min(retryDelayMs(rounds), Math.max(0, this.remainingMs)), this.#signal);
  }

  #unreachable(): MeshUnreachable {
    const { meshId, addresses } = this.#rotation;
    const tried = addresses.map((address) => {
      const fault = this.#faults.get(address);
      return { address, error: fault?.error ?? "not tried", answered: fault?.answered ?? false };
    });
    return new MeshUnreachable(meshId, tried, this.#elapsedMs);
  }

  get #elapsedMs(): number {
    return this.#since === null ? 0 : performance.now() - this.#since;
  }
}
