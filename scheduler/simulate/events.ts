import { Heap } from "../explain/start/heap.ts";

/** Future events, sorted by time. Events of the same time come in the order in which they were planned. */
export class Events<T> {
  /** Both have the same lists: one for each time, and none is empty. */
  readonly #byTime = new Map<number, T[]>();
  readonly #earliestFirst = new Heap<T[]>();

  /** @param at Unix ms */
  plan(at: number, event: T): void {
    const events = this.#byTime.get(at) ?? [];
    events.push(event);
    if (events.length > 1) return;
    this.#byTime.set(at, events);
    this.#earliestFirst.add(at, events);
  }

  /** When the first event happens (Unix ms); null if there is none. */
  get nextAt(): number | null {
    return this.#earliestFirst.first?.key ?? null;
  }

  /** Removes and returns the first event. */
  next(): { readonly at: number; readonly event: T } | null {
    const { first } = this.#earliestFirst;
    const event = first?.value.shift();
    if (first === undefined || event === undefined) return null;
    if (first.value.length === 0) {
      this.#byTime.delete(first.key);
      this.#earliestFirst.removeFirst();
    }
    return { at: first.key, event };
  }
}
