/** The items of `left`, then `item`, then those of `right`. */
export interface Subtree<Item, Summary> {
  readonly left: Subtree<Item, Summary> | null;
  readonly item: Item;
  readonly right: Subtree<Item, Summary> | null;
  /** No subtree is heavier than its parent. Weights are scattered, which keeps the tree flat. */
  readonly weight: number;
  /** Computed on first use. */
  summary: Summary | null;
}

export interface TreeRules<Item, Summary> {
  /** Never 0 for two items of one tree. */
  readonly compare: (a: Item, b: Item) => number;
  readonly summarize: (item: Item) => Summary;
  /** Joins the summaries of two adjacent ranges. Must be associative. */
  readonly join: (earlier: Summary, later: Summary) => Summary;
}

/** A sorted set that summarizes ranges of its items in logarithmic time: an augmented treap. */
export class SummaryTree<Item, Summary> {
  readonly #rules: TreeRules<Item, Summary>;
  #root: Subtree<Item, Summary> | null = null;
  #weight = 1;

  constructor(rules: TreeRules<Item, Summary>) {
    this.#rules = rules;
  }

  get root(): Subtree<Item, Summary> | null {
    return this.#root;
  }

  add(item: Item): void {
    // Park and Miller's generator, as std::minstd_rand.
    this.#weight = (this.#weight * 48_271) % 2_147_483_647;
    const [before, after] = this.#around(this.#root, item);
    const leaf = { left: null, item, right: null, weight: this.#weight, summary: null };
    this.#root = concat(concat(before, leaf), after);
  }

  delete(item: Item): void {
    this.#root = concat(...this.#around(this.#root, item));
  }

  summary(tree: Subtree<Item, Summary>): Summary {
    const { right } = tree;
    tree.summary ??= right ? this.#rules.join(this.#upTo(tree), this.summary(right)) : this.#upTo(tree);
    return tree.summary;
  }

  #upTo({ left, item }: Subtree<Item, Summary>): Summary {
    const own = this.#rules.summarize(item);
    return left ? this.#rules.join(this.summary(left), own) : own;
  }

  /** The items before this one, and those after it. */
  #around(tree: Subtree<Item, Summary> | null, item: Item): readonly [typeof tree, typeof tree] {
    if (tree === null) return [null, null];
    const order = this.#rules.compare(item, tree.item);
    if (order === 0) return [tree.left, tree.right];
    const [before, after] = this.#around(order < 0 ? tree.left : tree.right, item);
    return order < 0 ? [before, between(after, tree, tree.right)] : [between(tree.left, tree, before), after];
  }
}

function concat<Item, Summary>(first: Subtree<Item, Summary> | null, second: typeof first): typeof first {
  if (first === null || second === null) return first ?? second;
  return first.weight > second.weight
    ? between(first.left, first, concat(first.right, second))
    : between(concat(first, second.left), second, second.right);
}

function between<Item, Summary>(
  left: Subtree<Item, Summary> | null,
  { item, weight }: Subtree<Item, Summary>,
  right: Subtree<Item, Summary> | null,
): Subtree<Item, Summary> {
  return { left, item, right, weight, summary: null };
}
