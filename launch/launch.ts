import { isUnderMpirun, rankCount, ranksOfPart, tasksOfPart } from "../model/job/ranks.ts";
import { hasPort, serverPort } from "../model/job/server.ts";
import { usesFramework } from "../model/job/toolkit.ts";
import { withHiddenValues } from "../model/secrets/hidden-variables.ts";
import { namesOfSecrets } from "../model/secrets/secret.ts";
import { nodeEnvironment } from "./environment.ts";
import type { NodeEnvironment } from "./environment.ts";
import { checkedLine } from "./fail-fast.ts";
import { gpuNumberWords } from "./gpu.ts";
import type { LaunchInput, LaunchRefused, PartLaunch, TaskLaunch } from "./launch-input.ts";
import { withHangVariables } from "./hang.ts";
import { hubWords } from "./hub.ts";
import { hasEmptyFolder, layoutOf, PREMADE_FOLDER_NAMES, TMP_FOLDER_NAME, tmpFolderName } from "./layout.ts";
import { isOnLoopback, onItsNetwork, partAt } from "./gang.ts";
import { exclusionWords, hostFiles, mpirunCommand, rankMark } from "./mpi.ts";
import { emptyGraphFile, oldNcclWords } from "./nccl.ts";
import { launcherTask } from "./node-launchers.ts";
import { inputPrelude } from "./input.ts";
import { programLine } from "./program-line.ts";
import { activationWords, environmentCheck } from "./python.ts";
import { rayHelper } from "./ray.ts";
import { planResumption } from "./resume.ts";
import { setupTask } from "./setup.ts";
import { quoteWord } from "./shell.ts";
import { excessOfWorkers, tensorFlowPorts, tensorFlowTasks } from "./tensorflow.ts";
import { rankEnvironment } from "./torch.ts";

export type { LaunchInput, LaunchRefused, NodePaths, PartLaunch, TaskLaunch } from "./launch-input.ts";

export type LaunchResult = PartLaunch | LaunchRefused;

/**
 * What one node of a placed gang needs to start, as data: folders, files, environment and commands. The same input
 * gives the same result on every node and at every call. A user's mistake, such as a path with an unknown variable,
 * gives a refusal with its reason.
 */
export function launchPart(given: LaunchInput): LaunchResult {
  const spec = withHiddenValues(given.spec, given.secrets ?? {});
  const placed = { ...given, spec, attempt: onItsNetwork(given.attempt) };
  const node = withHangVariables(placed, nodeEnvironment(placed));
  if (node.kind === "refused") return node;
  const { toolkit, prelude, check } = planResumption(placed, node.checkpoint);
  const input = { ...placed, spec: { ...placed.spec, toolkit } };
  const line = programLine(input, node.expander);
  if (line.kind === "refused") return line;
  const excess = excessOfWorkers(input);
  if (excess !== null) return { kind: "refused", reason: excess };

  const layout = layoutOf(input);
  const own = [layout.jobTemp, layout.tmp, layout.mounts, layout.remote];
  if (hasEmptyFolder(input)) own.push(...PREMADE_FOLDER_NAMES.map((name) => `${layout.code}/${name}`));
  // Job files may rely on it, even where it is not TMPDIR.
  if (tmpFolderName(input) !== TMP_FOLDER_NAME) own.push(`${input.paths.attemptDir}/${TMP_FOLDER_NAME}`);
  const shared = node.shared === null ? [] : [node.shared];
  const checkpoints = node.checkpoint?.kind === "shared" ? [node.checkpoint.path] : [];
  const omission = input.attempt.omitsDirectory && 'rmdir "$GPUMESH_CHECKPOINT_DIR" 2>/dev/null || :';
  const checks = [omission, environmentCheck(input.spec), line.check, check].flatMap((text) => text ?? []);
  const command = inputPrelude(spec) + prelude + line.text;
  return {
    kind: "launch",
    tasks: tasksOfPart(input.spec, input.partIndex).length > 0 ? tasksOf(input, node, command) : [],
    setup: setupTask(input, node.environment),
    preparation: preparationOf(input, node),
    programs: [...(isUnderMpirun(input.spec) ? ["mpirun"] : []), ...line.programs],
    check: checks.length === 0 ? null : checks.join("\n"),
    ports: portsOf(input),
    environment: node.environment,
    literals: input.spec.environment.flatMap(({ name, literal }) => (literal ? name : [])),
    hidden: namesOfSecrets(spec),
    activation: [
      ...activationWords(input.spec),
      ...hubWords(input),
      ...exclusionWords(input.spec),
      ...gpuNumberWords(input),
      ...oldNcclWords(input),
    ],
    directories: [...own, ...shared, node.logDirectory, ...node.outputs, ...checkpoints],
    files: [
      ...hostFiles(input),
      ...emptyGraphFile(input),
      ...(usesFramework(toolkit, "ray") ? [rayHelper(input)] : []),
      { path: layout.stopFile, content: "", mode: 0o644 },
      ...(isUnderMpirun(input.spec) ? [rankMark(input)] : []),
    ],
    folders: [...node.folders, ...checkpoints],
    logDirectory: node.logDirectory,
    workingDirectory: node.workingDirectory,
    checkpoint: node.checkpoint,
  };
}

/**
 * The output files have Batch AI's names, with the node's name if there are several nodes, because one folder may
 * hold all of them.
 */
function preparationOf(
  { spec, attempt, partIndex }: LaunchInput,
  { environment }: NodeEnvironment,
): TaskLaunch | null {
  if (spec.preparation === undefined) return null;
  const suffix = attempt.parts.length > 1 ? `-${partAt(attempt, partIndex).node}` : "";
  return {
    name: "preparation",
    index: 0,
    label: "preparation",
    argv: ["/bin/sh", "-c", checkedLine(spec, spec.preparation)],
    environment,
    stdoutName: `stdout-job_prep${suffix}.txt`,
    stderrName: `stderr-job_prep${suffix}.txt`,
  };
}

function tasksOf(input: LaunchInput, node: NodeEnvironment, line: string): readonly TaskLaunch[] {
  const { toolkit } = input.spec;
  if (isUnderMpirun(input.spec)) return [mpirunTask(input, node, line)];
  switch (toolkit.kind) {
    case "pyTorch":
    case "caffe2":
      return rankTasks(input, node, line);
    case "torchrun":
    case "accelerate":
    case "deepspeed":
    case "jax":
    case "ray":
    case "everyNode":
      return [launcherTask(input, toolkit, node.environment, line)];
    case "tensorFlow":
      return tensorFlowTasks(input, toolkit, node.environment, line);
    default:
      return [mainTask(node, line)];
  }
}

/** The ranks meet on the first node, and a server listens there. */
function portsOf(input: LaunchInput): readonly number[] {
  const { spec, attempt, partIndex } = input;
  const served = hasPort(spec) ? [serverPort(attempt)] : [];
  const rendezvous = partIndex === 0 ? [attempt.launch.rendezvousPort, ...served] : [];
  if (usesFramework(spec.toolkit, "tensorflow"))
    return [...rendezvous, ...tensorFlowPorts(input, { serverCount: 0 })];
  return spec.toolkit.kind === "tensorFlow"
    ? [...rendezvous, ...tensorFlowPorts(input, spec.toolkit)]
    : rendezvous;
}

function mainTask({ environment }: NodeEnvironment, line: string): TaskLaunch {
  const own = { GPUMESH_TASK_INDEX: "0", AZ_BATCHAI_TASK_INDEX: "0" };
  return soleTask("main", ["/bin/sh", "-c", line], { ...environment, ...own });
}

function mpirunTask(input: LaunchInput, node: NodeEnvironment, line: string): TaskLaunch {
  // The line's paths are those of the head, but each node has its own folder for the attempt.
  const ofNode = (text: string, folder: string, variable: string): string =>
    text.replaceAll(`${quoteWord(folder).slice(0, -1)}/`, `"$${variable}/"'`);
  const { attemptDir, poolMountRoot = attemptDir, mountRoot = attemptDir } = input.paths;
  const everywhere = [
    [attemptDir, "GPUMESH_ATTEMPT_DIR"] as const,
    [poolMountRoot, "GPUMESH_MOUNT_ROOT"] as const,
    [mountRoot, "GPUMESH_JOB_MOUNT_ROOT"] as const,
  ].reduce((text, [folder, variable]) => ofNode(text, folder, variable), line);
  const argv = mpirunCommand(rankCount(input.spec), everywhere, {
    isOneMachine: isOnLoopback(input.attempt) && input.spec.nodeCount > 1,
  });
  return soleTask("mpirun", argv, node.environment);
}

function soleTask(
  label: string,
  argv: readonly string[],
  environment: TaskLaunch["environment"],
): TaskLaunch {
  return {
    name: "task-0",
    index: 0,
    label,
    argv,
    environment,
    stdoutName: "stdout.txt",
    stderrName: "stderr.txt",
  };
}

/** As in Batch AI, the output files have the rank's number if there are several ranks. */
function rankTasks(input: LaunchInput, node: NodeEnvironment, line: string): readonly TaskLaunch[] {
  const { first, count } = ranksOfPart(input.spec, input.partIndex);
  const several = rankCount(input.spec) > 1;
  return Array.from({ length: count }, (_, local) => {
    const rank = first + local;
    const suffix = several ? `-${rank}` : "";
    return {
      name: `task-${rank}`,
      index: rank,
      label: `rank ${rank}`,
      argv: ["/bin/sh", "-c", line],
      environment: { ...node.environment, ...rankEnvironment(input, rank) },
      stdoutName: `stdout${suffix}.txt`,
      stderrName: `stderr${suffix}.txt`,
    };
  });
}
