import { h, type ComponentChild } from "preact";
import { withParams } from "./route.ts";

export interface Column<Item> {
  readonly title: string;
  readonly of: (item: Item) => ComponentChild;
  /** Names and reasons may be long, so they break. Numbers are aligned. A fact is unclear without its title. */
  readonly look?: "name" | "reason" | "numeric" | "fact";
  /** Shown in place of the title. */
  readonly head?: ComponentChild;
  /** The URL's `sort` after a first click on the title. A leading `-` means descending. */
  readonly sortKey?: string;
}

interface Options<Item> {
  /** The order that the items are in; absent if users cannot change it. */
  readonly sort?: string;
  /** Keeps a row's focus and unfolded text with its item when rows move. */
  readonly keyOf?: (item: Item) => number | string;
}

/** A row for each item. On a phone, where the headings are hidden, each number and fact has its title. */
export function table<Item>(
  columns: readonly Column<Item>[],
  items: readonly Item[],
  { sort, keyOf }: Options<Item> = {},
): ComponentChild {
  const heads = columns.map((column) => heading(column, sort));
  const rows = items.map((item) =>
    h(
      "tr",
      { key: keyOf?.(item) },
      columns.map(({ title, of, look }) => h("td", { class: look, "data-title": title }, of(item))),
    ),
  );
  const head = h("thead", null, h("tr", null, heads));
  return h("div", { class: "wide" }, h("table", null, head, h("tbody", null, rows)));
}

function heading<Item>({ title, head = title, look, sortKey }: Column<Item>, sort?: string): ComponentChild {
  if (sort === undefined || sortKey === undefined) return h("th", { scope: "col", class: look }, head);
  const reversed = sortKey.startsWith("-") ? sortKey.slice(1) : `-${sortKey}`;
  const direction = sort.startsWith("-") ? "descending" : "ascending";
  return h(
    "th",
    { scope: "col", class: look, "aria-sort": [sortKey, reversed].includes(sort) ? direction : undefined },
    h("a", { href: withParams({ sort: sort === sortKey ? reversed : sortKey }) }, head),
  );
}

/** A table with a heading and the number of items; nothing if there are none. */
export function tableSection<Item>(
  title: string,
  columns: readonly Column<Item>[],
  items: readonly Item[],
): ComponentChild {
  if (items.length === 0) return null;
  return h("section", null, h("h2", null, title, " ", h("small", null, items.length)), table(columns, items));
}

/** Names with their values; those without a value are left out. */
export function facts(list: readonly (readonly [name: string, value: ComponentChild])[]): ComponentChild {
  const shown = list.filter(([, value]) => value !== "" && value !== null);
  return h(
    "dl",
    null,
    shown.map(([name, value]) => h("div", { key: name }, h("dt", null, name), h("dd", null, value))),
  );
}
