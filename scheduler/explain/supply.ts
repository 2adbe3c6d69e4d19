import type { Machine } from "../model/pool/machine.ts";
import { describeFailures, usualJoinMs, type PoolPlan } from "../model/pool/pool-plan.ts";
import type { PoolId } from "../model/ids.ts";
import type { JobRecord } from "../model/job/job.ts";
import { formatInstant } from "../model/text/instant.ts";
import { waitsForSpotUntil } from "../placement/spot-fallback.ts";
import { isOnItsWay, machineHeadroom } from "../state/cloud/expected-node.ts";
import type { StateView } from "../state/state-view.ts";
import { count } from "./demand.ts";

/** Says when the job falls back to dedicated machines, and how its pool is scaling up. Each clause follows a `; `. */
export function describeSupply(view: StateView, job: JobRecord, now: number): string {
  const until = waitsForSpotUntil(view, job);
  const parts = [
    ...(until === null ? [] : [`falls back to dedicated machines at ${formatInstant(until)}`]),
    ...partsOf(view, job.spec.pool, now),
  ];
  return parts.map((part) => `; ${part}`).join("");
}

function partsOf(view: StateView, pool: PoolId, now: number): readonly string[] {
  const plan = view.cloud.plans.get(pool);
  if (plan === undefined) return [];
  const coming = [...view.cloud.machines.values()].filter(
    (one) => one.pool === pool && isOnItsWay(one, view),
  );
  const number = coming.length;
  const way = `${count(number, "machine")} ${number === 1 ? "is on its" : "are on their"} way`;
  const parts = number === 0 ? [] : [way + describeEta(plan, coming, now)];
  const trouble = describeTrouble(plan, now);
  const { dedicated, spot } = machineHeadroom(plan, view);
  if (trouble !== "") parts.push(trouble);
  else if (dedicated + spot === 0 && number === 0)
    parts.push(`pool ${pool} is at its limit of ${count(plan.dedicated.most + plan.spot.most, "machine")}`);
  return parts;
}

const WORDS = {
  quota: "quota",
  capacity: "no capacity",
  invalid: "invalid request",
  passing: "failure",
} as const;

/** When all of these machines are there if they take as long as the last ones; empty if nobody knows. */
function describeEta(plan: PoolPlan, coming: readonly Machine[], now: number): string {
  const usualMs = usualJoinMs(plan);
  if (usualMs === null) return "";
  const leftMs = Math.max(...coming.map(({ askedAt = now }) => askedAt + usualMs - now));
  return leftMs > 0
    ? `, expected in about ${roughly(leftMs)}`
    : `, taking longer than recent machines, which took ${roughly(usualMs)}`;
}

function roughly(ms: number): string {
  return ms < 90_000 ? count(Math.ceil(ms / 1_000), "second") : count(Math.round(ms / 60_000), "minute");
}

/** Why the pool gets no machines; empty if it does. */
export function describeTrouble(plan: PoolPlan, now: number): string {
  const { pool, provider, trouble, drained, dedicated, spot } = plan;
  if (plan.paused === true)
    return `pool ${pool} has not added or deleted machines since the mesh was restored; to resume scaling: gpumesh pool resume ${pool}`;
  if (drained !== undefined) {
    const why = drained.reason === "" ? "" : `: ${drained.reason}`;
    return `pool ${pool} was drained by ${drained.by}${why}; to resume it: gpumesh pool resume ${pool}`;
  }
  const failures = describeFailures(plan, now);
  if (failures !== "" || trouble === undefined) return failures;
  const next = trouble.until > now ? `, next try at ${formatInstant(trouble.until)}` : "";
  const hasBoth = dedicated.most > 0 && spot.most > 0;
  const kind = hasBoth && trouble.only !== undefined ? `${trouble.only} ` : "";
  return `pool ${pool} gets no ${kind}machines from ${provider} (${WORDS[trouble.kind]}: ${trouble.message})${next}`;
}
