import uPlot from "uplot";
import type { Mark } from "./attempt-curves.ts";
import type { Range } from "./curve.ts";

/** The ranges of x in which values are NaN or infinite. */
export function findBrokenRanges([xs, ys]: readonly [number[], number[]]): readonly Range[] {
  const ranges: [number, number][] = [];
  for (const [index, x] of xs.entries()) {
    if (Number.isFinite(ys[index])) continue;
    const last = ranges.at(-1);
    if (last !== undefined && last[1] === xs[index - 1]) last[1] = x;
    else ranges.push([x, x]);
  }
  return ranges;
}

/** Shades each range, wide enough to be seen even if it is one point of a million. */
export function shadeRanges(plot: uPlot, ranges: readonly Range[], colour: string): void {
  const { ctx, bbox } = plot;
  const margin = 1.5 * uPlot.pxRatio;
  drawInside(plot, colour, () => {
    for (const [from, to] of ranges)
      ctx.rect(
        place(plot, from) - margin,
        bbox.top,
        place(plot, to) - place(plot, from) + 2 * margin,
        bbox.height,
      );
    ctx.fill();
  });
}

/** A dashed line for each restart, and a triangle on the x axis for each checkpoint. */
export function drawMarks(plot: uPlot, marks: readonly Mark[], colour: string): void {
  const { ctx, bbox } = plot;
  const [bottom, unit] = [bbox.top + bbox.height, uPlot.pxRatio];
  drawInside(plot, colour, () => {
    ctx.lineWidth = unit;
    ctx.setLineDash([4 * unit, 4 * unit]);
    for (const { kind, x } of marks) {
      const at = place(plot, x);
      ctx.beginPath();
      if (kind === "restart") {
        ctx.moveTo(at, bbox.top);
        ctx.lineTo(at, bottom);
        ctx.stroke();
      } else {
        ctx.moveTo(at, bottom - 9 * unit);
        ctx.lineTo(at - 5 * unit, bottom);
        ctx.lineTo(at + 5 * unit, bottom);
        ctx.fill();
      }
    }
  });
}

function place(plot: uPlot, x: number): number {
  return plot.valToPos(x, "x", true);
}

function drawInside({ ctx, bbox }: uPlot, colour: string, draw: () => void): void {
  const margin = 5 * uPlot.pxRatio;
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left - margin, bbox.top, bbox.width + 2 * margin, bbox.height);
  ctx.clip();
  ctx.beginPath();
  ctx.fillStyle = colour;
  ctx.strokeStyle = colour;
  draw();
  ctx.restore();
}
