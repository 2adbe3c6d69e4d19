import type { Machine } from "../../model/pool/machine.ts";
import type { PoolPlan } from "../../model/pool/pool-plan.ts";
import type { ProviderRecord } from "../../model/pool/provider.ts";
import type { NodeId, PoolId } from "../../model/ids.ts";

/** What the mesh knows of machines that it makes itself. */
export interface CloudView {
  readonly plans: ReadonlyMap<PoolId, PoolPlan>;
  readonly machines: ReadonlyMap<NodeId, Machine>;
  readonly providers: ReadonlyMap<string, ProviderRecord>;
}

/** One stored piece of it. */
export type CloudRecord =
  | { readonly kind: "plan"; readonly plan: PoolPlan }
  | { readonly kind: "machine"; readonly machine: Machine }
  | { readonly kind: "provider"; readonly provider: ProviderRecord };

export type CloudKey = `${CloudRecord["kind"]}/${string}`;

/** A part of `State`. Records are immutable; a change replaces the whole record. */
export class CloudRecords implements CloudView {
  readonly #plans = new Map<PoolId, PoolPlan>();
  readonly #machines = new Map<NodeId, Machine>();
  readonly #providers = new Map<string, ProviderRecord>();
  readonly #onChange: (key: CloudKey) => void;

  constructor(onChange: (key: CloudKey) => void) {
    this.#onChange = onChange;
  }

  get plans(): ReadonlyMap<PoolId, PoolPlan> {
    return this.#plans;
  }
  get machines(): ReadonlyMap<NodeId, Machine> {
    return this.#machines;
  }
  get providers(): ReadonlyMap<string, ProviderRecord> {
    return this.#providers;
  }

  put(record: CloudRecord): void {
    if (record.kind === "plan") this.#plans.set(record.plan.pool, record.plan);
    else if (record.kind === "machine") this.#machines.set(record.machine.name, record.machine);
    else this.#providers.set(record.provider.name, record.provider);
    this.#onChange(cloudKey(record));
  }

  removePlan(pool: PoolId): void {
    this.#plans.delete(pool);
    this.#onChange(`plan/${pool}`);
  }

  removeMachine(name: NodeId): void {
    this.#machines.delete(name);
    this.#onChange(`machine/${name}`);
  }

  removeProvider(name: string): void {
    this.#providers.delete(name);
    this.#onChange(`provider/${name}`);
  }
}

export function cloudKey(record: CloudRecord): CloudKey {
  switch (record.kind) {
    case "plan":
      return `plan/${record.plan.pool}`;
    case "machine":
      return `machine/${record.machine.name}`;
    case "provider":
      return `provider/${record.provider.name}`;
  }
}

/** The present record of this kind and name; null if there is none. */
export function cloudRecordAt(view: CloudView, kind: CloudRecord["kind"], name: string): CloudRecord | null {
  const [plan, machine, provider] = [
    view.plans.get(name as PoolId),
    view.machines.get(name as NodeId),
    view.providers.get(name),
  ];
  if (kind === "plan") return plan === undefined ? null : { kind, plan };
  if (kind === "machine") return machine === undefined ? null : { kind, machine };
  return provider === undefined ? null : { kind, provider };
}

/** All records, in the same order on every replica. */
export function* cloudRecordsOf(view: CloudView): Generator<CloudRecord> {
  const byName = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
    a < b ? -1 : 1;
  for (const [, plan] of [...view.plans].toSorted(byName)) yield { kind: "plan", plan };
  for (const [, machine] of [...view.machines].toSorted(byName)) yield { kind: "machine", machine };
  for (const [, provider] of [...view.providers].toSorted(byName)) yield { kind: "provider", provider };
}
