import { defined } from "../../model/defined.ts";
import type { Fault } from "../../model/fault.ts";
import { hasCodeFolder, namesJobTemp } from "../../model/job/code-folder.ts";
import { listComponents } from "../../model/job/components.ts";
import { findFolderInPlace, runsInPlace } from "../../model/job/in-place.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { locatePath } from "../../model/job/locate-path.ts";
import { findSharedDirectory } from "../../model/job/shared-directory.ts";
import { whyNotSharing } from "../../model/job/volume.ts";
import { LOCAL_PROVIDER } from "../../model/pool/provider.ts";
import type { StateView } from "../../state/state-view.ts";

/**
 * Writes into a gang's spec whether its nodes work in one folder, and whether they can do so without sshfs.
 * @param resumed the job that it resumes
 */
export function withSharing(view: StateView, asked: JobSpec, resumed?: JobSpec): JobSpec {
  const follows = resumed !== undefined && takesFoldersOf(asked, resumed);
  const { onOneMachine: _, ...spec } = follows ? withFoldersOf(asked, resumed) : asked;
  if (!isGang(spec)) return spec;
  const isShared = spec.shared ?? (follows ? spec.sharedWorkingDirectory === true : sharesByDefault(spec));
  if (!isShared && spec.sharedWorkingDirectory !== true) return spec;
  return {
    ...spec,
    sharedWorkingDirectory: true,
    ...(isShared && { shared: true, ...defined({ export: spec.export && { ...spec.export, merge: true } }) }),
    ...(sharesWithoutSshfs(view, spec) && { onOneMachine: true }),
  };
}

/** Whether the job itself says how to share, and not only its pool. Takes it as it was asked for. */
export function choosesSharing({ shared, sharedWorkingDirectory, fromPool }: JobSpec): boolean {
  return (shared ?? sharedWorkingDirectory) !== undefined && fromPool?.["shared"] === undefined;
}

/** Tells an admitted gang that has separate folders without having chosen them; undefined for other jobs. */
export function warnOfSeparateFolders(spec: JobSpec): string | undefined {
  const isDecided = (spec.shared ?? spec.sharedWorkingDirectory ?? spec.resumes) !== undefined;
  if (isDecided || !isGang(spec) || !mayShare(spec)) return undefined;
  return "each node has its own working directory, and sees no other node's files: add --shared for one folder, or --no-shared to keep them apart";
}

/** Only the main component's folder is saved, so a second program in a folder of its own would restart without its saves. */
export function separateSaveFaults(spec: JobSpec): readonly Fault[] {
  const { checkpoint, sharedWorkingDirectory, sidecars } = spec;
  const other = sidecars?.find(({ ready }) => ready === undefined);
  if (checkpoint === undefined || other === undefined) return [];
  const place = locatePath(checkpoint.path);
  const isInOwnCopy = place === "workingDirectory" && !sharedWorkingDirectory && !runsInPlace(spec);
  if (!isInOwnCopy && place !== "ownFolder") return [];
  return [
    {
      path: "checkpoint",
      found: `${checkpoint.path}, where the saves of component ${other.name} would be lost, because it has a folder of its own`,
      allowed: "a directory that all components see: a relative path with shared: true, or one on a volume",
    },
  ];
}

/** The components of a job count as one gang. */
function isGang(spec: JobSpec): boolean {
  return spec.sidecars !== undefined || (spec.alternatives ?? [spec]).some(({ nodeCount }) => nodeCount > 1);
}

/** Not if the job runs in place, or saves outside its working directory on each node. */
function mayShare(spec: JobSpec): boolean {
  const savesApart = spec.checkpoint !== undefined && locatePath(spec.checkpoint.path) === "ownFolder";
  return (
    spec.workingDirectory === null && !savesApart && (hasCodeFolder(spec) || findFolderInPlace(spec) === null)
  );
}

/**
 * The `./work` of a job that starts empty cannot be both shared and each node's `$GPUMESH_JOB_TEMP`. In Batch AI, each node had
 * a working directory of its own.
 */
function sharesByDefault(spec: JobSpec): boolean {
  if (!mayShare(spec)) return false;
  return hasCodeFolder(spec) || !(namesJobTemp(spec) || JSON.stringify(spec).includes("AZ_BATCH"));
}

/** The nodes of a gang may each have saved a file of the same name, of which one folder would get only the first. */
function takesFoldersOf(spec: JobSpec, resumed: JobSpec): boolean {
  const isRestored = findSharedDirectory(resumed) === null;
  return !choosesSharing(spec) && isRestored && isGang(spec) && isGang(resumed) && mayShare(spec);
}

function withFoldersOf(spec: JobSpec, { shared, sharedWorkingDirectory }: JobSpec): JobSpec {
  const { shared: _, ...fromPool } = spec.fromPool ?? {};
  return defined({
    ...spec,
    shared,
    sharedWorkingDirectory,
    fromPool: Object.keys(fromPool).length === 0 ? undefined : fromPool,
    export: spec.export && { ...spec.export, merge: shared === true },
  });
}

/** Whether the job's pools are one machine for good, which may lack sshfs. */
function sharesWithoutSshfs({ nodes, cloud }: StateView, spec: JobSpec): boolean {
  const pools = new Set((spec.alternatives ?? listComponents(spec)).map(({ pool }) => pool));
  const machines = new Set<string | undefined>();
  let lacksSshfs = false;
  for (const [, { facts }] of nodes) {
    if (facts === null || !pools.has(facts.pool)) continue;
    machines.add(facts.machine?.id);
    lacksSshfs ||= whyNotSharing(facts.volumes) !== "";
  }
  const providers = [...pools].flatMap((pool) => cloud.plans.get(pool)?.provider ?? []);
  if (providers.some((provider) => provider !== LOCAL_PROVIDER)) return false;
  // The local provider starts daemons on one machine, and none shows yet what that has.
  if (machines.size === 0) return providers.length === pools.size;
  return lacksSshfs && machines.size === 1 && !machines.has(undefined);
}
