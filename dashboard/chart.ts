import { Component, createRef, h, type ComponentChild } from "preact";
import uPlot from "uplot";

export interface Series {
  readonly name: string;
  /** By rising x. */
  readonly points: readonly (readonly [x: number, y: number])[];
  /** Drawn in grey, and left out of the legend. */
  readonly isFaded?: boolean;
}

interface Props {
  readonly title: string;
  readonly lines: readonly Series[];
  readonly xText: (x: number) => string;
  readonly yText: (y: number) => string;
  /** The y axis includes 0 and this. */
  readonly yMost?: number;
  /** x is Unix ms. */
  readonly isTime?: boolean;
  /** Stacks the series, which must have the same x. Steps are for counts; bars are evenly spaced. */
  readonly shape?: "steps" | "bars";
}

const HUES = [255, 65, 165, 320, 210, 115, 5, 290];
const FONT = "12px system-ui, sans-serif";
const CHARACTER_WIDTH = 7.5;
const WHOLE_STEPS = Array.from({ length: 13 }, (_, power) =>
  [1, 2, 5].map((step) => step * 10 ** power),
).flat();

/** Series with their values at the cursor, or else at the end. Dragging zooms in, and a double click out. */
export function Chart(props: Props): ComponentChild {
  // A plot's series are fixed, so others make a new plot.
  const key = JSON.stringify(props.lines.map(({ name, isFaded }) => [name, isFaded]));
  return props.lines.some(({ points }) => points.length > 1) && h(Plot, { ...props, key });
}

class Plot extends Component<Props, { cursorX: number | null }> {
  override state: { cursorX: number | null } = { cursorX: null };
  readonly #host = createRef<HTMLDivElement>();
  readonly #theme = matchMedia("(prefers-color-scheme: dark)");
  readonly #resizes = new ResizeObserver(() => this.#fit());
  readonly #fit = (): void =>
    this.#plot?.setSize({
      width: this.#host.current?.clientWidth ?? 0,
      height: this.#host.current?.clientHeight ?? 0,
    });
  #plot: uPlot | null = null;
  #isZoomed = false;

  override componentDidMount(): void {
    const host = this.#host.current;
    if (host === null) return;
    this.#plot = new uPlot(this.#options(host), dataOf(this.props), host);
    this.#plot.over.addEventListener("dblclick", () => (this.#isZoomed = false));
    this.#resizes.observe(host);
    this.#theme.addEventListener("change", this.#fit);
  }

  override componentDidUpdate({ lines }: Props): void {
    if (lines === this.props.lines) return;
    this.#plot?.setData(dataOf(this.props), !this.#isZoomed);
    if (this.#isZoomed) this.#plot?.redraw();
  }

  override componentWillUnmount(): void {
    this.#theme.removeEventListener("change", this.#fit);
    this.#resizes.disconnect();
    this.#plot?.destroy();
  }

  render({ title, lines, xText, yText }: Props): ComponentChild {
    const x = this.state.cursorX ?? Math.max(...lines.map(({ points }) => points.at(-1)?.[0] ?? -Infinity));
    const legend = lines.map((line, index) => {
      const value = valueAt(line.points, x);
      const style = { "--colour": colourOf(line, index) };
      return (
        line.isFaded !== true &&
        h("li", { style }, line.name, " ", h("b", null, value !== null && yText(value)))
      );
    });
    return h(
      "figure",
      { class: "chart" },
      h("figcaption", null, title, " ", h("small", null, xText(x))),
      h("div", { ref: this.#host, role: "img", "aria-label": title }),
      h("ul", { class: "legend" }, legend),
    );
  }

  #options(host: HTMLElement): uPlot.Options {
    const { lines, shape, isTime = false } = this.props;
    const isBars = shape === "bars";
    const series = lines.map((line, index) => seriesOf(shape, paint(host, colourOf(line, index))));
    return {
      width: host.clientWidth,
      height: host.clientHeight,
      ms: 1,
      legend: { show: false },
      cursor: { y: false, drag: { x: !isBars }, points: { size: shape ? 0 : 7 } },
      series: [{}, ...(shape ? series.toReversed() : series)],
      axes: this.#axes(host),
      scales: {
        x: { time: isTime, ...(isBars && { range: aroundBars }) },
        y: {
          range: (_, least, most) => [Math.min(0, least), Math.max(this.props.yMost ?? 0, most * 1.05) || 1],
        },
      },
      hooks: {
        setCursor: [({ data, cursor }) => this.setState({ cursorX: data[0][cursor.idx ?? -1] ?? null })],
        setSelect: [({ select }) => (this.#isZoomed ||= select.width > 0)],
      },
    };
  }

  #axes(host: HTMLElement): uPlot.Axis[] {
    const { shape, isTime } = this.props;
    const common = { font: FONT, stroke: paint(host, "var(--quiet)"), ticks: { show: false } };
    const space: uPlot.Axis.Space = (_, _axis, _least, most) =>
      CHARACTER_WIDTH * Math.max(6, this.props.xText(Math.round(most)).length);
    const values: uPlot.Axis.Values = (_, ticks) => ticks.map((x) => this.props.xText(x));
    return [
      {
        ...common,
        grid: { show: false },
        size: 26,
        ...(isTime === true ? { space: 80, values: timeLabels } : { space, incrs: WHOLE_STEPS, values }),
        ...(shape === "bars" && { splits: underBars }),
      },
      {
        ...common,
        grid: { stroke: paint(host, "var(--line)"), width: 1 },
        values: (_, ticks) => ticks.map((y) => this.props.yText(y)),
        size: (_, texts: readonly string[] | null) =>
          10 + CHARACTER_WIDTH * Math.max(2, ...(texts ?? []).map(({ length }) => length)),
        ...(shape === "steps" && { incrs: WHOLE_STEPS }),
      },
    ];
  }
}

/** The newest value up to this x. */
function valueAt(points: Series["points"], x: number): number | null {
  return points.findLast(([each]) => each <= x)?.[1] ?? null;
}

/** uPlot does not stack: each series includes those below it, and is drawn before them. */
function dataOf({ lines, shape }: Props): uPlot.AlignedData {
  const xs = [...new Set(lines.flatMap(({ points }) => points.map(([x]) => x)))].toSorted((a, b) => a - b);
  const maps = lines.map(({ points }) => new Map(points.filter(([, y]) => Number.isFinite(y))));
  if (shape === undefined) return [xs, ...maps.map((ys) => xs.map((x) => ys.get(x)))];
  const top = (index: number, x: number): number =>
    maps.slice(0, index + 1).reduce((sum, ys) => sum + (ys.get(x) ?? 0), 0);
  return [xs, ...maps.map((_, index) => xs.map((x) => top(index, x))).toReversed()];
}

function seriesOf(shape: Props["shape"], colour: () => string): uPlot.Series {
  const paths =
    shape === "bars" ? uPlot.paths.bars?.({ size: [0.7, 64] }) : shape && uPlot.paths.stepped?.({ align: 1 });
  const look = shape ? { width: 0, fill: colour } : { width: 2, stroke: colour };
  return { ...look, ...(paths && { paths }), points: { show: false } };
}

/** In the reader's locale, with the date at midnight. */
function timeLabels(_: uPlot, ticks: readonly number[]): string[] {
  const timeStyle = ticks.every((ms) => ms % 60_000 === 0) ? "short" : "medium";
  return ticks.map((ms) =>
    new Date(ms).toLocaleString(
      undefined,
      new Date(ms).setHours(0, 0, 0, 0) === ms ? { day: "numeric", month: "short" } : { timeStyle },
    ),
  );
}

function aroundBars({ data: [xs] }: uPlot): uPlot.Range.MinMax {
  const [first = 0, second = 1] = xs;
  return [first - (second - first) / 2, first + (second - first) * (xs.length - 0.5)];
}

/** As many bars as there is space for get a label, counted from the last. */
function underBars({ data: [xs], width }: uPlot): number[] {
  const every = Math.ceil((xs.length * 70) / width);
  return [...xs].filter((_, index) => (xs.length - 1 - index) % every === 0);
}

/** Colours that stay apart for a few lines. */
function colourOf({ isFaded }: Series, index: number): string {
  const hue = HUES[index] ?? (index * 137) % 360;
  return isFaded === true
    ? "oklch(0.6 0 0 / 35%)"
    : `light-dark(oklch(0.65 0.15 ${hue}), oklch(0.74 0.12 ${hue}))`;
}

/** A canvas knows neither variables nor themes, so an element resolves the colour for each drawing. */
function paint(element: HTMLElement, colour: string): () => string {
  return () => {
    element.style.color = colour;
    return getComputedStyle(element).color;
  };
}
