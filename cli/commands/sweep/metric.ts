import { runInNewContext } from "node:vm";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { describeLoss } from "../job/copy-logs.ts";

export const PICKS = ["last", "mean", "min", "max"] as const;
export type MetricPick = (typeof PICKS)[number];

/** How a job's metric is found in its output. */
export interface Metric {
  /** Is applied to each line; its first group is the value. */
  readonly pattern: RegExp;
  readonly pick: MetricPick;
}

export function metricOf(pattern: string, pick: MetricPick): Metric {
  try {
    return { pattern: new RegExp(pattern, "g"), pick };
  } catch (error) {
    throw new CliError(`--metric: ${errorMessage(error)}`, EXIT.usage);
  }
}

type Measured =
  | { readonly kind: "value"; readonly value: number }
  /** Nothing in the job's stdout matches. */
  | { readonly kind: "none" }
  /** The job's stdout cannot be read to the end. */
  | { readonly kind: "unread"; readonly reason: string };

/** The number of logs that are read at the same time. So a node that does not answer does not delay the other logs. */
const LOGS_AT_ONCE = 16;

/** Measures the jobs. The results are in the order of the jobs. */
export async function measureAll(
  mesh: Mesh,
  jobs: readonly Job[],
  metric: Metric,
): Promise<readonly (readonly [Job, Measured])[]> {
  const measured: (readonly [Job, Measured])[] = [];
  const left = jobs.entries();
  const worker = async (): Promise<void> => {
    for (const [nth, job] of left) measured[nth] = [job, await measure(mesh, job, metric)];
  };
  await Promise.all(Array.from({ length: LOGS_AT_ONCE }, worker));
  return measured;
}

/** In characters. Only the end of a longer line is searched. */
const LINE_LENGTH_MAX = 16 * 1024 * 1024;

async function measure(mesh: Mesh, { id }: Pick<Job, "id">, { pattern, pick }: Metric): Promise<Measured> {
  const values: number[] = [];
  const decoder = new TextDecoder();
  let [rest, restLength] = [[] as string[], 0];
  try {
    for await (const piece of mesh.logs(id, { stream: "stdout" })) {
      if (piece.kind === "lost") return { kind: "unread", reason: describeLoss(piece) };
      const [first = "", ...lines] = decoder.decode(piece.data, { stream: true }).split(/[\r\n]/);
      rest.push(first);
      restLength += first.length;
      const last = lines.pop();
      if (last !== undefined) {
        for (const value of parseMetrics([rest.join(""), ...lines], pattern)) values.push(value);
        [rest, restLength] = [[last], last.length];
      }
      while (restLength > LINE_LENGTH_MAX) restLength -= rest.shift()?.length ?? 0;
    }
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "ApiError") throw error;
    return { kind: "unread", reason: error.message };
  }
  const value = pickFrom([...values, ...parseMetrics([rest.join("")], pattern)], pick);
  return value === null ? { kind: "none" } : { kind: "value", value };
}

/** The time limit for the lines of one piece of a log. A pattern with nested repetition may need years for one line. */
const SEARCH_MS_MAX = 1_000;

/** Throws a CliError for a pattern that takes longer than `SEARCH_MS_MAX`. */
export function parseMetrics(lines: readonly string[], pattern: RegExp): readonly number[] {
  const search = (): readonly number[] =>
    lines
      .flatMap((line) => [...line.matchAll(pattern)])
      .map((match) => match[1] ?? match[0])
      .filter((text) => text.trim() !== "")
      .map(Number)
      .filter(Number.isFinite);
  try {
    return runInNewContext("search()", { search }, { timeout: SEARCH_MS_MAX }) as readonly number[];
  } catch (error) {
    if ((error as { readonly code?: unknown }).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
    const cure = "write it without a repetition inside a repetition, such as (a+)+";
    throw new CliError(`--metric ${pattern.source} takes too long: ${cure}`, EXIT.usage);
  }
}

export function pickFrom(values: readonly number[], pick: MetricPick): number | null {
  const last = values.at(-1);
  if (last === undefined) return null;
  switch (pick) {
    case "last":
      return last;
    case "mean":
      return values.reduce((sum, value) => sum + value, 0) / values.length;
    case "min":
      return values.reduce((least, value) => Math.min(least, value));
    case "max":
      return values.reduce((most, value) => Math.max(most, value));
  }
}
