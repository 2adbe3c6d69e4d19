import { Component, h, type ComponentChild } from "preact";
import type { Mark } from "./attempt-curves.ts";
import type { Axes } from "./chart-axes.ts";
import { toCurve, valueAt, type Curve, type Range } from "./curve.ts";
import { Plot, type Line } from "./plot.ts";

export interface Series {
  readonly name: string;
  /** By rising x. */
  readonly points: Curve | readonly (readonly [x: number, y: number])[];
  /** Drawn over the points, which become pale. */
  readonly smoothed?: Curve;
  /** Work that a later attempt has repeated. */
  readonly repeated?: readonly Curve[];
  readonly marks?: readonly Mark[];
  /** Follows its last value in the legend. */
  readonly warning?: string;
  /** Drawn in grey, and left out of the legend. */
  readonly isFaded?: boolean;
}

interface Props extends Axes {
  readonly title: string;
  readonly lines: readonly Series[];
  /** The y axis includes this. */
  readonly yMost?: number;
}

interface State {
  readonly cursorX: number | null;
  readonly zoom: Range | null;
  readonly hidden: ReadonlySet<string>;
}

const HUES = [255, 65, 165, 320, 210, 115, 5, 290];
const MARKS_NAMED_MAX = 4;

/** Series with their values at the cursor, or else at the end. A click in the legend hides a line. */
export class Chart extends Component<Props, State> {
  override state: State = { cursorX: null, zoom: null, hidden: new Set() };
  /** Kept while only the cursor moves, so that the plot is not drawn again. */
  #lines: { of: Props["lines"]; hidden: State["hidden"]; lines: readonly (Series & Line)[] } | undefined;

  render(props: Props, { cursorX, zoom, hidden }: State): ComponentChild {
    const { title, xText, shape } = props;
    if (this.#lines?.of !== props.lines || this.#lines.hidden !== hidden)
      this.#lines = {
        of: props.lines,
        hidden,
        lines: props.lines.map((one, nth) => toLine(one, nth, hidden)),
      };
    const { lines } = this.#lines;
    if (lines.every(({ curve, repeated = [] }) => curve.xs.length < 2 && repeated.length === 0)) return null;
    const x = cursorX ?? Math.max(...lines.map(({ curve: { xs } }) => xs[xs.length - 1] ?? -Infinity));
    const onZoom = (range: Range | null): void => this.setState({ zoom: range });
    const onCursor = (at: number | null): void => this.setState({ cursorX: at });
    const hint = zoom
      ? h("button", { onClick: () => onZoom(null) }, "Reset zoom")
      : ["Drag", "Pinch"].map((verb) => h("small", { class: verb.toLowerCase() }, `${verb} to zoom`));
    return h(
      "figure",
      { class: "chart" },
      h(
        "figcaption",
        null,
        h("span", null, title, " ", h("small", null, xText(x))),
        shape !== "bars" && h("span", null, hint),
      ),
      h(Plot, { ...props, lines, zoom, onZoom, onCursor }),
      h(
        "ul",
        { class: "legend" },
        lines.map((line) => line.isFaded !== true && this.#entry(line, x)),
      ),
      this.#key(lines.filter(({ isHidden }) => !isHidden)),
    );
  }

  #entry({ name, curve, smoothed, warning, colour, isHidden }: Series & Line, x: number): ComponentChild {
    const { yText, shape, lines } = this.props;
    const [value, mean] = [valueAt(curve, x), smoothed && valueAt(smoothed, x)];
    const isBroken = value !== undefined && !Number.isFinite(value);
    const content = [
      `${name} `,
      h(
        "b",
        { class: isBroken && "broken" },
        value !== undefined && (isBroken ? String(value) : yText(value)),
      ),
      isBroken
        ? this.state.cursorX === null && warning && ` ${warning}`
        : mean !== undefined && ` smoothed ${yText(mean)}`,
    ];
    const onClick = (): void =>
      this.setState(({ hidden }) => ({ hidden: hidden.symmetricDifference(new Set([name])) }));
    const canHide = shape === undefined && (lines.length > 1 || isHidden);
    return h(
      "li",
      { style: { "--colour": colour } },
      canHide ? h("button", { "aria-pressed": !isHidden, onClick }, content) : content,
    );
  }

  /** Explains the marks, and for a single line says where the newest are. */
  #key(lines: readonly (Series & Line)[]): ComponentChild {
    const marks = lines.flatMap((line) => line.marks ?? []);
    const describe = (kind: Mark["kind"], symbol: string): string => {
      const own = marks.filter((mark) => mark.kind === kind);
      const places = own.map(
        ({ x, label }) => this.props.xText(x) + (kind === "restart" ? ` (${label})` : ""),
      );
      const named = [...new Set(places)].slice(-MARKS_NAMED_MAX).join(", ");
      const where = ` at ${own.length > MARKS_NAMED_MAX ? "…, " : ""}${named}`;
      return own.length === 0 ? "" : `${symbol} ${kind}${lines.length === 1 ? where : ""}`;
    };
    const hasUnplotted = this.props.scale === "log" && lines.some(({ curve }) => hasNonPositive(curve));
    const texts = [
      describe("restart", "┆"),
      describe("checkpoint", "▲"),
      lines.some(({ repeated = [] }) => repeated.length > 0) ? "┈ repeated after a restart" : "",
      hasUnplotted ? "a log scale leaves out values of 0 or less" : "",
    ].filter(Boolean);
    return (
      texts.length > 0 &&
      h(
        "p",
        { class: "marks" },
        texts.map((text) => h("span", null, text)),
      )
    );
  }
}

const nonPositive = new WeakMap<Curve, boolean>();

function hasNonPositive(curve: Curve): boolean {
  const has = nonPositive.get(curve) ?? Array.prototype.some.call(curve.ys, (y: number) => y <= 0);
  nonPositive.set(curve, has);
  return has;
}

/** The colours stay apart for a few lines. */
function toLine(series: Series, nth: number, hidden: State["hidden"]): Series & Line {
  const { name, points, isFaded } = series;
  const hue = HUES[nth] ?? (nth * 137) % 360;
  const colour =
    isFaded === true
      ? "oklch(0.6 0 0 / 35%)"
      : `light-dark(oklch(0.65 0.15 ${hue}), oklch(0.74 0.12 ${hue}))`;
  return { ...series, curve: "xs" in points ? points : toCurve(points), colour, isHidden: hidden.has(name) };
}
