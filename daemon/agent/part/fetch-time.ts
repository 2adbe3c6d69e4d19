import type { PreparationHook } from "./hooks/hook.ts";

/** Measures for how long a preparation waits for transfers. They overlap, and time beside a restore counts as the restore's. */
export class FetchTime {
  readonly #running = { fetch: 0, restore: 0 };
  #changedAtMs = 0;
  #ms = 0;

  get ms(): number {
    return Math.round(this.#ms);
  }

  /** The same hook, measured. */
  of(kind: "fetch" | "restore", hook: PreparationHook): PreparationHook {
    return {
      ...hook,
      begin: (entry, signal) => {
        this.#count(kind, 1);
        return hook.begin(entry, signal).finally(() => this.#count(kind, -1));
      },
    };
  }

  #count(kind: "fetch" | "restore", change: 1 | -1): void {
    const nowMs = performance.now();
    if (this.#running.fetch > 0 && this.#running.restore === 0) this.#ms += nowMs - this.#changedAtMs;
    this.#changedAtMs = nowMs;
    this.#running[kind] += change;
  }
}
