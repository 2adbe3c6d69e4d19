import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { joinAttempts, type JoinedCurve } from "./attempt-curves.ts";
import { AttemptMetrics } from "./attempt-metrics.ts";
import { call, Refusal } from "./calls.ts";
import { CURVES_MAX, rankNames } from "./log-metrics.ts";
import { redraw } from "./redraw.ts";
import { param } from "./route.ts";
import { size } from "./words.ts";

/** Of each stream, over all attempts, the newest first. */
export const LOG_BYTES_MAX = 64_000_000;
const EARLIER_JOBS_MAX = 16;
/** A longer read goes on in the background, and the page shows its progress. */
const WAIT_MS = 1_000;
/** A read that only waits for a slow link shows no progress. */
const LONG_READ_BYTES = 1_000_000;
const RETRY_AFTER_MS = 30_000;
const STREAMS = ["STDOUT", "STDERR"] as const;

export interface MetricCurve extends JoinedCurve {
  readonly name: string;
  readonly unit: "epoch" | "step" | "report";
}

interface Source {
  readonly label: string;
  readonly streams: Readonly<Record<(typeof STREAMS)[number], AttemptMetrics>>;
  /** The attempt's outcome and checkpoints when it was last read to its end. */
  version?: string;
  failure?: { readonly text: string; readonly atMs: number } | undefined;
}

/** The metrics in the logs of a job's attempts, and of the jobs that it resumes. */
export class JobCurves {
  /** As of the last complete read, so none ends with a value from the middle of a log. */
  curves: readonly MetricCurve[] = [];
  /** Empty unless a long read is under way. */
  progress = "";
  readonly #known = new Map<string, Source>();
  /** The newest first. */
  #sources: readonly Source[] = [];
  #earlier: readonly Job[] | undefined;
  #lostJob = "";
  #reading: Promise<void> | undefined;
  #version = "";

  /** Why the curves may lack reports. */
  get notes(): readonly string[] {
    const isPartial = this.#streams.some((stream) => stream.isPartial);
    return [
      ...this.#sources.map(({ failure }) => failure?.text ?? ""),
      this.#lostJob,
      isPartial
        ? `The charts lack a part of the log: it was dropped, or is over ${size(LOG_BYTES_MAX)}.`
        : "",
    ].filter(Boolean);
  }

  /** A read that has failed in the background throws at the next call. */
  async readOn(job: Job): Promise<void> {
    this.#reading ??= this.#readWithProgress(job).then(() => (this.#reading = undefined));
    try {
      await Promise.race([this.#reading, new Promise((resolve) => setTimeout(resolve, WAIT_MS))]);
    } catch (error) {
      this.#reading = undefined;
      throw error;
    }
  }

  async #readWithProgress(job: Job): Promise<void> {
    const before = this.#bytes;
    let isLate = false;
    const timer = setInterval(() => {
      isLate = true;
      if (this.#version === "" || this.#bytes - before > LONG_READ_BYTES)
        this.progress = `Reading the log of job ${job.id}: ${size(this.#bytes)} so far …`;
      redraw();
    }, WAIT_MS / 2);
    try {
      await this.#readAll(job);
    } finally {
      clearInterval(timer);
      this.progress = "";
      if (isLate) redraw();
    }
  }

  get #streams(): readonly AttemptMetrics[] {
    return this.#sources.flatMap(({ streams }) => Object.values(streams));
  }

  get #bytes(): number {
    return this.#streams.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  async #readAll(job: Job): Promise<void> {
    this.#earlier ??= await this.#readEarlier(job);
    const jobs = [job, ...this.#earlier];
    const saves = jobs.flatMap(({ attempts, checkpoint }) => [
      checkpoint?.savedAtMs ?? 0,
      ...attempts.map(({ resumedFromMs }) => resumedFromMs),
    ]);
    const attempts = jobs.flatMap((one) =>
      one.attempts.toReversed().flatMap((attempt) => {
        const source = this.#findSource(one, attempt, jobs.length > 1);
        return source === undefined ? [] : [{ ...attempt, source }];
      }),
    );
    this.#sources = attempts.map(({ source }) => source);
    const left = { STDOUT: LOG_BYTES_MAX, STDERR: LOG_BYTES_MAX };
    let untilMs = Infinity;
    for (const { source, outcome, placedAtMs } of attempts) {
      const own = saves.filter((ms) => ms > placedAtMs && ms <= untilMs);
      await readSource(source, outcome, own, left);
      for (const stream of STREAMS) left[stream] = Math.max(0, left[stream] - source.streams[stream].bytes);
      untilMs = placedAtMs;
    }
    const version = JSON.stringify([
      param("task"),
      this.#sources[0]?.version,
      this.#streams.map((one) => [one.bytes, one.saveOffsets]),
    ]);
    if (version !== this.#version) this.curves = findCurves(this.#sources.toReversed());
    this.#version = version;
  }

  async #readEarlier(job: Job): Promise<readonly Job[]> {
    const jobs: Job[] = [];
    for (let jobId; (jobId = (jobs.at(-1) ?? job).checkpoint?.resumesJobId);) {
      this.#lostJob = `The charts begin after job ${jobId}`;
      if (jobs.length === EARLIER_JOBS_MAX) return jobs;
      try {
        jobs.push(await call<Job>("GetJob", { jobId }));
      } catch (error) {
        if (!(error instanceof Refusal) || error.code === "unavailable") throw error;
        this.#lostJob += `: ${error.message}`;
        return jobs;
      }
    }
    this.#lostJob = "";
    return jobs;
  }

  #findSource({ id: jobId }: Job, attempt: Job["attempts"][number], namesJob: boolean): Source | undefined {
    const commands = attempt.parts.flatMap((part) => part.commands);
    const command = chooseTask(commands);
    if (command === undefined) return undefined;
    const log = { jobId, attempt: attempt.number, command };
    const key = JSON.stringify(log);
    const source = this.#known.get(key) ?? {
      label: `${namesJob ? `job ${jobId}, ` : ""}attempt ${attempt.number}`,
      streams: {
        STDOUT: new AttemptMetrics({ ...log, stream: "STDOUT" }),
        STDERR: new AttemptMetrics({ ...log, stream: "STDERR" }),
      },
    };
    this.#known.set(key, source);
    return source;
  }
}

/** The command that the URL names, or else that of rank 0. */
export function chooseTask(commands: readonly string[]): string | undefined {
  return [param("task"), "task-0", commands[0]].find((name) => name !== undefined && commands.includes(name));
}

/** A log that cannot be read, as on a lost node, leaves the others in the chart. */
async function readSource(
  source: Source,
  outcome: string,
  saves: readonly number[],
  left: Readonly<Record<(typeof STREAMS)[number], number>>,
): Promise<void> {
  const version = `${outcome} ${saves.join()}`;
  const isBackingOff = performance.now() < (source.failure?.atMs ?? -Infinity) + RETRY_AFTER_MS;
  if (outcome !== "" && (source.version === version || isBackingOff)) return;
  try {
    const reads = STREAMS.map((stream) =>
      source.streams[stream].readOn(saves, left[stream], outcome === "succeeded"),
    );
    // Both must have ended before the next read begins.
    await Promise.allSettled(reads);
    await Promise.all(reads);
    [source.version, source.failure] = [version, undefined];
  } catch (error) {
    if (!(error instanceof Refusal) || error.code === "unauthenticated") throw error;
    const text = `The charts may lack reports of ${source.label}: ${error.message}`;
    source.failure = { text, atMs: performance.now() };
  }
}

/** The metrics that change. A progress bar on stderr often repeats a metric of stdout, so stdout comes first. */
function findCurves(sources: readonly Source[]): readonly MetricCurve[] {
  const curves = new Map<string, MetricCurve>();
  for (const stream of STREAMS)
    for (const name of rankNames(sources.map(({ streams }) => streams[stream].metrics)).slice(
      0,
      CURVES_MAX,
    )) {
      if (curves.has(name)) continue;
      const attempts = sources.map(({ label, streams: { [stream]: log } }) => ({
        label,
        ...log.metrics.reports(name),
        saves: log.saveOffsets.map((offset) => log.metrics.countBefore(name, offset)),
      }));
      const { values: [first] = [], unit = "step" } = attempts.find(({ values }) => values.length > 0) ?? {};
      if (attempts.every(({ values }) => values.every((value) => value === first && Number.isFinite(value))))
        continue;
      const joined = joinAttempts(attempts);
      curves.set(name, { ...joined, name, unit: joined.hasSteps ? unit : "report" });
    }
  return [...curves.values()].toSorted((a, b) => a.name.localeCompare(b.name));
}
