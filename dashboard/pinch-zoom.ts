import type uPlot from "uplot";
import type { Range } from "./curve.ts";

/** One finger moves the cursor. Two zoom and pan, so that each stays on the x that it has touched. */
export function listenToTouches(plot: uPlot, zoom: (range: Range) => void): void {
  const { over } = plot;
  const places = ({ touches }: TouchEvent): number[] =>
    Array.from(touches, ({ clientX }) => clientX - over.getBoundingClientRect().left).toSorted(
      (a, b) => a - b,
    );
  let held: readonly number[] = [];
  const move = (event: TouchEvent): void => {
    const [left = 0, right] = places(event);
    const [from = 0, to] = held;
    if (right === undefined || to === undefined) return plot.setCursor({ left, top: 0 });
    if (event.cancelable) event.preventDefault();
    const perPixel = (to - from) / (right - left);
    if (perPixel > 0 && perPixel < Infinity)
      zoom([from - left * perPixel, from + (over.clientWidth - left) * perPixel]);
  };
  const hold = (event: TouchEvent): void => {
    held = places(event).map((place) => plot.posToVal(place, "x"));
    // Without a finger, the legend returns to the newest value.
    plot.setCursor({ left: held.length === 1 ? (places(event)[0] ?? 0) : -10, top: 0 });
    // A tap would otherwise leave a mouse's cursor behind.
    if (event.type === "touchend" && event.cancelable) event.preventDefault();
  };
  for (const type of ["touchstart", "touchend", "touchcancel"] as const) over.addEventListener(type, hold);
  over.addEventListener("touchmove", move, { passive: false });
}
