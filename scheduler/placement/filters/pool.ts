import type { Filter } from "../filter.ts";

/**
 * A job runs in the pool that it names. A node that never registered has shown no pool, so this filter does not
 * refuse it.
 */
export const pool: Filter = {
  name: "pool",
  check: (node, { spec }) => node.pool === null || node.pool === spec.pool,
  explain: ({ traits }, { spec }) =>
    `is in pool ${traits.pool ?? "unknown"}, but the job asks for pool ${spec.pool}`,
};
