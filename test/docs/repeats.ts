/** An option or a property. Two items are the same if their texts are. */
interface Item {
  /** In Markdown. */
  readonly name: string;
  readonly text: string;
}

/** A shorter repeat is quicker to read than a link is to follow. */
const WORDS_MIN = 35;

/** Lets a page describe shared options or properties once, and name them with a link wherever else they occur. */
export class Repeats {
  readonly #places: { readonly link: string; readonly texts: ReadonlySet<string> }[] = [];

  /** Returns the items that the place at `link` must describe, and sentences that name all others. */
  split<Each extends Item>(
    link: string,
    items: readonly Each[],
  ): { readonly own: readonly Each[]; readonly references: readonly string[] } {
    let own = items;
    const references = [];
    for (let source = this.#bestSource(own); source !== undefined; source = this.#bestSource(own)) {
      const { shared } = source;
      references.push(`As for ${source.link}: ${shared.map(({ name }) => name).join(", ")}.`);
      own = own.filter((item) => !shared.includes(item));
    }
    this.add(link, own);
    return { own, references };
  }

  /** Notes that the place at `link` describes these items. */
  add(link: string, items: readonly Item[]): void {
    this.#places.push({ link, texts: new Set(items.map(({ text }) => text)) });
  }

  #bestSource(
    items: readonly Item[],
  ): { readonly link: string; readonly shared: readonly Item[] } | undefined {
    return this.#places
      .map(({ link, texts }) => ({ link, shared: items.filter(({ text }) => texts.has(text)) }))
      .filter(({ shared }) => shared.length > 1 && countWords(shared) >= WORDS_MIN)
      .toSorted((a, b) => b.shared.length - a.shared.length)[0];
  }
}

function countWords(items: readonly Item[]): number {
  return items.flatMap(({ text }) => text.trim().split(/\s+/)).length;
}
