import { backoffMs, type Backoff } from "../../runtime/backoff.ts";
import type { PoolId } from "../ids.ts";
import type { Platform } from "../job/uploaded-environment.ts";
import { formatInstant } from "../text/instant.ts";
import type { Choice, ChosenPlan } from "./choice.ts";
import type { VmOptions } from "./vm-options.ts";
import { describeMissingTools, type MissingTool } from "../job/needed-tools.ts";

/** What the mesh may make for a pool, and what became of it. Only pools that `gpumesh pool create` made have a plan. */
export interface PoolPlan {
  readonly pool: PoolId;
  /** Who makes the machines: the name of a `Provider`, or `local`. */
  readonly provider: string;
  readonly machine: MachineShape;
  /** By preference. */
  readonly choices?: readonly Choice[];
  /** In a shortage, idle machines stay for so long while a gang waits for more; see `idleLimitSeconds`. */
  readonly gangWaitSeconds?: number;
  readonly vm?: VmOptions;
  /** Users with a role for another workspace cannot use the pool; absent if everybody can. */
  readonly workspace?: string;
  /** How many machines there are that the provider does not take away. */
  readonly dedicated: Range;
  readonly spot: Range;
  /** A machine that no job needs for this long goes. */
  readonly idleSeconds: number;
  /** What the newest machine of the pool really had; absent before the first one. It counts instead of `machine`. */
  readonly seen?: MachineShape;
  /** How long the newest machines took from the order until they joined (ms), the newest last; absent before the first. */
  readonly joinedAfterMs?: readonly number[];
  /** An operator has drained the pool: the mesh makes nothing for it, and takes away what no job uses. */
  readonly drained?: { readonly since: number; readonly by: string; readonly reason: string };
  /** After a restore the pool buys and deletes nothing, until an operator resumes it. */
  readonly paused?: true;
  /** Why the pool gets no machines at present; absent if there is no trouble. */
  readonly trouble?: Trouble;
  /** Machines were made, and were of no use; absent once one has passed its probation. */
  readonly failures?: Failures;
  /** New machines lacked these, so the pool orders none for jobs that need one. */
  readonly missingTools?: readonly MissingTool[];
  /** Why the provider cannot list this place, while it lists others. Nothing is ordered there meanwhile. */
  readonly listFailure?: string;
  /** The machines that the provider lists for this mesh, that have no record, and that may be this pool's. */
  readonly strays?: readonly string[];
  /** The first of them that the provider has refused to delete. */
  readonly strayRefusal?: { readonly machine: string; readonly cause: string };
  /** An operator has deleted the pool. It goes with its last machine; but see `DeletePool.awaitsList`. */
  readonly leaving?: { readonly since: number; readonly atOnce: boolean; readonly awaitsList?: true };
}

interface Failures {
  /** Machines that were ordered before the last failure belong to its round. */
  readonly rounds: number;
  /** Unix ms. */
  readonly at: number;
  readonly cause: string;
}

export const BACK_OFFS_MS = [30_000, 240_000];

/** When (Unix ms) the pool may order again after failed machines; Infinity if only a user can let it. */
export function backOffUntil({ failures }: Pick<PoolPlan, "failures">): number {
  return failures === undefined ? -Infinity : failures.at + (BACK_OFFS_MS[failures.rounds - 1] ?? Infinity);
}

/** Empty unless failed machines keep the pool from ordering now. */
export function describeFailures(plan: ChosenPlan, now: number): string {
  const { pool, failures, choice } = plan;
  const machines = choice?.failures ? `machines with ${choice.name}` : "machines";
  const until = backOffUntil(plan);
  if (failures === undefined || until <= now) return "";
  return until === Infinity
    ? `pool ${pool} stopped ordering ${machines} after ${failures.rounds} failures in a row (${failures.cause}); fix the cause, then run: gpumesh pool resume ${pool}`
    : `pool ${pool} orders no ${machines} until ${formatInstant(until)} (${failures.cause})`;
}

/** For the time after a back-off. Empty once a new machine has passed its probation. */
export function describeLastFailure({ pool, failures }: PoolPlan): string {
  if (failures === undefined) return "";
  return `pool ${pool} orders machines again as needed, after a failure at ${formatInstant(failures.at)} (${failures.cause})`;
}

/** Empty unless the pool's machines have lacked a program that a job needs. */
export function describeLack({ pool, choice, missingTools }: ChosenPlan): string {
  if (missingTools === undefined) return "";
  const machines = choice ? `machines with ${choice.name}` : "machines";
  const cause = `a new one ${describeMissingTools(missingTools)}`;
  return `pool ${pool} orders no ${machines} for jobs that need a missing program (${cause}); add it to the pool's image or setup task, or try again: gpumesh pool resume ${pool}`;
}

/** Empty unless the provider cannot list this place. */
export function describeListFailure({ pool, choice, listFailure, leaving }: ChosenPlan): string {
  if (listFailure === undefined) return "";
  const wayOut = leaving ? "; if that place is gone, gpumesh doctor says how to stop waiting" : "";
  return `pool ${pool} cannot list its machines${choice ? ` with ${choice.name}` : ""}, so it orders and deletes none of them (${listFailure})${wayOut}`;
}

/** Whether the machine is a stray of this pool, and no refusal to delete one is recorded. */
export function isFirstStrayRefusal({ strays = [], strayRefusal }: PoolPlan, machine: string): boolean {
  return strays.includes(machine) && strayRefusal === undefined;
}

export const IDLE_SECONDS_DEFAULT = 300;

/** The fields of a plan that users may change. */
export type PlanChange = Partial<
  Pick<
    PoolPlan,
    "provider" | "machine" | "vm" | "dedicated" | "spot" | "idleSeconds" | "choices" | "gangWaitSeconds"
  >
>;

/** Of so many machines, the pool remembers how long they took to join. */
export const JOINS_REMEMBERED_MAX = 5;

/** How long a machine of the pool takes until it has joined (ms): the middle of the last ones. Null before the first. */
export function usualJoinMs({ joinedAfterMs = [] }: Pick<PoolPlan, "joinedAfterMs">): number | null {
  return joinedAfterMs.toSorted((a, b) => a - b)[Math.floor(joinedAfterMs.length / 2)] ?? null;
}

/** How many machines there are at least and at most. */
export interface Range {
  readonly least: number;
  readonly most: number;
}

/** One machine of a pool. */
export interface MachineShape {
  /** The provider's name for such a machine, for example `Standard_NC24ads_A100_v4`. */
  readonly size: string;
  readonly gpus: number;
  /** For example `NVIDIA A100 80GB PCIe`; empty if it is not known. */
  readonly gpuName: string;
  readonly cpus: number;
  readonly memoryMiB: number;
  /** Known once a machine has joined. */
  readonly platform?: Platform;
  /** In the currency of the user's bill; null if it is not known. */
  readonly pricePerHour: number | null;
  /** Absent if it is the same. */
  readonly spotPricePerHour?: number;
}

/**
 * Why a provider did not do what it was asked. `quota`: the account may not have more. `capacity`: the provider has no
 * such machine free. `invalid`: the request cannot succeed before somebody changes something. `passing`: all else.
 */
export const PROBLEM_KINDS = ["quota", "capacity", "invalid", "passing"] as const;

export interface Problem {
  readonly kind: (typeof PROBLEM_KINDS)[number];
  /** One line, from the provider. */
  readonly message: string;
}

export interface Trouble extends Problem {
  readonly since: number;
  /** When it last refused a machine. */
  readonly at?: number;
  /** How many times in a row the provider has failed. */
  readonly times: number;
  /** Unix ms; before that, the mesh does not ask for another machine. */
  readonly until: number;
  /** Before that, it asks for one machine at most: a larger order has cost money for a part of a gang. */
  readonly gangsUntil?: number;
  /** The provider still makes machines of the other kind. */
  readonly only?: "spot" | "dedicated";
}

/** The pause after the first failure, and the longest one. Each is twice as long as the one before. */
export const BACKOFFS: Readonly<Record<Problem["kind"], Backoff>> = {
  quota: { firstMs: 300_000, maxMs: 3_600_000 },
  capacity: { firstMs: 60_000, maxMs: 900_000 },
  invalid: { firstMs: 600_000, maxMs: 3_600_000 },
  passing: { firstMs: 10_000, maxMs: 300_000 },
};

/**
 * Machines that were ordered together fail together, which counts once.
 *
 * @param before the trouble that the pool already has
 * @param spot which kind of machine was ordered; absent if the provider refused something else. Clouds have quotas and
 *   capacity for each kind.
 */
export function troubleAfter(
  before: Trouble | undefined,
  { kind, message }: Problem,
  at: number,
  spot?: boolean,
): Trouble {
  const isInBackoff = before !== undefined && before.until > at;
  const times = before?.kind === kind ? before.times + (isInBackoff ? 0 : 1) : 1;
  const until = at + backoffMs(BACKOFFS[kind], times);
  const ordered = spot === undefined ? undefined : spot ? "spot" : "dedicated";
  const isOfKind = kind === "quota" || kind === "capacity";
  const only = isOfKind && (!isInBackoff || before.only === ordered) ? ordered : undefined;
  return { kind, message, since: before?.since ?? at, times, until, ...(only && { only }) };
}

export const GANG_BACKOFF: Backoff = { firstMs: 300_000, maxMs: 1_500_000 };

/** The plan after it has given back a part of a gang. With more choices, each is tried less often. */
export function withGangBackOff(plan: PoolPlan): PoolPlan {
  const { trouble, choices = [] } = plan;
  if (trouble?.at === undefined) return plan;
  const { firstMs, maxMs } = GANG_BACKOFF;
  const ms = backoffMs({ firstMs: firstMs * Math.max(1, choices.length), maxMs }, trouble.times);
  return { ...plan, trouble: { ...trouble, gangsUntil: trouble.at + ms } };
}
