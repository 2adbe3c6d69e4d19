import { basename, dirname, join } from "node:path";
import type { LaunchInput, LaunchResult } from "../../../launch/launch.ts";
import { launchPart } from "../../../launch/launch.ts";
import { findFirstJob, isWithin } from "../../../launch/layout.ts";
import { isInProject } from "../../../model/data/project-data.ts";
import { hasCodeFolder } from "../../../model/job/code-folder.ts";
import { isSidecar } from "../../../model/job/components.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import { POOL_FOLDER } from "../../../model/job/volume.ts";
import type { JobView, ViewMount } from "../../executor/job-view.ts";
import { canMount, mountsPropagate } from "../../executor/processes/own-mounts.ts";
import { LAYERS_FOLDER_NAME, mountPointOf } from "./code-setup/setup-layer.ts";

/**
 * How a part gets the resolved paths that all attempts of its job have. Frameworks store them in checkpoints: after a
 * change, Lightning forgets its best and last files (`ModelCheckpoint.load_state_dict`).
 */
export interface StablePaths {
  /** The launch with the paths that the job's processes see. Commands start from this one. */
  readonly jobLaunch: LaunchResult;
  /** For a job with a shared folder: its setup runs in each node's own copy, where the result can be cached. */
  readonly setupLaunch?: LaunchResult;
  readonly view?: JobView;
  /** Where the attempt's folder is while it runs, on a node that cannot mount it. */
  readonly jobFolder?: string;
  /** The folder of the attempt's overlay on its user's setups, and the path at which the job finds these. */
  readonly setupLayer?: { readonly folder: string; readonly path: string };
}

/**
 * @param launch the result of `input`, with the daemon's own paths
 * @param root for the mounts; undefined if the part cannot have any
 * @param firstDir as in `PartPlan`
 */
export function planStablePaths(
  input: LaunchInput,
  launch: LaunchResult,
  root: string | undefined,
  firstDir: string,
): StablePaths {
  const { spec, paths } = input;
  if (launch.kind === "refused") return { jobLaunch: launch };
  const { attemptDir, mountRoot, poolMountRoot } = paths;
  const volumes = mountRoot ?? (poolMountRoot && dirname(poolMountRoot));
  const movesFolder =
    hasCodeFolder(spec) ||
    launch.checkpoint?.kind === "replicated" ||
    (volumes !== undefined && isWithin(launch.workingDirectory, attemptDir));
  if (!movesFolder && volumes === undefined) return { jobLaunch: launch };

  const name = String(findFirstJob(input));
  if (root === undefined || !canHaveView(spec)) {
    if (spec.checkpoint === undefined) return { jobLaunch: launch };
    const jobFolder = join(dirname(dirname(attemptDir)), "running", name);
    return {
      jobLaunch: withWarning(launch, PATHS_WARNING),
      ...(spec.container === undefined && { jobFolder }),
    };
  }
  // The whole folder is one mount, because rename(2) from TMPDIR into the checkpoint directory cannot cross mounts.
  const folder = join(root, isSidecar(input) ? `${name}.${spec.component?.name}` : name);
  const mounted = join(root, `${name}-volumes`);
  const seen = {
    ...paths,
    ...(movesFolder && { attemptDir: folder, shortAttemptDir: folder }),
    ...(movesFolder &&
      isWithin(paths.home, attemptDir) && { home: folder + paths.home.slice(attemptDir.length) }),
    ...(mountRoot !== undefined && { mountRoot: mounted }),
    ...(poolMountRoot !== undefined && { poolMountRoot: join(mounted, POOL_FOLDER) }),
  };
  const mounts: ViewMount[] = [
    ...(movesFolder ? [{ source: attemptDir, target: folder }] : []),
    ...(volumes === undefined ? [] : [{ source: volumes, target: mounted }]),
  ];
  const own = launchPart({ ...input, paths: seen });
  if (spec.shared !== true) return { jobLaunch: own, view: { root, mounts } };
  // Ranks send each other resolved paths, so a link would not do.
  const sharedDir = join(root, `${name}-shared`);
  // A data file in the shared folder is a link into the main component's own folder, where each node has the next link.
  if (isSidecar(input) && spec.data?.some((one) => isInProject(one) && one.isFile))
    mounts.push({ source: attemptDir, target: join(root, name), isUnlinked: true });
  return {
    jobLaunch: launchPart({ ...input, paths: { ...seen, sharedDir } }),
    setupLaunch: own,
    view: { root, mounts: [...mounts, { source: firstDir, target: sharedDir }] },
  };
}

/** Adds the overlay on `cache` for a job with a setup, if the part can have mounts. */
export function withSetupLayer(
  stable: StablePaths,
  { spec, paths }: LaunchInput,
  root: string | undefined,
  cache: string,
): StablePaths {
  if (spec.setup === undefined || root === undefined || !canMount() || !canHaveView(spec)) return stable;
  const dataDir = dirname(dirname(paths.attemptDir));
  const folder = join(dataDir, LAYERS_FOLDER_NAME, basename(paths.attemptDir));
  const path = join(root, `setups-${basename(cache)}`);
  const mount = { source: mountPointOf(folder), target: path, receivesMounts: true, outside: cache };
  const mounts = [...(stable.view?.mounts ?? []), mount];
  return { ...stable, view: { root, mounts }, setupLayer: { folder, path } };
}

/** A preparation may mount something for the tasks. Where a view would hide that, only a checkpoint or another component is worth it. */
function canHaveView({ container, preparation, checkpoint, component }: JobSpec): boolean {
  if (container !== undefined) return true;
  return (
    canMount() && (preparation === undefined || (checkpoint ?? component) !== undefined || mountsPropagate())
  );
}

const PATHS_WARNING =
  "this node cannot mount the job's folders, so their absolute paths may change when the job restarts, " +
  "and a framework may lose track of its checkpoints. Mounts need root with CAP_SYS_ADMIN, which a container may lack, and a data folder that only root can move.";

/** The node's first task begins its stderr with the warning. */
function withWarning(launch: LaunchResult, warning: string): LaunchResult {
  if (launch.kind === "refused") return launch;
  const warn = ["/bin/sh", "-c", 'echo "$0" >&2; exec "$@"', `gpumesh: warning: ${warning}`];
  const [first, ...others] = launch.tasks;
  if (first === undefined) return launch;
  return { ...launch, tasks: [{ ...first, argv: [...warn, ...first.argv] }, ...others] };
}
