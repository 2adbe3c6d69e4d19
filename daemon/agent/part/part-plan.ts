import type { Toolkit } from "../../../model/job/toolkit.ts";
import { networkInterfaces } from "node:os";
import { dirname, join } from "node:path";
import { COMPILE_CACHE_NAME } from "../../../launch/environment.ts";
import { gangHosts, mergeHosts } from "../../../launch/gang-hosts.ts";
import type { LaunchResult } from "../../../launch/launch.ts";
import { launchPart } from "../../../launch/launch.ts";
import {
  CODE_FOLDER_NAME,
  hasEmptyFolder,
  isWithin,
  dataFolderOf,
  PRIVATE_FOLDER_NAME,
  REMOTE_FOLDER_NAME,
  tmpFolderName,
} from "../../../launch/layout.ts";
import {
  borrowsCode,
  findCodeNode,
  isFolderOfFirstNode,
  SHARED_FOLDER_NAME,
} from "../../../launch/shared-folder.ts";
import { ncclFiles } from "../../../launch/nccl.ts";
import { isLabel } from "../../../launch/nccl-interface.ts";
import type { NetworkInterface } from "../../../model/node/inventory.ts";
import { interfacesOf, reachable } from "../../hardware/host.ts";
import { absolutePath, isGrafted, placeOfData } from "../../../launch/data-places.ts";
import { memoize } from "../../../model/memoize.ts";
import type { JobSpec } from "../../../model/job/job.ts";
import {
  FIRST_PART_FOLDER,
  GANG_FOLDER,
  isOfPool,
  POOL_FOLDER,
  type Volume,
} from "../../../model/job/volume.ts";
import type { PartHandle, PartSetup } from "../../executor/executor.ts";
import { mountFor, type FolderMount } from "../../executor/containers/folder-mount.ts";
import { readIfThere } from "../../../runtime/read-if-there.ts";
import { canMount } from "../../executor/processes/own-mounts.ts";
import { findUser, hasDaemonRights, runAs, userOfJob } from "../../executor/run-as.ts";
import { deriveEndpointUrl } from "../hub/endpoint-url.ts";
import type { AssignedEntry } from "../ledger.ts";
import { attemptKey, entryKey } from "../ledger.ts";
import type { CommandLog } from "../../artifacts/logs/output-file.ts";
import { findNeighbourDir, makePartToken, nameCodeAttempt } from "./neighbours.ts";
import type { PartContext } from "./part-context.ts";
import { planStablePaths, withSetupLayer, type StablePaths } from "./stable-paths.ts";
import { planProjectData, type ProjectCopy } from "./plan-project-data.ts";
import { constrainGpus, type MigFiles } from "./constrain-gpus.ts";
import { isSystemAccount } from "../../../runtime/passwd.ts";
import type { LaunchInput, NodePaths } from "../../../launch/launch-input.ts";
import { expandVolumes } from "../../../launch/volumes.ts";

/** What a part is on this node, and what it starts. */
export interface PartPlan extends Omit<StablePaths, "view"> {
  readonly handle: PartHandle;
  readonly setup: PartSetup;
  /** With the daemon's own paths. */
  readonly launch: LaunchResult;
  /** The launches from which commands start, given the values of the job's secrets. The plan's own lack those variables. */
  readonly withSecrets: (
    values: Readonly<Record<string, string>>,
  ) => Pick<StablePaths, "jobLaunch" | "setupLaunch">;
  /** The same `jobLaunch`, if the job had this toolkit. */
  readonly withToolkit: (toolkit: Toolkit, secrets: Readonly<Record<string, string>>) => LaunchResult;
  /** The checkpoint directory by the daemon's own path; null if none is replicated. */
  readonly checkpointDir: string | null;
  /** The name of TMPDIR in the attempt's folder. */
  readonly tmpName: string;
  /** The path by which the job finds the attempt's own folder on each of its nodes. */
  readonly commonDir: string;
  /** Where it has the attempt folder with the job's shared working directory; its own if it borrows none. */
  readonly firstDir: string;
  /** The uid of its user; null for the daemon's own. */
  readonly owner: number | null;
  /** Where its user has the results of set-ups, by the path that jobs see. */
  readonly setups: string;
  readonly volumes: readonly Volume[];
  /** Where the volumes are mounted: outside the attempt folder, so that nobody who removes that folder empties them. */
  readonly mountRoot: string;
  /** The ids of the output directories of which this node keeps copies, if they are on volumes: the first node's. */
  readonly outputs: readonly string[];
  readonly hasPoolSettings: boolean;
  /** Why the part cannot use its GPUs even if they are free; null if it can. */
  readonly gpuRefusal: string | null;
  /** The folders that are linked to their paths, because this node cannot mount. */
  readonly links: readonly FolderMount[];
  /** The data sets that are copied into the attempt's folder, because nothing else would protect the node's cache. */
  readonly copies: readonly FolderMount[];
  readonly projectCopies: readonly ProjectCopy[];
  /** Those with which `placeOfData` says where the job finds a data set. */
  readonly dataPaths: Parameters<typeof placeOfData>[1];
}

export function planPart(
  context: Pick<PartContext, "jobsDir" | "paths" | "runAs"> & Partial<Pick<PartContext, "gpus" | "ledger">>,
  entry: AssignedEntry,
): PartPlan {
  const { job, spec, partIndex } = entry;
  const nodeGpus = context.gpus?.facts().inventory.gpus ?? [];
  const migFiles: MigFiles = (uuid) => context.gpus?.migFiles(uuid);
  const { attempt, deniedDevices, gpus, refusal } = constrainGpus(entry, nodeGpus, migFiles);
  const dir = join(context.jobsDir, entryKey(entry));
  const node = attempt.parts[partIndex]?.node ?? "";
  const handle = { id: entryKey(entry), dir, token: makePartToken(attempt.launch, node) };
  const user = userOfJob(spec, context.runAs);
  const { memoryMiB, cpus, processes, bestEffort } = spec.limits ?? {};
  const found = user === undefined ? undefined : findUser(user);
  const owner = found === undefined || found.uid === process.getuid?.() ? null : found.uid;
  const meshHome =
    found?.isOfMesh && spec.container === undefined
      ? join(dirname(context.jobsDir), "homes", String(found.uid))
      : undefined;
  // On most systems nobody has no folder.
  const homeOfNobody = hasEmptyFolder(entry) && !spec.shared ? join(dir, CODE_FOLDER_NAME) : dir;
  const home = user === "nobody" ? homeOfNobody : (meshHome ?? found?.home ?? context.paths.home);
  const { previous } = attempt;
  const previousDir = previous === null ? null : join(context.jobsDir, attemptKey(job, previous));
  const before =
    previous !== null && spec.outputDirectories.length > 0
      ? context.ledger?.get(attemptKey(job, previous))
      : undefined;
  const written = volumesOf(entry);
  const mountRoot = join(dirname(context.jobsDir), "volumes", entryKey(entry));
  const { short, viewRoot, ...common } = context.paths;
  // The job's user could move the target of the short path, so the container engine must not follow that path.
  const isCut =
    spec.container !== undefined && owner !== null && short && !mountFor(short.jobsDir, found ?? null);
  const shortAttemptDir = short && !isCut ? join(short.jobsDir, entryKey(entry)) : dir;
  const setups = join(dirname(dirname(shortAttemptDir)), setupsFolder(owner));
  const paths = {
    ...common,
    compileCache: join(setups, COMPILE_CACHE_NAME),
    ...(isCut && short.instead),
    home,
    attemptDir: dir,
    shortAttemptDir,
    previousDir,
    hubEndpoint: deriveEndpointUrl(entry),
    ...(!(spec.volumes ?? []).every(isOfPool) && { mountRoot }),
    ...(written.some(isOfPool) && { poolMountRoot: join(mountRoot, POOL_FOLDER) }),
  };
  const forbidden = whyForbidden(spec, context.runAs, user);
  const { dataSets: _, ...withoutCache } = paths;
  const couldChangeCache = owner === null && spec.container === undefined && !canMount();
  const jobPaths = couldChangeCache ? withoutCache : paths;
  const input = {
    job,
    spec,
    attempt,
    previousStartsInAttemptFolder:
      before?.kind !== "tombstone" && before?.attempt.startsInAttemptFolder === true,
    partIndex,
    paths: jobPaths,
    gpus,
    nodeGpus,
    addresses: readAddresses(entry),
  };
  const { launch, volumes } = planLaunch(input, written, forbidden);
  const neighbourDir = findNeighbourDir(entry);
  const firstDir = borrowsCode(entry) ? (neighbourDir ?? join(mountRoot, FIRST_PART_FOLDER)) : dir;
  const root = isCut ? undefined : viewRoot;
  const ownPaths = planStablePaths(input, launch, root, firstDir);
  const { view, ...stable } = withSetupLayer(ownPaths, input, root, setups);
  const { readable, grafts, links } = planReadOnlyMounts(spec, paths);
  const { projectCopies, ...dataMounts } = planProjectData(spec, jobPaths, view, firstDir);
  const isInVolume = (path: string): boolean => path.startsWith(`${mountRoot}/`);
  // The code arrives while the container is made, and is inside the attempt's folder, which the container has.
  const isInCode = (path: string): boolean =>
    [dir, shortAttemptDir].some((folder) => isWithin(path, join(folder, CODE_FOLDER_NAME)));
  const needsMount = (path: string): boolean => !isInVolume(path) && !isInCode(path);
  const ownGpus = attempt.parts[partIndex]?.gpus ?? [];
  const project = spec.uploadedEnvironment?.submittedFrom;
  const setup = {
    user,
    home: meshHome,
    limits: { memoryMiB, cpus, pids: processes, bestEffort },
    readable,
    view,
    hasGpus: ownGpus.length > 0,
    deniedDevices,
    grafts,
    ...dataMounts,
    project: project && isWithin(spec.workingDirectory ?? "", project) ? undefined : project,
    hosts: planHosts(entry),
    container: spec.container && {
      ...(view && { view }),
      readable,
      ...spec.container,
      pinned: attempt.image,
      refresh: attempt.refreshImage,
      mounts: attempt.pool?.mounts,
      devices: attempt.pool?.devices,
      folders: [
        dir,
        shortAttemptDir,
        // The link `code` leads there.
        ...(neighbourDir === null ? [] : [neighbourDir]),
        ...((spec.setup ?? spec.checkpoint) === undefined ? [] : [setups]),
        ...(launch.kind === "launch" ? launch.folders.filter(needsMount) : []),
      ],
      ...(volumes.length > 0 && { mountRoot }),
      files: launch.kind === "launch" ? ncclFiles(launch.environment) : [],
      gpus: ownGpus,
    },
  };
  const outputs = partIndex === 0 ? spec.outputDirectories.map(({ id }) => id) : [];
  const checkpoint = launch.kind === "launch" && spec.checkpoint ? launch.checkpoint : null;
  const checkpointDir = checkpoint?.kind === "replicated" ? checkpoint.path : null;
  const withSecrets = memoize((secrets: Readonly<Record<string, string>>): StablePaths => {
    if (launch.kind === "refused" || !spec.secrets?.length) return stable;
    const whole = { ...input, secrets };
    return planStablePaths(whole, launchPart(whole), root, firstDir);
  });
  return {
    handle,
    setup,
    launch,
    ...stable,
    withSecrets,
    withToolkit(toolkit, secrets) {
      const other = { ...input, spec: { ...spec, toolkit }, secrets };
      return planStablePaths(other, launchPart(other), root, firstDir).jobLaunch;
    },
    checkpointDir,
    tmpName: tmpFolderName(entry),
    firstDir,
    commonDir: view?.mounts.find(({ source }) => source === dir)?.target ?? shortAttemptDir,
    owner,
    setups,
    volumes,
    mountRoot,
    outputs,
    links,
    copies: planCopies(spec, paths, jobPaths),
    projectCopies,
    dataPaths: jobPaths,
    gpuRefusal: refusal,
    hasPoolSettings: attempt.pool !== undefined,
  };
}

/** The addresses of the volumes depend on the launch's variables. */
function planLaunch(
  input: LaunchInput,
  volumes: readonly Volume[],
  forbidden: string | null,
): Pick<PartPlan, "launch" | "volumes"> {
  if (forbidden !== null) return { launch: { kind: "refused", reason: forbidden }, volumes };
  const launch = launchPart(input);
  if (launch.kind === "refused" || input.attempt.hasLiteralVolumes) return { launch, volumes };
  const expanded = expandVolumes(volumes, launch.environment);
  return expanded.kind === "refused" ? { launch: expanded, volumes } : { launch, volumes: expanded.volumes };
}

function readAddresses({ attempt, partIndex }: AssignedEntry): readonly NetworkInterface[] {
  const own = attempt.interfaces?.[partIndex] ?? attempt.parts[partIndex]?.network;
  if (!own || !isLabel(own.name)) return [];
  // Node omits interfaces whose link is down, such as an idle docker0, and NCCL does not. Their routes name them.
  const routes = (readIfThere("/proc/net/route") ?? "").split("\n").slice(1, -1);
  const routed = routes.map((line) => ({ ...own, name: line.replace(/\s.*/, "") }));
  return [...reachable(interfacesOf(networkInterfaces(), new Map())), ...routed];
}

function planHosts({ spec, attempt }: AssignedEntry): string | undefined {
  const hosts = gangHosts(spec, attempt);
  const file = hosts && canMount() ? readIfThere("/etc/hosts") : undefined;
  return hosts && file !== undefined ? mergeHosts(file, hosts) : undefined;
}

/** The job's data sets and uploaded environment. */
function planReadOnlyMounts(
  spec: JobSpec,
  paths: NodePaths,
): { readonly readable: readonly FolderMount[] } & Pick<PartSetup, "grafts"> & Pick<PartPlan, "links"> {
  const { data = [], uploadedEnvironment } = spec;
  const grafts = [
    ...data.filter((one) => isGrafted(one, spec)).map((one) => placeOfData(one, paths)),
    ...(uploadedEnvironment?.folders ?? []).map(({ path, content }) => ({
      source: join(dataFolderOf(paths), PRIVATE_FOLDER_NAME, content.id),
      target: path,
    })),
  ].toSorted((one, other) => one.target.length - other.target.length);
  const readable = data.filter((one) => !isGrafted(one, spec)).map((one) => placeOfData(one, paths));
  const moved = [...grafts, ...readable].filter(({ source, target }) => source !== target);
  if (moved.length > 0 && spec.container === undefined && !canMount()) return { readable, links: moved };
  return { readable, links: [], grafts: grafts.length === 0 ? undefined : grafts };
}

/** The data sets that the job finds elsewhere than in the node's cache, without a path of its own choice. */
function planCopies(
  { data = [] }: JobSpec,
  nodePaths: NodePaths,
  jobPaths: NodePaths,
): readonly FolderMount[] {
  return data
    .filter((one) => absolutePath(one) === undefined)
    .map((one) => ({ source: placeOfData(one, nodePaths).source, target: placeOfData(one, jobPaths).source }))
    .filter(({ source, target }) => source !== target);
}

/** Those of the job and its pool, and the folders of other parts that this one shares. */
function volumesOf(entry: AssignedEntry): readonly Volume[] {
  const { job, spec, attempt, partIndex } = entry;
  const { volumes = [] } = spec;
  const gangFolder = `${attempt.parts[0]?.node}:${attemptKey(job, attempt.number)}/${SHARED_FOLDER_NAME}`;
  // The dot follows the link that `moveToJobFolder` leaves.
  const codeFolder = `${findCodeNode(attempt)}:${nameCodeAttempt(entry)}/.`;
  const mount = (path: string, source: string): Volume => ({ path, kind: "node", source });
  return [
    ...volumes,
    ...(partIndex > 0 && isFolderOfFirstNode(spec, attempt) ? [mount(GANG_FOLDER, gangFolder)] : []),
    ...(borrowsCode(entry) && findNeighbourDir(entry) === null ? [mount(FIRST_PART_FOLDER, codeFolder)] : []),
  ];
}

/** Why this node may not run the job as this user; null if it may. */
function whyForbidden(
  { confined, account }: Pick<JobSpec, "confined" | "account">,
  byDefault: string | undefined,
  user: string | undefined,
): string | null {
  if (confined === true && hasDaemonRights(user))
    return `this node would run the job as ${user ?? "the daemon's user"}, which is allowed only for operators`;
  if (account !== undefined && user !== undefined) {
    const as = runAs(user);
    if (as.kind === "refused") return as.reason;
    const isAllowed = account.kind === "node" && account.system === true;
    if (user === account.name && !isAllowed && isSystemAccount(user))
      return `${user} is a system account on this node; an owner can allow it: gpumesh user set USER --account ${user} --allow-system-account`;
  }
  return byDefault !== undefined && user !== undefined && findUser(user)?.uid === 0
    ? "this node does not run jobs as root"
    : null;
}

/** The folder with the results of a user's set-ups, in the data folder. Null is the daemon's own user. */
export function setupsFolder(owner: number | null): string {
  return join("setups", String(owner ?? process.getuid?.()));
}

/** The environment of a command that runs beside those of the launch. */
export interface Surroundings {
  /** Use the environment of this task; by default that of the whole part. */
  readonly task?: string;
  /** Instead: use the environment that this node's task would have in a job with this toolkit. */
  readonly toolkit?: Toolkit;
  /** Variables to add. */
  readonly environment?: Readonly<Record<string, string>>;
}

const USER_COMMAND = "exec-";

/** The name of a command that a user runs beside the job's own, from the caller's id. */
export function userCommandName(id: string): string {
  return `${USER_COMMAND}${id}`;
}

export function isUserCommand(name: string): boolean {
  return name.startsWith(USER_COMMAND);
}

export type OutputFiles = Pick<CommandLog, "stdoutPath" | "stderrPath">;

/** Where a command writes: the job's own commands to its log folder, those of a remote shell to the attempt folder. */
export function outputFilesOf(launch: LaunchResult, attemptDir: string, command: string): OutputFiles {
  const known = launch.kind === "launch" ? [...launch.tasks, launch.preparation, launch.setup] : [];
  const own = known.find((each) => each?.name === command);
  if (launch.kind === "refused" || !own) {
    const base = join(attemptDir, REMOTE_FOLDER_NAME, command);
    return { stdoutPath: `${base}.out`, stderrPath: `${base}.err` };
  }
  const { logDirectory } = launch;
  return { stdoutPath: join(logDirectory, own.stdoutName), stderrPath: join(logDirectory, own.stderrName) };
}
