/** Runs tasks one at a time, in the order of the calls. A task that fails does not affect the next. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(task: () => Promise<T> | T): Promise<T> {
    const result = this.#last.then(() => task());
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** Resolves when the tasks queued so far have ended. Never rejects. */
  async settled(): Promise<void> {
    await this.#last;
  }
}
