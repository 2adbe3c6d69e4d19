export interface PeriodicOptions {
  /** Receives the error of a run. The loop goes on. */
  readonly onError: (error: unknown) => void;
  /** Stops the loop. */
  readonly signal?: AbortSignal;
}

/**
 * Runs the task at each interval, and skips the ticks at which it still runs. The loop does not keep the process alive.
 * Returns the stop function, which lets a run in progress finish.
 */
export function every(
  intervalMs: number,
  task: () => Promise<void> | void,
  { onError, signal }: PeriodicOptions,
): () => void {
  let isRunning = false;
  const tick = async (): Promise<void> => {
    if (isRunning) return;
    isRunning = true;
    try {
      await task();
    } catch (error) {
      onError(error);
    } finally {
      isRunning = false;
    }
  };
  const timer = setInterval(() => void tick(), intervalMs).unref();
  const stop = (): void => {
    clearInterval(timer);
    signal?.removeEventListener("abort", stop);
  };
  if (signal?.aborted === true) stop();
  else signal?.addEventListener("abort", stop);
  return stop;
}
