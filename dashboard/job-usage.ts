import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { bytesOf, messagesOf, Refusal } from "./calls.ts";
import { Chart, type Series } from "./chart.ts";
import { empty } from "./controls.ts";
import { attemptMenu, chooseSource } from "./job-log.ts";
import { short, size } from "./words.ts";

/** The nodes write a line into their file each 10 s. */
const EVERY_MS = 10_000;
const NODES_MAX = 16;

type Row = ReadonlyMap<string, number>;

/** How much a job's nodes use their GPUs and network, from the files in which they note it. */
export class JobUsage {
  #rows = new Map<string, readonly Row[]>();
  #readAtMs = -Infinity;
  #attempt = 0;

  async readOn(job: Job): Promise<void> {
    const shown = job.attempts.find(({ number }) => number === chooseSource(job).attempt);
    const now = performance.now();
    if (shown === undefined || (shown.number === this.#attempt && now - this.#readAtMs < EVERY_MS)) return;
    this.#readAtMs = now;
    this.#attempt = shown.number;
    const nodes = shown.parts.slice(0, NODES_MAX).map(({ node }) => node);
    const read = async (node: string): Promise<readonly [string, readonly Row[]]> => {
      const request = { jobId: job.id, attempt: shown.number, node, path: "usage/usage.csv" };
      return [node, rowsIn(await textOf(request))];
    };
    this.#rows = new Map(await Promise.all(nodes.map(read)));
  }

  view(job: Job): ComponentChild {
    return [job.attempts.length > 1 && h("div", { class: "job-tools" }, attemptMenu(job)), this.#charts()];
  }

  #charts(): ComponentChild {
    if (this.#rows.values().every((rows) => rows.length < 2))
      return empty("No readings", "Charts appear once a job has run for 20 seconds.");
    const percent = (value: number): string => `${Math.round(value)} %`;
    const memory = (gibibytes: number): string => `${short(gibibytes)} GiB`;
    const rate = (bytes: number): string => `${size(bytes)}/s`;
    const charts = [
      { title: "GPU utilization", lines: this.#lines(/_percent$/), yText: percent, yMost: 100 },
      { title: "GPU memory", lines: this.#lines(/_memory_mib$/, 1_024), yText: memory },
      { title: "Received by the machine", lines: this.#lines(/^received/), yText: rate },
      { title: "Sent by the machine", lines: this.#lines(/^sent/), yText: rate },
    ];
    return h(
      "div",
      { class: "charts" },
      charts.map((chart) => h(Chart, { key: chart.title, isTime: true, xText: timeOfDay, ...chart })),
    );
  }

  /** A line for each GPU of a single node; the mean of each node's GPUs where there are several. */
  #lines(columns: RegExp, unit = 1): readonly Series[] {
    const nodes = [...this.#rows].filter(([, rows]) => rows.length > 0);
    return nodes.flatMap(([node, rows]) => {
      const names = [...(rows[0]?.keys() ?? [])].filter((name) => columns.test(name));
      const isOne = nodes.length === 1 && names.length > 1;
      const groups = isOne ? names.map((name) => [name] as const) : names.length > 0 ? [names] : [];
      return groups.map((group) => ({
        name: isOne ? (/^gpu\d+/.exec(group[0] ?? "")?.[0].replace("gpu", "GPU ") ?? "") : node,
        points: rows.map(
          (row) => [(row.get("unix_seconds") ?? 0) * 1_000, meanOf(row, group) / unit] as const,
        ),
      }));
    });
  }
}

function meanOf(row: Row, names: readonly string[]): number {
  return names.reduce((sum, name) => sum + (row.get(name) ?? 0), 0) / names.length;
}

export function rowsIn(csv: string): readonly Row[] {
  const [titles = [], ...rows] = csv
    .trimEnd()
    .split("\n")
    .map((line) => line.split(","));
  return rows.map((cells) => new Map(titles.map((title, index) => [title, Number(cells[index])])));
}

/** Empty for a job that has no such file, as when it has just begun. */
export async function textOf(request: object): Promise<string> {
  const pieces = await messagesOf<{ readonly data: string }>("ReadJobFile", request).catch(
    (error: unknown) => {
      if (error instanceof Refusal) return [];
      throw error;
    },
  );
  const decoder = new TextDecoder();
  return pieces.map(({ data }) => decoder.decode(bytesOf(data), { stream: true })).join("");
}

function timeOfDay(ms: number): string {
  return new Date(ms).toLocaleTimeString(undefined, { timeStyle: "short" });
}
