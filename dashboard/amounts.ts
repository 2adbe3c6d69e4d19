import { h, type ComponentChild } from "preact";
import { relativeTime } from "./words.ts";

type Tile = readonly [title: string, value: ComponentChild, detail: ComponentChild];

/** The few numbers that a page is about. */
export function tiles(all: readonly (Tile | false)[]): ComponentChild {
  const shown = all
    .filter((tile) => tile !== false)
    .map(([title, value, detail]) =>
      h("div", null, h("dt", null, title), h("dd", null, value), h("dd", null, detail)),
    );
  return h("dl", { class: "tiles" }, shown);
}

/** A bar for a part of a whole. Only the text is read aloud. */
export function meter(part: number, whole: number, text = `${part} of ${whole}`): ComponentChild {
  const style = { "--share": percent(whole > 0 ? Math.min(1, part / whole) : 0) };
  return h("span", { class: "meter", style }, text);
}

export function percent(share: number): string {
  return `${Math.round(share * 100)}%`;
}

/** A moment as `5m ago` or `in 2h`, with the exact time on hover; nothing for 0. */
export function ago(ms: number): ComponentChild {
  const text = relativeTime(ms - Date.now());
  return (
    ms !== 0 &&
    h("time", { dateTime: new Date(ms).toISOString(), title: new Date(ms).toLocaleString() }, text)
  );
}
