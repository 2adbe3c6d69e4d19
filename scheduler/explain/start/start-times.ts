import type { JobRecord } from "../../../model/job/job.ts";
import type { StateView } from "../../../state/state-view.ts";
import { startIn, type Load, type ForecastSample } from "./forecast-sample.ts";
import { forecastInputOf, type Expected, type ForecastInput } from "./forecast-input.ts";
import { findPreemptionWindow } from "./preemption-window.ts";

/** Unix ms. */
export interface Interval {
  readonly from: number;
  readonly to: number;
}

/** Half of the jobs start within the first interval, and nine in ten within the second. */
export interface StartTimes {
  readonly half: Interval;
  readonly nineInTen: Interval;
}

const COURSES = 20;
/**
 * How many courses lie outside each interval at each end, and by how much it is wider than the others, because a course is
 * only a sketch. They were chosen on Muri's traces and one of Lublin's model: see `npm run bench -- start-times`.
 */
const HALF = { outside: 5, margin: 0.05 };
const NINE_IN_TEN = { outside: 1, margin: 0.3 };
/** Jobs that came this shortly before now are no sign of more to come. */
const SAME_BURST_MS = 600_000;
const COMING_MAX = 3_000;
const HOUR_MS = 3_600_000;

/**
 * When a job that waits for capacity will start: by a preemption, or because other jobs end before that.
 *
 * @param now Unix ms
 * @returns null where too little is known: see `forecastInputOf` and `findPreemptionWindow`
 */
export function startTimesOf(view: StateView, job: JobRecord, now: number): StartTimes | null {
  if (job.spec.component !== undefined) return null;
  const preemption = findPreemptionWindow(view, job, now);
  if (preemption.kind === "unknown") return null;
  const byEnds = simulateQueue(view, job, now);
  if (preemption.kind === "none") return byEnds;
  const { from, to } = preemption;
  return {
    half: takeEarlier({ from, to: Math.round((from + to) / 2) }, byEnds?.half),
    nineInTen: takeEarlier({ from, to }, byEnds?.nineInTen),
  };
}

function takeEarlier(one: Interval, other = one): Interval {
  return { from: Math.min(one.from, other.from), to: Math.min(one.to, other.to) };
}

/**
 * Runs the queue forward many times, each time with other run times and other jobs to come, both drawn from the past of
 * the pool. The same state always gives the same answer.
 */
function simulateQueue(view: StateView, job: JobRecord, now: number): StartTimes | null {
  const forecastInput = forecastInputOf(view, job, now);
  if (forecastInput === null) return null;
  const random = seededRandom();
  const undisturbedMs = startOfCourse(forecastInput, [].values(), random);
  const starts = Array.from({ length: COURSES }, () => {
    // A job that waits for long meets what comes in a long time.
    const backMs = Math.max(undisturbedMs, HOUR_MS) * 4 ** (2 * random() - 1);
    return startOfCourse(forecastInput, again(forecastInput.came, backMs, random()), random);
  }).toSorted((a, b) => a - b);
  if (starts.includes(Infinity)) return null;
  const interval = ({ outside, margin }: typeof HALF): Interval => ({
    from: Math.round(now + (starts[outside] ?? 0) * (1 - margin)),
    to: Math.round(now + (starts.at(-1 - outside) ?? 0) * (1 + margin)),
  });
  return { half: interval(HALF), nineInTen: interval(NINE_IN_TEN) };
}

type Came = ForecastInput["came"][number];

function startOfCourse(
  forecastInput: ForecastInput,
  coming: IteratorObject<Came, void>,
  random: () => number,
): number {
  const { own, freeGpus, running, waiting } = forecastInput;
  // Before any job has succeeded, all jobs of a course use the same part of their limits.
  const usedOfLimits =
    forecastInput.usedOfLimits.length > 0 ? forecastInput.usedOfLimits : [0.3 + 0.7 * random()];
  const load = (job: Expected): Load => {
    const { gpus, standsSince } = job;
    return { gpus, standsSince, runMs: restOf(job, usedOfLimits, random) };
  };
  const [backfilling, byLength] = [random(), random()];
  const course: ForecastSample = {
    freeGpus,
    running: running.map(load),
    waiting: waiting.map(load),
    coming: coming.map((job) => ({ at: job.at, load: load(job) })),
    backfills: () => (random() >= backfilling ? null : random() < byLength ? "runMs" : "standsSince"),
  };
  return startIn(course, load(own));
}

/** For how long a job still runs, if it uses as much of its limit as another one did that got so far. */
function restOf({ limitMs, ranMs }: Expected, usedOfLimits: readonly number[], random: () => number): number {
  for (let tries = 0; tries < 8; tries++) {
    const ms = limitMs * (usedOfLimits[Math.floor(random() * usedOfLimits.length)] ?? 1);
    if (ms > ranMs) return ms - ranMs;
  }
  return Math.max(0, limitMs - ranMs);
}

/** The jobs of the last `backMs`, again and again, beginning at this part of that time. */
function* again(came: readonly Came[], backMs: number, phase: number): Generator<Came, void> {
  const roundMs = Math.min(backMs, -SAME_BURST_MS - (came[0]?.at ?? 0) + 1);
  const round = came.filter(({ at }) => at > -roundMs - SAME_BURST_MS && at <= -SAME_BURST_MS);
  for (let nth = 0; round.length > 0 && nth * round.length < COMING_MAX; nth++) {
    const laterMs = (nth + 1 - phase) * roundMs + SAME_BURST_MS;
    for (const job of round)
      if (job.at + laterMs > 0)
        yield { ...job, at: job.at + laterMs, standsSince: job.standsSince + laterMs };
  }
}

/** Park and Miller's generator. */
function seededRandom(): () => number {
  const modulus = 2_147_483_647;
  let state = 123_456_789;
  return () => (state = (state * 48_271) % modulus) / modulus;
}
