import type uPlot from "uplot";

const FONT = "12px system-ui, sans-serif";
const CHARACTER_WIDTH = 7.5;
const WHOLE_STEPS = Array.from({ length: 13 }, (_, power) =>
  [1, 2, 5].map((step) => step * 10 ** power),
).flat();
const LOG_TICKS_MAX = 8;

export interface Axes {
  readonly xText: (x: number) => string;
  readonly yText: (y: number) => string;
  /** x is Unix ms. */
  readonly isTime?: boolean;
  /** Stacks the series, which must have the same x. Steps are for counts; bars are evenly spaced. */
  readonly shape?: "steps" | "bars";
  /** The y axis fits the values in view. Without this it includes 0. */
  readonly scale?: "fitted" | "log";
}

/** @param current the chart's settings, whose texts may change while it is shown */
export function axisOptions(current: () => Axes, paint: (colour: string) => () => string): uPlot.Axis[] {
  const { shape, isTime, scale } = current();
  const common = { font: FONT, stroke: paint("var(--quiet)"), ticks: { show: false } };
  const space: uPlot.Axis.Space = (_, _axis, _least, most) =>
    CHARACTER_WIDTH * Math.max(6, 2 + current().xText(Math.round(most)).length);
  const values: uPlot.Axis.Values = (_, ticks) => ticks.map((x) => current().xText(x));
  const splits: uPlot.Axis.Splits = (_, _axis, least, most) => logTicks(least, most);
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
      grid: { stroke: paint("var(--line)"), width: 1 },
      values: (_, ticks) => ticks.map((y) => current().yText(y)),
      size: (_, texts: readonly string[] | null) =>
        10 + CHARACTER_WIDTH * Math.max(2, ...(texts ?? []).map(({ length }) => length)),
      ...(shape === "steps" && { incrs: WHOLE_STEPS }),
      ...(scale === "log" && { splits, filter: (_, ticks) => ticks }),
    },
  ];
}

/** Round numbers for a logarithmic axis. uPlot has none for a range such as 0.330 to 0.334. */
export function logTicks(least: number, most: number): number[] {
  const within = (ticks: readonly number[]): number[] => ticks.filter((y) => y >= least && y <= most);
  const [low, high] = [Math.floor(Math.log10(least)), Math.ceil(Math.log10(most))];
  const every = Math.ceil((high - low) / LOG_TICKS_MAX) || 1;
  const powers = Array.from({ length: (high - low) / every + 1 }, (_, nth) =>
    Number(`1e${low + nth * every}`),
  );
  if (within(powers).length >= 3) return within(powers);
  const round = within(powers.flatMap((power) => [power, 2 * power, 5 * power]));
  if (round.length >= 3) return round;
  const power = 10 ** Math.floor(Math.log10((most - least) / 3));
  const step = power * ([5, 2].find((factor) => 3 * factor * power <= most - least) ?? 1);
  return within(Array.from({ length: LOG_TICKS_MAX }, (_, nth) => (Math.ceil(least / step) + nth) * step));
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

/** As many bars as there is space for get a label, counted from the last. */
function underBars({ data: [xs], width }: uPlot): number[] {
  const every = Math.ceil((xs.length * 70) / width);
  return [...xs].filter((_, index) => (xs.length - 1 - index) % every === 0);
}
