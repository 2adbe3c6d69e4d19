import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { Chart, type Series } from "./chart.ts";
import { empty } from "./controls.ts";
import { sourceMenus, type JobLog } from "./job-log.ts";
import { findCurves, type Curve } from "./log-metrics.ts";
import { short } from "./words.ts";

/** A chart for each metric in the job's output. */
export class JobMetrics {
  readonly #log: JobLog;
  #outputs: readonly { readonly text: string; readonly curves: readonly Curve[] }[] = [];

  constructor(log: JobLog) {
    this.#log = log;
  }

  async readOn(job: Job): Promise<void> {
    await this.#log.readOn(job);
    this.#outputs = this.#log.tails.map(
      ({ text }) => this.#outputs.find((known) => known.text === text) ?? { text, curves: findCurves(text) },
    );
  }

  get curves(): readonly Curve[] {
    // A progress bar on stderr often repeats a metric of stdout.
    return this.#outputs
      .flatMap(({ curves }) => curves)
      .filter(({ name }, nth, all) => all.findIndex((other) => other.name === name) === nth)
      .toSorted((a, b) => a.name.localeCompare(b.name));
  }

  get isPartial(): boolean {
    return this.#log.tails.some(({ isPartial }) => isPartial);
  }

  view(job: Job): ComponentChild {
    const charts = this.curves.map((curve) => metricChart(`${curve.name} by ${curve.unit}`, [curve]));
    return [
      h("div", { class: "job-tools" }, sourceMenus(job)),
      charts.length === 0
        ? empty("No metrics", "Numbers that the job prints, such as loss=0.31, are plotted here.")
        : h("div", { class: "charts" }, charts),
      this.isPartial && h("p", { class: "quiet" }, "The charts cover only the end of the log."),
    ];
  }
}

export function metricChart(title: string, lines: readonly Series[]): ComponentChild {
  return h(Chart, {
    key: title,
    title,
    lines,
    xText: (x) => String(Number(x.toFixed(2))),
    yText: short,
  });
}
