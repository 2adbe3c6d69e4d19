import type { AzureAccount } from "./azure-account.ts";
import type { PoolPlan } from "./pool-plan.ts";

/** The mesh's own provider on a development mesh: further daemons on the same machine. */
export const LOCAL_PROVIDER = "local";

/** What makes, deletes and lists machines. The leader uses it. */
export type ProviderRecord = ProviderPrograms | (ProviderBase & { readonly azure: AzureAccount });

export interface ProviderPrograms extends ProviderBase {
  readonly programs: Readonly<Record<ProviderTask, string>>;
}

interface ProviderBase {
  readonly name: string;
  /** Secrets of the mesh that the provider gets as variables. */
  readonly secrets: readonly { readonly name: string; readonly kept: string }[];
}

/** The variable with the secret of Azure's service principal. */
export const AZURE_SECRET = "AZURE_CLIENT_SECRET";

export const PROVIDER_TASKS = ["create", "delete", "list"] as const;
export type ProviderTask = (typeof PROVIDER_TASKS)[number];

/** A provider with the pools that use it. */
export interface ProviderSetup {
  readonly mesh: string;
  readonly record: ProviderRecord;
  /** The values of the record's secrets. */
  readonly variables: Readonly<Record<string, string>>;
  readonly plans: readonly PoolPlan[];
}

/** One row of `provider check`. */
export interface ProviderCheck {
  readonly subject: string;
  readonly check: string;
  readonly result: "ok" | "failed" | "skipped";
  readonly message: string;
}
