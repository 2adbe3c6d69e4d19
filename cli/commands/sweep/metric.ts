import { errorMessage } from "../../../runtime/errors.ts";
import { OutputReader } from "../../../model/metrics/output-reader.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { describeLoss } from "../job/copy-logs.ts";
import { PatternReader, SlowPattern, type Reading } from "../../../runtime/pattern-reader.ts";

export const PICKS = ["last", "mean", "min", "max"] as const;
export type MetricPick = (typeof PICKS)[number];

/** The name of a metric, or a pattern for the lines of a log. */
export type Metric = string | RegExp;

/** No name is a useful pattern, because its match would not be a number. */
export function parseMetric(text: string): Metric {
  if (/^[\p{L}_][\p{L}\w ./@-]*(?:\([\p{L}%][\w %-]*\))?$/u.test(text)) return text;
  try {
    return new RegExp(text);
  } catch (error) {
    throw new CliError(`--metric: ${errorMessage(error)}`, EXIT.usage);
  }
}

type Measured =
  | { readonly kind: "value"; readonly value: number }
  /** The job's output has no value, or cannot be read to the end. */
  | { readonly kind: "none" | "unread"; readonly reason: string };

/** The number of logs that are read at the same time. So a node that does not answer does not delay the other logs. */
const LOGS_AT_ONCE = 16;

/** Measures the jobs. The results are in the order of the jobs. */
export async function measureAll(
  mesh: Mesh,
  jobs: readonly Job[],
  metric: Metric,
  pick: MetricPick,
): Promise<readonly (readonly [Job, Measured])[]> {
  const measure = async ({ id }: Job): Promise<Measured> => {
    const values: number[] = [];
    const take = ({ value }: Pick<Reading, "value">): void => void values.push(value);
    const isName = typeof metric === "string";
    // Python's logging writes to stderr.
    for (const stream of ["stdout", "stderr"] as const) {
      const reader = isName ? new OutputReader({ name: metric }, take) : new PatternReader(metric, take);
      const reason = await feed(reader, mesh.logs(id, { stream }));
      if (reason !== null) return { kind: "unread", reason };
      const value = pickFrom(values, pick);
      if (value !== null) return { kind: "value", value };
    }
    const reason = isName ? `it did not print ${metric}` : "nothing in its stdout or stderr matches --metric";
    return { kind: "none", reason };
  };
  const results: (readonly [Job, Measured])[] = [];
  const left = jobs.entries();
  const worker = async (): Promise<void> => {
    for (const [nth, job] of left) results[nth] = [job, await measure(job)];
  };
  await Promise.all(Array.from({ length: LOGS_AT_ONCE }, worker)).catch((error: unknown) => {
    throw error instanceof SlowPattern ? new CliError(error.message, EXIT.usage) : error;
  });
  return results;
}

/** Returns why the log cannot be read to its end; null if it was. */
async function feed(
  reader: OutputReader | PatternReader,
  log: ReturnType<Mesh["logs"]>,
): Promise<string | null> {
  const decoder = new TextDecoder();
  try {
    for await (const piece of log) {
      if (piece.kind === "lost") return describeLoss(piece);
      reader.push(decoder.decode(piece.data, { stream: true }));
    }
  } catch (error) {
    if (!(error instanceof Error) || error.name !== "ApiError") throw error;
    return error.message;
  }
  reader.end();
  return null;
}

/** The mean, minimum and maximum leave out NaN, unless there is no other value. */
export function pickFrom(all: readonly number[], pick: MetricPick): number | null {
  const values = all.filter((value) => !Number.isNaN(value));
  if (pick === "last" || values.length === 0) return all.at(-1) ?? null;
  if (pick === "mean") return values.reduce((sum, value) => sum + value, 0) / values.length;
  return values.reduce((extreme, value) => Math[pick](extreme, value));
}
