import type { ProviderOptions } from "../../../model/pool/choice.ts";
import type { Problem } from "../../../model/pool/pool-plan.ts";
import type { VmOptions } from "../../../model/pool/vm-options.ts";

/**
 * Makes and deletes machines, each by its name. Only `list` says what is true. The other two ask for a change, and may be
 * called again at any time with the same name. Expected failures are values; nothing rejects, except after an abort.
 */
export interface Provider {
  /** The pause between two lists while there are machines. */
  readonly listEveryMs: number;
  /** For so long after its creation, a machine may be missing from the lists. */
  readonly settleMs: number;
  create(order: MachineOrder, signal: AbortSignal): Promise<Done>;
  /** `name` is one of `list`. */
  delete(
    name: string,
    mesh: string,
    signal: AbortSignal,
    choices?: readonly ProviderOptions[],
  ): Promise<Done>;
  /** All machines that this mesh has made and that cost something, also those that are stopped. `choices` says where they may be. */
  list(mesh: string, signal: AbortSignal, choices?: readonly ProviderOptions[]): Promise<Listing>;
}

export interface MachineOrder extends VmOptions {
  /** A DNS label; the machine's name at the provider and in the mesh. */
  readonly name: string;
  /** The id of the mesh. The provider keeps it as a tag. */
  readonly mesh: string;
  readonly pool: string;
  readonly size: string;
  /** Those of its choice. */
  readonly options?: ProviderOptions;
  readonly spot: boolean;
  readonly gpus: number;
  readonly cpus: number;
  readonly memoryMiB: number;
  /** Admits this machine alone. */
  readonly joinToken: string;
  /** A script for the machine's first boot, which installs gpumesh and joins; empty if the leader has no HTTPS port. */
  readonly userData: string;
}

export type Done = { readonly kind: "done" } | Failure;
export type Listing = { readonly kind: "machines"; readonly machines: readonly ListedMachine[] } | Failure;
export interface Failure {
  readonly kind: "failed";
  readonly problem: Problem;
}

export const MACHINE_STATES = ["starting", "running", "stopped", "deleting"] as const;

export interface ListedMachine {
  readonly name: string;
  readonly state: (typeof MACHINE_STATES)[number];
  /** Why it is stopped, if the provider knows. */
  readonly problem?: Problem;
}

export function failed(kind: Problem["kind"], message: string): Failure {
  return { kind: "failed", problem: { kind, message } };
}

const MESSAGE_LENGTH_MAX = 500;

/** The text without control characters. Of a long one, the beginning and the end, where programs say what went wrong. */
export function oneLine(text: string): string {
  const line = text.replaceAll(/[\p{C}\s]+/gu, " ").trim();
  const half = MESSAGE_LENGTH_MAX / 2;
  return line.length <= MESSAGE_LENGTH_MAX ? line : `${line.slice(0, half - 5)} ... ${line.slice(-half)}`;
}
