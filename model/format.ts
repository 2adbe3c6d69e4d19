/**
 * The newest format of commands, records and orders that this program understands. A release raises it by one if it
 * has a change that the daemons of the last release would miss or apply differently.
 */
export const FORMAT = 10;

/** Tells an operator that the daemon is older than the format of its mesh. */
export const WHY_OUTDATED =
  "this gpumesh is too old for the mesh: upgrade gpumesh on this machine, then start its daemon again";
