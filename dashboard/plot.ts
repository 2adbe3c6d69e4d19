import { Component, createRef, h, type ComponentChild } from "preact";
import uPlot from "uplot";
import type { Mark } from "./attempt-curves.ts";
import { axisOptions, type Axes } from "./chart-axes.ts";
import { drawMarks, findBrokenRanges, shadeRanges } from "./chart-marks.ts";
import { downsample, type Curve, type Range } from "./curve.ts";
import { listenToTouches } from "./pinch-zoom.ts";

export interface Line {
  readonly curve: Curve;
  readonly smoothed?: Curve;
  readonly repeated?: readonly Curve[];
  readonly marks?: readonly Mark[];
  readonly colour: string;
  readonly isHidden: boolean;
  readonly isFaded?: boolean;
}

interface Props extends Axes {
  readonly title: string;
  readonly lines: readonly Line[];
  readonly yMost?: number;
  readonly zoom: Range | null;
  readonly onZoom: (range: Range | null) => void;
  readonly onCursor: (x: number | null) => void;
}

/** One series of uPlot. */
interface Stroke {
  readonly curve: Curve;
  readonly colour: string;
  readonly look: "line" | "pale" | "dotted";
  /** Its NaN and infinity are shaded. */
  readonly isWatched?: boolean;
}

/** A zoom ends at this share of all x, well before the precision of numbers does. */
const ZOOM_SHARE_MIN = 1e-7;
const TURNS_MAX = 200;
const LOGARITHMIC = { distr: 3 } as const;

/** The canvas of a chart. uPlot gets only the points that the pixels in view can show. */
export class Plot extends Component<Props> {
  readonly #host = createRef<HTMLDivElement>();
  readonly #theme = matchMedia("(prefers-color-scheme: dark)");
  readonly #resizes = new ResizeObserver(() => this.#resize());
  readonly #resize = (): void => {
    const { clientWidth: width = 0, clientHeight: height = 0 } = this.#host.current ?? {};
    const isOther = width !== this.#plot?.width;
    this.#plot?.setSize({ width, height });
    if (isOther) this.#update();
  };
  readonly #colours = new Map<string, string>();
  #plot: uPlot | null = null;
  /** A plot's series and scales are fixed, so others make a new plot. */
  #layout = "";
  #whole: Range = [0, 1];
  #broken: readonly Range[] = [];

  override componentDidMount(): void {
    this.#update();
    if (this.#host.current) this.#resizes.observe(this.#host.current);
    this.#theme.addEventListener("change", this.#resize);
  }

  override componentDidUpdate({ lines, zoom }: Props): void {
    if (lines !== this.props.lines || zoom !== this.props.zoom) this.#update();
  }

  override componentWillUnmount(): void {
    this.#theme.removeEventListener("change", this.#resize);
    this.#resizes.disconnect();
    this.#plot?.destroy();
  }

  render({ title }: Props): ComponentChild {
    return h("div", { ref: this.#host, role: "img", "aria-label": title });
  }

  #update(): void {
    const host = this.#host.current;
    if (host === null) return;
    const { lines, shape, scale } = this.props;
    const strokes = lines.filter(({ isHidden }) => !isHidden).flatMap(listStrokes);
    const ends = strokes.flatMap(({ curve: { xs } }) => [xs[0] ?? [], xs[xs.length - 1] ?? []].flat());
    if (ends.length > 0) this.#whole = [Math.min(...ends), Math.max(...ends)];
    const data = shape ? stack(strokes) : this.#sample(strokes, this.#plot?.width ?? host.clientWidth);
    const layout = JSON.stringify([scale, strokes.map(({ colour, look }) => [colour, look])]);
    if (this.#plot === null || layout !== this.#layout) {
      this.#plot?.destroy();
      this.#plot = this.#create(host, strokes, data);
    } else this.#plot.setData(data);
    this.#layout = layout;
    // uPlot draws after this turn.
    for (const [nth, series] of this.#plot.series.slice(1).entries())
      if (!shape) series.width = strokes[nth]?.look === "line" && !isNoisy(data[nth + 1] ?? []) ? 2 : 1;
  }

  #create(host: HTMLElement, strokes: readonly Stroke[], data: uPlot.AlignedData): uPlot {
    const plot = new uPlot(this.#options(host, strokes), data, host);
    if (this.props.shape === "bars") return plot;
    plot.over.addEventListener("dblclick", () => this.props.onZoom(null));
    listenToTouches(plot, (range) => this.#zoom(range));
    return plot;
  }

  #sample(strokes: readonly Stroke[], width: number): uPlot.AlignedData {
    const { zoom, scale } = this.props;
    const samples = strokes.map(({ curve }) =>
      downsample(curve, zoom ?? this.#whole, Math.max(1, width / 2)),
    );
    this.#broken = samples.filter((_, nth) => scale && strokes[nth]?.isWatched).flatMap(findBrokenRanges);
    const plotted = (y: number): number | null =>
      Number.isFinite(y) && (scale !== "log" || y > 0) ? y : null;
    return samples.length === 0 ? [[]] : uPlot.join(samples.map(([xs, ys]) => [xs, ys.map(plotted)]));
  }

  #zoom([from, to]: Range): void {
    const [first, last] = this.#whole;
    const width = Math.max(to - from, ZOOM_SHARE_MIN * (last - first));
    const start = Math.max(first, Math.min(from, last - width));
    this.props.onZoom(width >= last - first ? null : [start, start + width]);
  }

  #options(host: HTMLElement, strokes: readonly Stroke[]): uPlot.Options {
    const { shape, scale, isTime = false } = this.props;
    const isBars = shape === "bars";
    // A canvas knows neither variables nor themes, so an element resolves each colour.
    const paint = (colour: string) => (): string => {
      const key = `${this.#theme.matches} ${colour}`;
      if (!this.#colours.has(key)) {
        host.style.color = colour;
        this.#colours.set(key, getComputedStyle(host).color);
      }
      return this.#colours.get(key) ?? colour;
    };
    const series = strokes.map(({ colour, look }) => seriesOptions(shape, look, paint(colour)));
    const select = (plot: uPlot): void => {
      const { left, width } = plot.select;
      if (width > 0) this.#zoom([plot.posToVal(left, "x"), plot.posToVal(left + width, "x")]);
      plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
    };
    const mark = (plot: uPlot): void => {
      for (const { marks = [], colour, isHidden } of this.props.lines)
        if (!isHidden && marks.length > 0) drawMarks(plot, marks, paint(colour)());
    };
    return {
      width: host.clientWidth,
      height: host.clientHeight,
      ms: 1,
      legend: { show: false },
      cursor: { y: false, drag: { x: !isBars, setScale: false, dist: 4 }, points: { size: shape ? 0 : 7 } },
      series: [{}, ...(shape ? series.toReversed() : series)],
      axes: axisOptions(() => this.props, paint),
      scales: {
        x: { time: isTime, range: isBars ? aroundBars : () => [...(this.props.zoom ?? this.#whole)] },
        y: {
          ...(scale === "log" && LOGARITHMIC),
          range: (_, least, most) => yRange(this.props, least, most),
        },
      },
      hooks: {
        setCursor: [({ data, cursor }) => this.props.onCursor(data[0][cursor.idx ?? -1] ?? null)],
        setSelect: [select],
        drawClear: [(plot) => shadeRanges(plot, this.#broken, paint(faint("var(--bad)", 22))())],
        draw: [mark],
      },
    };
  }
}

function listStrokes({ curve, smoothed, repeated = [], colour, isFaded }: Line): readonly Stroke[] {
  if (isFaded === true) return [{ curve: smoothed ?? curve, colour, look: "line" }];
  const own: readonly Stroke[] = smoothed
    ? [
        { curve, colour: faint(colour, 25), look: "pale", isWatched: true },
        { curve: smoothed, colour, look: "line" },
      ]
    : [{ curve, colour, look: "line", isWatched: true }];
  return [
    ...repeated.map((one): Stroke => ({ curve: one, colour: faint(colour, 60), look: "dotted" })),
    ...own,
  ];
}

/** A thick line that goes up and down this much is a blot, and a canvas takes many times longer to draw it. */
function isNoisy(values: ArrayLike<number | null | undefined>): boolean {
  const ys = Array.from(values).filter((y) => typeof y === "number");
  const turns = ys.filter((y, nth) => (y - (ys[nth - 1] ?? y)) * ((ys[nth + 1] ?? y) - y) < 0);
  return turns.length > TURNS_MAX;
}

function faint(colour: string, percent: number): string {
  return `color-mix(in srgb, ${colour} ${percent}%, transparent)`;
}

/** uPlot does not stack: each series includes those below it, and is drawn before them. */
function stack(strokes: readonly Stroke[]): uPlot.AlignedData {
  const xs = Array.from(strokes[0]?.curve.xs ?? []);
  const top = (nth: number, index: number): number =>
    strokes.slice(0, nth + 1).reduce((sum, { curve }) => sum + (curve.ys[index] || 0), 0);
  return [xs, ...strokes.map((_, nth) => xs.map((_x, index) => top(nth, index))).toReversed()];
}

function seriesOptions(shape: Props["shape"], look: Stroke["look"], colour: () => string): uPlot.Series {
  const paths =
    shape === "bars" ? uPlot.paths.bars?.({ size: [0.7, 64] }) : shape && uPlot.paths.stepped?.({ align: 1 });
  const line = { stroke: colour, ...(look === "dotted" && { dash: [3, 3] }) };
  return { ...(shape ? { width: 0, fill: colour } : line), ...(paths && { paths }), points: { show: false } };
}

/** @param least null if no value in view can be plotted */
function yRange({ scale, yMost = 0 }: Props, least: number | null, most: number | null): uPlot.Range.MinMax {
  if (least === null || most === null || least > most) return scale === "log" ? [0.1, 1] : [0, yMost || 1];
  if (scale === undefined) return [Math.min(0, least), Math.max(yMost, most * 1.05) || 1];
  if (scale === "log") {
    const margin = least === most ? 2 : (most / least) ** 0.05;
    return [least / margin, most * margin];
  }
  const margin = 0.05 * (most - least || Math.abs(most) || 1);
  return [least - margin, most + margin];
}

function aroundBars({ data: [xs] }: uPlot): uPlot.Range.MinMax {
  const [first = 0, second = 1] = xs;
  return [first - (second - first) / 2, first + (second - first) * (xs.length - 0.5)];
}
