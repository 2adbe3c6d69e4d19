import { h, type ComponentChild } from "preact";
import { param, withParams } from "./route.ts";

/** One of a few values, which stands in the page's URL. The first is the default. */
export class Choice<Value extends string> {
  readonly #key: string;
  readonly #values: readonly [Value, ...Value[]];
  readonly #changed: () => void;

  constructor(key: string, values: readonly [Value, ...Value[]], changed: () => void) {
    this.#key = key;
    this.#values = values;
    this.#changed = changed;
  }

  get value(): Value {
    const chosen = param(this.#key);
    return this.#values.find((value) => value === chosen) ?? this.#values[0];
  }

  view(label: string): ComponentChild {
    const buttons = this.#values.map((value) =>
      h("button", { "aria-pressed": value === this.value, onClick: () => this.#choose(value) }, value),
    );
    return h("div", { class: "choice", role: "group", "aria-label": label }, buttons);
  }

  #choose(value: Value): void {
    history.replaceState(null, "", withParams({ [this.#key]: value }));
    this.#changed();
  }
}

const PERIODS_MS = { "1h": 3_600_000, "6h": 21_600_000, "24h": 86_400_000, "7d": 604_800_000 };

/** How far back a page's history goes. */
export class Period extends Choice<keyof typeof PERIODS_MS> {
  constructor(changed: () => void) {
    super("since", ["1h", "6h", "24h", "7d"], changed);
  }

  get sinceMs(): number {
    return Date.now() - PERIODS_MS[this.value];
  }
}

/** A heading with its choices beside it. */
export function titleBar(heading: ComponentChild, ...choices: readonly ComponentChild[]): ComponentChild {
  return h("div", { class: "title-bar" }, heading, ...choices);
}
