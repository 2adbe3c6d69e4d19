import { h, type ComponentChild } from "preact";
import { param, setParams, withParams } from "./route.ts";

interface Titled {
  readonly title: string;
}

/** The tab that the URL names, or else the first. */
export function chosenTab<Tab extends Titled>(tabs: readonly Tab[]): Tab | undefined {
  return tabs.find((tab) => tabName(tab) === param("tab")) ?? tabs[0];
}

export function tabBar(tabs: readonly Titled[]): ComponentChild {
  const links = tabs.map((tab) =>
    h(
      "a",
      { href: withParams({ tab: tabName(tab) }), "aria-current": tab === chosenTab(tabs) && "page" },
      tab.title,
    ),
  );
  return h("nav", { class: "tabs", "aria-label": "Tabs" }, links);
}

function tabName({ title }: Titled): string {
  return title.toLowerCase().replaceAll(" ", "-");
}

/** A search box whose text is this parameter of the URL. */
export function filterBox(name: string, label: string): ComponentChild {
  const onInput = (event: Event): void => setParams({ [name]: (event.target as HTMLInputElement).value });
  return h("input", { type: "search", "aria-label": label, placeholder: label, value: param(name), onInput });
}

/** Stands where there is nothing to show, and says when there will be. */
export function empty(title: string, hint: string): ComponentChild {
  return h("p", { class: "empty" }, h("b", null, title), hint);
}

/** Stands for content until its first reply has come. */
export function loading(): ComponentChild {
  return h("p", { class: "loading" }, "Loading …");
}
