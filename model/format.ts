/**
 * The newest format of commands, records and orders that this program understands. Each release has its own. A leader proposes
 * a command or field that came with a format only once `formatOf` the mesh has reached it.
 */
export const FORMAT = 11;

/** Tells an operator that the daemon is older than the format of its mesh. */
export const WHY_OUTDATED =
  "this gpumesh is too old for the mesh: upgrade gpumesh on this machine, then start its daemon again";
