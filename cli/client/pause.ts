import { backoffMs } from "../../runtime/backoff.ts";

/** Resolves after `ms`; rejects with the signal's reason as soon as it is aborted. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const aborted = (): void => {
      clearTimeout(timer);
      reject(abortReason(signal));
    };
    const timer = setTimeout(() => {
      signal.removeEventListener("abort", aborted);
      resolve();
    }, ms);
    if (signal.aborted) aborted();
    else signal.addEventListener("abort", aborted, { once: true });
  });
}

export function abortReason(signal: AbortSignal): Error {
  const reason: unknown = signal.reason;
  return reason instanceof Error ? reason : new Error("stopped");
}

const RETRY_BACKOFF = { firstMs: 50, maxMs: 1_000 };

/**
 * 50 ms, doubled with each failure up to 1 s, less a random part of up to half. So clients do not all retry at once.
 */
export function retryDelayMs(failures: number): number {
  const full = backoffMs(RETRY_BACKOFF, failures + 1);
  return full * (1 - Math.random() / 2);
}
