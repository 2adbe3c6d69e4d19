/** A set of listeners. One that is added or removed during a call of `notify` counts from the next call on. */
export class Listeners<Args extends readonly unknown[]> {
  #all: readonly ((...args: Args) => void)[] = [];

  /** Returns the function that removes the listener. */
  add(listener: (...args: Args) => void): () => void {
    // Wrapped so that a function that is added twice counts as two listeners.
    const own = (...args: Args): void => listener(...args);
    this.#all = [...this.#all, own];
    return () => {
      this.#all = this.#all.filter((other) => other !== own);
    };
  }

  notify(...args: Args): void {
    for (const listener of this.#all) listener(...args);
  }
}
