import { h, type ComponentChild } from "preact";
import type { RankedTrial__Output as RankedTrial } from "../proto/gen/gpumesh/v1/RankedTrial.ts";
import { axisFor, isNumber, metricText, parameterDimensions, wasStopped } from "./trials.ts";
import { short } from "./words.ts";

const HEIGHT = 230;
const [TOP, BOTTOM] = [38, HEIGHT - 8];
const LABEL_CHARACTERS_MAX = 14;

/** An axis for each parameter and the metric, and a line for each trial: the better, the stronger. */
export function parallelCoordinates(metric: string, ranking: readonly RankedTrial[]): ComponentChild {
  const trials = ranking.filter((trial) => isNumber(metricText(trial)));
  if (trials.length < 2) return null;
  const axes = [...parameterDimensions(trials), { title: metric, of: metricText }].map(
    ({ title, of }, nth, all) => {
      const { ticks, place } = axisFor(trials.map(of));
      const y = (value: string): number => BOTTOM - place(value) * (BOTTOM - TOP);
      return { title, of, ticks, x: `${16 + (66 * nth) / Math.max(1, all.length - 1)}%`, y };
    },
  );
  const lines = trials.map((trial, rank) => {
    const points = axes.map(({ x, y, of }) => ({ x, y: y(of(trial)) }));
    return h(
      "g",
      {
        class: rank === 0 ? "best" : wasStopped(trial) && "faded",
        opacity: 1 - (0.7 * rank) / trials.length,
      },
      h(
        "title",
        null,
        `job ${trial.jobId}: ${axes.map(({ title, of }) => `${title}=${of(trial)}`).join(" ")}`,
      ),
      points
        .slice(1)
        .map(({ x, y }, nth) => h("line", { x1: points[nth]?.x, y1: points[nth]?.y, x2: x, y2: y })),
    );
  });
  const scales = axes.map(({ title, ticks, x, y }, nth) => {
    const side = nth === axes.length - 1 ? { dx: 6 } : { dx: -6, "text-anchor": "end" };
    return [
      h("line", { x1: x, x2: x, y1: TOP, y2: BOTTOM }),
      h("text", { x, y: TOP - 18, "text-anchor": "middle", "font-weight": 600 }, label(title)),
      ticks.map((tick) => h("text", { x, y: y(tick), dy: 4, ...side }, label(tick))),
    ];
  });
  const title = `Parameters and ${metric}`;
  return h(
    "figure",
    { class: "chart parallel" },
    h("figcaption", null, title),
    h("svg", { role: "img", "aria-label": title, width: "100%", height: HEIGHT }, lines.toReversed(), scales),
  );
}

function label(text: string): string {
  if (isNumber(text) && !Number.isInteger(Number(text))) return short(Number(text));
  return text.length > LABEL_CHARACTERS_MAX ? `…${text.slice(1 - LABEL_CHARACTERS_MAX)}` : text;
}
