import { dayOf } from "../../model/job/day-sums.ts";
import {
  listChoices,
  machinePrice,
  planFor,
  recentTrouble,
  type ChosenPlan,
} from "../../model/pool/choice.ts";
import type { Machine } from "../../model/pool/machine.ts";
import {
  describeFailures,
  describeLack,
  describeListFailure,
  usualJoinMs,
  type PoolPlan,
} from "../../model/pool/pool-plan.ts";
import type { PoolId } from "../../model/ids.ts";
import type { JobRecord } from "../../model/job/job.ts";
import { formatInstant } from "../../model/text/instant.ts";
import { waitsForSpotUntil } from "../placement/spot-fallback.ts";
import { isOnItsWay, machineHeadroom } from "../../state/cloud/expected-node.ts";
import { listAllIdleTime } from "../../state/cloud/idle-cost.ts";
import type { StateView } from "../../state/state-view.ts";
import { count } from "./demand.ts";
import { mayFitNewMachine } from "../../model/job/disk-shortage.ts";

/** Says when the job falls back to dedicated machines, and how its pool is scaling up. Each clause follows a `; `. */
export function describeSupply(view: StateView, job: JobRecord, now: number): string {
  const until = waitsForSpotUntil(view, job);
  const parts = [
    ...(until === null ? [] : [`falls back to dedicated machines at ${formatInstant(until)}`]),
    ...(mayFitNewMachine(job)
      ? partsOf(view, job.spec.pool, now)
      : ["its pool orders no more machines for it, because new ones lack the disk space too"]),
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
  return trouble === "" ? parts : [...parts, describeIdleCost(view, plan, now)].filter(Boolean);
}

/** The pool's machines without a job, now and since midnight (UTC); empty for none. */
export function describeIdleCost(view: StateView, plan: PoolPlan, now: number): string {
  const idle = [...view.cloud.machines.values()].filter(
    ({ pool, state, unusedSince }) =>
      pool === plan.pool && state.kind === "joined" && unusedSince !== undefined,
  );
  const price = idle.reduce((sum, machine) => sum + (machinePrice(plan, machine) ?? 0), 0);
  const today = [...listAllIdleTime(view, now)].flatMap(([day, sum]) =>
    day === dayOf(now) && sum.pool === plan.pool ? sum : [],
  );
  const total = (key: "hours" | "cost"): number => today.reduce((sum, one) => sum + one[key], 0);
  const paid =
    total("cost") > 0
      ? `cost ${total("cost").toFixed(2)}`
      : `been paid for ${total("hours").toFixed(1)} hours`;
  return [
    idle.length > 0 &&
      `${count(idle.length, "machine")} ${idle.length === 1 ? "is" : "are"} idle${price > 0 ? `, at ${price.toFixed(2)} an hour` : ""}`,
    total("hours") > 0.001 && `idle machines have ${paid} today`,
  ]
    .filter(Boolean)
    .join("; ");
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
  const { pool, drained, choices = [] } = plan;
  if (plan.paused === true)
    return `pool ${pool} has not added or deleted machines since the mesh was restored; to resume scaling: gpumesh pool resume ${pool}`;
  if (drained !== undefined) {
    const why = drained.reason === "" ? "" : `: ${drained.reason}`;
    return `pool ${pool} was drained by ${drained.by}${why}; to resume it: gpumesh pool resume ${pool}`;
  }
  const failures = describeFailures(plan, now);
  const troubled = choices
    .filter((choice) => recentTrouble(choice, now))
    .map(({ name }) => planFor(plan, name));
  const [newest = plan, ...others] = plan.trouble
    ? []
    : troubled.toSorted((a, b) => (b.trouble?.at ?? 0) - (a.trouble?.at ?? 0));
  const more =
    others.length === 0
      ? ""
      : `; ${others.length} more of its ${choices.length} choices failed, see gpumesh pool show ${pool}`;
  const faults = listChoices(plan).map(
    (chosen) => describeListFailure(chosen) || describeFailures(chosen, now) || describeLack(chosen),
  );
  return failures || [...faults, describeRefusal(newest, now) + more].filter(Boolean).join("; ");
}

function describeRefusal(
  { pool, provider, trouble, dedicated, spot, choice }: ChosenPlan,
  now: number,
): string {
  if (trouble === undefined) return "";
  const until = Math.max(trouble.until, trouble.gangsUntil ?? 0);
  const next =
    until > now ? `, next try${until > trouble.until ? " for a gang" : ""} at ${formatInstant(until)}` : "";
  const hasBoth = dedicated.most > 0 && spot.most > 0;
  const kind = hasBoth && trouble.only !== undefined ? `${trouble.only} ` : "";
  return `pool ${pool} gets no ${kind}machines from ${provider}${choice ? ` with ${choice.name}` : ""} (${WORDS[trouble.kind]}: ${trouble.message})${next}`;
}
