/**
 * The newest format of commands, records and orders that this program understands. A release raises it by one if it
 * has a change that older daemons would miss or apply differently. Until `formatOf` returns that number, everything
 * works as before the change.
 */
export const FORMAT = 4;

/** Tells an operator that the daemon is older than the format of its mesh. */
export const WHY_OUTDATED =
  "this mesh uses what only a newer gpumesh understands: upgrade gpumesh on this machine, then start its daemon again";
