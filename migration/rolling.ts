/** The format of the last release. Only its daemons work together with today's. No state machine may read this, because each release changes it. */
export const ROLLING_FORMAT = 10;
const LAST_RELEASE = { major: 0, minor: 9 };
const NAMES_MAX = 50;

/** Whether a version is older than the last release (negative), the last release (0), or newer. NaN for no version. */
export function compareWithLastRelease(version: string): number {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  return Number(major) - LAST_RELEASE.major || Number(minor) - LAST_RELEASE.minor;
}

/** Whether a mesh is too old for a rolling upgrade. 0.9.0 shows no format, but its pools expand secrets exactly from format 10 on. */
export function isTooOldToRoll(
  { format }: { readonly format?: number | undefined },
  pools: readonly { readonly expandsSecrets: boolean }[],
): boolean {
  return format === undefined ? pools.some(({ expandsSecrets }) => !expandsSecrets) : format < ROLLING_FORMAT;
}

export type RollingObstacle =
  | { readonly kind: "old nodes"; readonly nodes: readonly string[] }
  | { readonly kind: "old format" };

/**
 * Tells an operator why the mesh cannot be upgraded while it runs, and what to do. The first new leader would migrate such a mesh
 * at once, which shuts out all old daemons.
 */
export function describeObstacle(obstacle: RollingObstacle): string {
  return `this mesh cannot be upgraded while it runs, so nothing was changed: ${describeCause(obstacle)}
  1. Take a backup: gpumesh mesh backup FILE. If the installed version lacks that command, copy each voter's data folder after step 3.
  2. Let the running jobs end (gpumesh node list). Otherwise they may be killed, and requeued from their newest checkpoint, even if
     they finish while the daemons are stopped. Those with --no-requeue then fail.
  3. Stop the daemon on every machine: sudo gpumeshd service stop
  4. When all have stopped, run on every machine, in the new unpacked archive: sudo sh install.sh upgrade
  5. When all are upgraded, start the daemon on every machine: sudo gpumeshd service start`;
}

function describeCause(obstacle: RollingObstacle): string {
  const release = `${LAST_RELEASE.major}.${LAST_RELEASE.minor}.0`;
  return obstacle.kind === "old nodes"
    ? `gpumesh is older than ${release} on ${listSome(obstacle.nodes)}.\nUpgrade it with all daemons stopped:`
    : `its data format is still older than that of ${release}. The format rises when a daemon starts and no older node is left.\n` +
        "Try again after that, or upgrade the mesh with all daemons stopped:";
}

function listSome(names: readonly string[]): string {
  const more = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
