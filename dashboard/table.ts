import { h, type ComponentChild } from "preact";

export interface Column<Item> {
  readonly title: string;
  readonly of: (item: Item) => ComponentChild;
  /** Names and reasons may be long, so they break. Numbers are aligned. */
  readonly look?: "name" | "reason" | "numeric";
}

/** A row for each item. On a phone, where the headings are hidden, each number has its title before it. */
export function table<Item>(columns: readonly Column<Item>[], items: readonly Item[]): ComponentChild {
  const heads = columns.map(({ title, look }) => h("th", { scope: "col", class: look }, title));
  const rows = items.map((item) =>
    h(
      "tr",
      null,
      columns.map(({ title, of, look }) => h("td", { class: look, "data-title": title }, of(item))),
    ),
  );
  const head = h("thead", null, h("tr", null, heads));
  return h("div", { class: "wide" }, h("table", null, head, h("tbody", null, rows)));
}

/** The same with a heading and the number of items; nothing if there are none. */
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
