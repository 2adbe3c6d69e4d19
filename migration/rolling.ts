/** The format of the last release. Only its daemons and attempts work together with today's. */
export const ROLLING_FORMAT = 9;
const LAST_RELEASE = { major: 0, minor: 8 };
const NAMES_MAX = 50;

/** Whether a mesh or an attempt is too old for a rolling upgrade. */
export function isTooOldToRoll({ format = 0 }: { readonly format?: number | undefined }): boolean {
  return format < ROLLING_FORMAT;
}

/** Whether a version is older than the last release (negative), the last release (0), or newer. NaN for no version. */
export function compareWithLastRelease(version: string): number {
  const [, major, minor] = /^(\d+)\.(\d+)\./.exec(version) ?? [];
  return Number(major) - LAST_RELEASE.major || Number(minor) - LAST_RELEASE.minor;
}

/**
 * The API of the last release does not show the format of its mesh. But below ROLLING_FORMAT, a dry run of this job has a
 * fault that `showsOldFormat`. With the export of its pool's defaults, the dry run would write to that bucket.
 */
export const FORMAT_PROBE_JOB = JSON.stringify({
  name: "format-probe",
  command: "true",
  singleton: true,
  export: false,
});

export function showsOldFormat({ found }: { readonly found: string }): boolean {
  return found.includes("which the older gpumesh on some nodes does not support");
}

/**
 * Nor does that API show the format of an attempt, but its nodes' ledgers do. This script prints a line such as
 * `12.1.json "format":8` for each attempt on a node. In an entry, the attempt follows the spec, which may have such a field too.
 * The daemon that runs the script has opened its output, so that path shows the daemon's data folder.
 */
export const LEDGER_SCRIPT = String.raw`data=$(readlink /proc/$$/fd/1 | sed 's|/own-commands/output/.*||')
cd "$data/ledger" || exit
grep -lE '^\{"kind":"(assigned|started)"' -- *.json | while read -r entry; do
  echo "$entry $(grep -oE '"format":[0-9]+' "$entry" | tail -n 1)"
done`;

/** The attempts in the output of LEDGER_SCRIPT. */
export function readLedger(output: string): readonly { readonly job: number; readonly isOld: boolean }[] {
  return [...output.matchAll(/^(\d+)\.\d+\.json ?(?:"format":(\d+))?$/gm)].map(([, job, format = "0"]) => ({
    job: Number(job),
    isOld: isTooOldToRoll({ format: Number(format) }),
  }));
}

export type RollingObstacle =
  | { readonly kind: "old nodes"; readonly nodes: readonly string[] }
  | { readonly kind: "old format" }
  | { readonly kind: "old attempts"; readonly jobs: readonly number[] }
  | {
      readonly kind: "unknown attempts";
      readonly nodes: readonly string[];
      readonly jobs: readonly number[];
    };

/**
 * Tells an operator why the mesh cannot be upgraded while it runs, and what to do. The first new leader would migrate such a mesh
 * at once, which shuts out all old daemons and requeues the old attempts.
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
  const instead = "Upgrade it with all daemons stopped:";
  switch (obstacle.kind) {
    case "old nodes":
      return `gpumesh is older than ${release} on ${listSome(obstacle.nodes)}.\n${instead}`;
    case "old format":
      return `its data format is older than that of ${release}.\n${instead}`;
    case "old attempts":
      return (
        `${describeJobs(obstacle.jobs)} started before all nodes ran ${release}.\n` +
        "Try again when no such job runs, or upgrade the mesh with all daemons stopped:"
      );
    case "unknown attempts":
      return (
        `${listSome(obstacle.nodes)} cannot say whether ${describeJobs(obstacle.jobs)} started before all nodes ran ${release}.\n` +
        "Try again when these nodes answer. For a machine that is off for good, run gpumesh node confirm-dead NODE.\n" +
        "Or upgrade the mesh with all daemons stopped:"
      );
  }
}

function describeJobs(jobs: readonly number[]): string {
  return `${jobs.length === 1 ? "job" : "jobs"} ${listSome(jobs)}`;
}

function listSome(names: readonly (string | number)[]): string {
  const more = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
