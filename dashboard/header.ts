import { h, type ComponentChild } from "preact";
import { logOutButton } from "./log-in.ts";
import { param, place, setParams } from "./route.ts";

export const SEARCH_PLACE = "#/search";

/** The bar above each page. Without sections, as before a log-in, it has no search either. */
export function header(sections: readonly string[]): ComponentChild {
  return h(
    "header",
    null,
    h("a", { class: "brand", href: "#/" }, "gpumesh"),
    sections.length > 0 && [h("nav", { "aria-label": "Main" }, sections.map(sectionLink)), searchBox()],
    sections.length > 0 && logOutButton(),
  );
}

/** The key `/` leads to the search box, unless it is typed into a field. */
export function focusSearch(event: KeyboardEvent): void {
  if (event.key !== "/" || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  document.querySelector<HTMLInputElement>("header input")?.select();
}

/** `#/node/n1` belongs to the section at `#/nodes`. */
function sectionLink(title: string): ComponentChild {
  const name = title.toLowerCase();
  const shown = place().split("/")[1] || "overview";
  return h("a", { href: `#/${name}`, "aria-current": [shown, `${shown}s`].includes(name) && "page" }, title);
}

function searchBox(): ComponentChild {
  const input = h("input", {
    type: "search",
    maxLength: 200,
    "aria-label": "Search the mesh",
    "aria-keyshortcuts": "/",
    placeholder: "Search jobs, nodes, users",
    value: place() === SEARCH_PLACE ? param("q") : "",
    onInput: showResults,
  });
  return h("form", { role: "search", onSubmit: focusFirstResult }, input);
}

/** A search is one entry in the browser's history, however many keys it takes. */
function showResults(event: Event): void {
  const query = { q: (event.target as HTMLInputElement).value };
  if (place() === SEARCH_PLACE) setParams(query);
  else location.hash = `${SEARCH_PLACE}?${new URLSearchParams(query).toString()}`;
}

function focusFirstResult(event: Event): void {
  event.preventDefault();
  document.querySelector<HTMLElement>("main td a")?.focus();
}
