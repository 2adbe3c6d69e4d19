/** The hash without its parameters. */
export function place(): string {
  return location.hash.replace(/\?.*/, "");
}

/** A parameter of the page's URL, such as `tab` in `#/job/12?tab=files`; empty if it has none. */
export function param(name: string): string {
  return route().searchParams.get(name) ?? "";
}

/** A link to this page with other parameters. An empty value removes one. A list returns to its first page. */
export function withParams(values: Readonly<Record<string, string>>): string {
  const url = route();
  for (const [name, value] of Object.entries({ page: "", ...values })) {
    if (value === "") url.searchParams.delete(name);
    else url.searchParams.set(name, value);
  }
  return `#${url.pathname}${url.search}`;
}

/** Shows the page with these parameters, without a new entry in the browser's history. */
export function setParams(values: Readonly<Record<string, string>>): void {
  location.replace(withParams(values));
}

function route(): URL {
  return URL.parse(location.hash.slice(1), location.origin) ?? new URL(location.origin);
}
