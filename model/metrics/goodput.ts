/** Where a job's time went, as `Goodput` in jobs.proto describes it. */
export const NO_GOODPUT = {
  queueMs: 0,
  preparationMs: 0,
  restoreMs: 0,
  pausedMs: 0,
  repeatedMs: 0,
  usefulMs: 0,
  cost: 0,
  usefulCost: 0,
};
export type Goodput = Readonly<typeof NO_GOODPUT> & { readonly idleMs?: number };

/** Empty if none is known. */
export function sumGoodput(...all: readonly (Goodput | undefined)[]): { readonly goodput?: Goodput } {
  const known = all.filter((one) => one !== undefined);
  const goodput = { ...NO_GOODPUT };
  for (const one of known)
    for (const key of Object.keys(goodput) as (keyof typeof goodput)[]) goodput[key] += one[key];
  return known.length === 0 ? {} : { goodput };
}

/** Takes the time in which the job did nothing out of its useful time. */
export function withIdleTime(goodput: Goodput, ms: number): Goodput {
  const idleMs = Math.min(goodput.usefulMs, ms);
  if (idleMs <= 0) return goodput;
  const usefulMs = goodput.usefulMs - idleMs;
  return { ...goodput, idleMs, usefulMs, usefulCost: (goodput.usefulCost * usefulMs) / goodput.usefulMs };
}

/** The share of useful work in the time for which nodes were held, from 0 to 1. */
export function usefulShare({
  preparationMs,
  restoreMs,
  pausedMs,
  repeatedMs,
  usefulMs,
  idleMs = 0,
}: Goodput): number {
  return usefulMs / Math.max(1, preparationMs + restoreMs + pausedMs + repeatedMs + usefulMs + idleMs);
}

/** Such as `about 96%: 4h useful, 9m repeated; 2m queued`. Leaves out what took less than a second. */
export function describeGoodput(goodput: Goodput, span: (ms: number) => string): string {
  const { queueMs, preparationMs, restoreMs, pausedMs, repeatedMs, usefulMs, cost } = goodput;
  const list = (times: Readonly<Record<string, number>>): string =>
    Object.entries(times)
      .flatMap(([name, ms]) => (ms < 1_000 ? [] : `${span(ms)} ${name}`))
      .join(", ");
  const held = list({
    useful: usefulMs,
    idle: goodput.idleMs ?? 0,
    repeated: repeatedMs,
    paused: pausedMs,
    restoring: restoreMs,
    preparing: preparationMs,
  });
  const parts = [held, list({ queued: queueMs }), cost > 0 && `cost ${cost.toFixed(2)}`].filter(Boolean);
  return held === "" ? "" : `about ${Math.floor(100 * usefulShare(goodput))}%: ${parts.join("; ")}`;
}

/** The work that a job has lost in its interruptions. Its `lostMs` also has the time for which it was paused. */
export function measureLostWork(job: { readonly lostMs: number; readonly goodput?: Goodput | null }): number {
  return Math.min(job.lostMs, job.goodput?.repeatedMs ?? Infinity);
}
