import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { empty } from "./controls.ts";
import { chooseTask, JobCurves } from "./job-curves.ts";
import { menu } from "./job-log.ts";
import { chartMenus, metricChart } from "./metric-chart.ts";

/** A chart for each metric in the job's output. */
export class JobMetrics {
  readonly #curves = new JobCurves();

  readOn(job: Job): Promise<void> {
    return this.#curves.readOn(job);
  }

  view(job: Job): ComponentChild {
    const commands = job.attempts.at(-1)?.parts.flatMap((part) => part.commands) ?? [];
    const charts = this.#curves.curves.map((curve) => metricChart(curve.name, curve.unit, [curve]));
    return metricsView([this.#curves], charts, menu("Task", commands, chooseTask(commands)));
  }
}

/** The charts with their menus, and the reasons for which they may be incomplete. */
export function metricsView(
  jobs: readonly JobCurves[],
  charts: readonly ComponentChild[],
  otherMenu?: ComponentChild,
): ComponentChild {
  const progress = jobs.find((job) => job.progress !== "")?.progress;
  return [
    h(
      "div",
      { class: "job-tools" },
      charts.length > 0 && chartMenus(),
      otherMenu,
      progress && h("span", { role: "status", class: "quiet" }, progress),
    ),
    [...new Set(jobs.flatMap(({ notes }) => notes))].map((note) => h("p", { class: "finding" }, note)),
    charts.length > 0
      ? h("div", { class: "charts large" }, charts)
      : !progress && empty("No metrics", "Numbers that a job prints, such as loss=0.31, are plotted here."),
  ];
}
