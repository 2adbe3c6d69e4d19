/** The scheduler of the mesh, and replicas of known policies. Apart from the rest, so that a command loads quickly. */
export const PLACEMENT_POLICIES = ["gpumesh", "fgd", "best-fit", "random"] as const;
export type PlacementPolicy = (typeof PLACEMENT_POLICIES)[number];
