import { defined, given } from "../defined.ts";
import type { PoolId } from "../ids.ts";
import type { Machine } from "./machine.ts";
import type { MachineShape, PoolPlan, Problem, Trouble } from "./pool-plan.ts";

export const CHOICES_MAX = 32;

/** Free-form settings for a provider, such as `zone` or `reservation`. */
export type ProviderOptions = Readonly<Record<string, string>>;

/** One way for a pool to get machines. A gang runs on machines of one choice. */
export interface Choice extends Pick<
  PoolPlan,
  "seen" | "trouble" | "failures" | "listFailure" | "missingTools"
> {
  /** Follows from its size and options, such as `size=p4d zone=a`. */
  readonly name: string;
  /** Its differences from the pool's machine. */
  readonly machine: Partial<MachineShape>;
  readonly options: ProviderOptions;
}

/** The plan as it holds for the machines of one choice. */
export interface ChosenPlan extends PoolPlan {
  /** Absent for a pool without choices, and for machines from before it had any. */
  readonly choice?: Choice;
}

export function planFor(plan: PoolPlan, name: string | undefined): ChosenPlan {
  const choice = plan.choices?.find((one) => one.name === name);
  if (choice === undefined) return plan;
  const { seen: _, trouble: __, listFailure: ___, ...common } = plan;
  const { seen, trouble, failures, listFailure, missingTools } = choice;
  return {
    ...common,
    choice,
    machine: { ...plan.machine, ...choice.machine },
    ...defined({ seen, trouble, failures, listFailure, missingTools }),
  };
}

/** By preference. A pool without choices is its own only one. */
export function listChoices(plan: PoolPlan): readonly ChosenPlan[] {
  return plan.choices?.length ? plan.choices.map(({ name }) => planFor(plan, name)) : [plan];
}

export function findPlan(
  plans: ReadonlyMap<PoolId, PoolPlan>,
  { pool, choice }: Machine,
): ChosenPlan | undefined {
  return given(plans.get(pool), (plan) => planFor(plan, choice));
}

/** Changes `seen` and `trouble` of one choice. */
export function updateChoice(
  plan: PoolPlan,
  name: string | undefined,
  change: (chosen: PoolPlan) => PoolPlan,
): PoolPlan {
  const chosen = planFor(plan, name);
  if (chosen.choice === undefined) return change(plan);
  const { seen, trouble } = change(chosen);
  return {
    ...plan,
    choices: (plan.choices ?? []).map((one) =>
      one.name === name ? defined({ ...one, seen, trouble }) : one,
    ),
  };
}

/** Sets or removes faults of one choice, or without a name those of the pool. The pool's `failures` hold for all its choices. */
export function withFaults(
  plan: PoolPlan,
  name: string | undefined,
  faults: { readonly [Key in "failures" | "listFailure" | "missingTools"]?: PoolPlan[Key] | undefined },
): PoolPlan {
  if (name === undefined) return defined({ ...plan, ...faults });
  const choices = plan.choices?.map((one) => (one.name === name ? defined({ ...one, ...faults }) : one));
  return defined({ ...plan, choices });
}

/** Whether its dedicated machines are paid for in advance. */
export function isReserved({ choice }: ChosenPlan): boolean {
  return choice?.options["reservation"] !== undefined;
}

export function isShortage(problem: Problem | undefined): boolean {
  return problem?.kind === "capacity" || problem?.kind === "quota";
}

/** Longer than a round through all choices takes. */
const TROUBLE_REMEMBERED_MS = 3_600_000;

/** Undefined once nobody has tried again for long. */
export function recentTrouble({ trouble }: Pick<PoolPlan, "trouble">, now: number): Trouble | undefined {
  return trouble !== undefined && now < trouble.until + TROUBLE_REMEMBERED_MS ? trouble : undefined;
}

/** The sum of the machines' prices; undefined if one is not known, or if the pool has no price at all. */
export function sumMachinePrices(
  plan: PoolPlan,
  machines: readonly Pick<Machine, "spot" | "choice">[],
): number | undefined {
  if (machines.length === 0) return machinePrice(plan, { spot: true }) === null ? undefined : 0;
  const prices = machines.flatMap((machine) => machinePrice(plan, machine) ?? []);
  return prices.length < machines.length ? undefined : prices.reduce((sum, price) => sum + price, 0);
}

/** Per hour; null if it is not known. */
export function machinePrice(
  plan: PoolPlan | undefined,
  { spot, choice }: Pick<Machine, "spot" | "choice">,
): number | null {
  const { pricePerHour = null, spotPricePerHour = pricePerHour } =
    (plan && planFor(plan, choice).machine) ?? {};
  return spot ? spotPricePerHour : pricePerHour;
}
