import { Component, h, type ComponentChild } from "preact";

export interface Series {
  readonly name: string;
  /** By rising x. */
  readonly points: readonly (readonly [x: number, y: number])[];
}

interface Axes {
  readonly title: string;
  readonly lines: readonly Series[];
  readonly xText: (x: number) => string;
  readonly yText: (y: number) => string;
  /** The y axis includes 0 and this. */
  readonly yMost?: number;
}

const WIDTH = 600;
const HEIGHT = 150;

/** Lines over time or steps, with their values where the pointer is, or else at the end. */
export class Chart extends Component<Axes, { at: number | null }> {
  override state = { at: null };

  render({ title, lines, xText, yText, yMost = 0 }: Axes, { at }: { at: number | null }): ComponentChild {
    const all = lines.flatMap(({ points }) => points);
    if (lines.every(({ points }) => points.length < 2)) return null;
    const [left, right] = rangeOf(all.map(([x]) => x));
    const [bottom, top] = rangeOf([0, yMost, ...all.map(([, y]) => y)]);
    const across = (x: number): number => ((x - left) / (right - left || 1)) * WIDTH;
    const up = (y: number): number => HEIGHT - ((y - bottom) / (top - bottom || 1)) * HEIGHT;
    const shownX = at === null ? right : left + at * (right - left);
    const follow = (event: PointerEvent): void => {
      const box = (event.currentTarget as Element).getBoundingClientRect();
      this.setState({ at: Math.min(1, Math.max(0, (event.clientX - box.left) / box.width)) });
    };
    const drawn = lines.map(({ name, points }, index) => {
      const path = points.map(([x, y]) => `${across(x).toFixed(1)},${up(y).toFixed(1)}`).join(" ");
      return h("polyline", { key: name, class: "line", style: hueOf(index), points: path });
    });
    const marker =
      at !== null && h("line", { class: "marker", x1: across(shownX), x2: across(shownX), y2: HEIGHT });
    const legend = lines.map(({ name, points }, index) => {
      const value = valueAt(points, shownX);
      return h(
        "li",
        { key: name, style: hueOf(index) },
        name,
        " ",
        h("b", null, value === null ? "" : yText(value)),
      );
    });
    return h(
      "figure",
      { class: "chart" },
      h("figcaption", null, title, " ", h("small", null, at === null ? "now" : xText(shownX))),
      h("span", { class: "scale" }, yText(top)),
      h(
        "svg",
        {
          viewBox: `0 0 ${WIDTH} ${HEIGHT}`,
          preserveAspectRatio: "none",
          role: "img",
          "aria-label": title,
          onPointerMove: follow,
          onPointerLeave: () => this.setState({ at: null }),
        },
        drawn,
        marker,
      ),
      h("div", { class: "scale" }, h("span", null, xText(left)), h("span", null, xText(right))),
      h("ul", { class: "legend" }, legend),
    );
  }
}

/** The newest value up to this x. */
export function valueAt(points: Series["points"], x: number): number | null {
  return points.findLast(([each]) => each <= x)?.[1] ?? null;
}

/** Colours that stay apart for a few lines. */
function hueOf(index: number): { readonly "--hue": string } {
  return { "--hue": String((250 + index * 137) % 360) };
}

function rangeOf(values: readonly number[]): readonly [least: number, most: number] {
  return [
    values.reduce((least, value) => Math.min(least, value)),
    values.reduce((most, value) => Math.max(most, value)),
  ];
}
