/** Values by a number, the one with the least first. */
export class Heap<T> {
  readonly #entries: { readonly key: number; readonly value: T }[] = [];

  get first(): { readonly key: number; readonly value: T } | undefined {
    return this.#entries[0];
  }

  add(key: number, value: T): void {
    const entries = this.#entries;
    let at = entries.length;
    for (
      let parent = entries[(at - 1) >> 1];
      parent !== undefined && parent.key > key;
      parent = entries[(at - 1) >> 1]
    ) {
      entries[at] = parent;
      at = (at - 1) >> 1;
    }
    entries[at] = { key, value };
  }

  removeFirst(): void {
    const entries = this.#entries;
    const last = entries.pop();
    if (last === undefined || entries.length === 0) return;
    let at = 0;
    for (;;) {
      const left = 2 * at + 1;
      const least = (entries[left + 1]?.key ?? Infinity) < (entries[left]?.key ?? Infinity) ? left + 1 : left;
      const child = entries[least];
      if (child === undefined || child.key >= last.key) break;
      entries[at] = child;
      at = least;
    }
    entries[at] = last;
  }
}
