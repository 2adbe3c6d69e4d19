import { DEFAULT_POOL } from "../../model/ids.ts";

/** The pool of jobs that name no partition: the only one, or else `default`. */
export function defaultPartition(pools: readonly { readonly name: string }[]): string {
  return (pools.length === 1 ? pools[0]?.name : undefined) ?? DEFAULT_POOL;
}
