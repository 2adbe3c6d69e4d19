import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { LaunchInput } from "../../../launch/launch-input.ts";
import type { Attempt } from "../../../model/job/job.ts";
import { cudaIndexes, isOn, type Gpu } from "../../../model/node/inventory.ts";
import { canMount, mountsPropagate } from "../../executor/processes/own-mounts.ts";
import { lostDevices } from "../../hardware/gpu-devices.ts";
import type { AssignedEntry } from "../ledger.ts";

/** The device files of a MIG device; undefined if they are unknown. */
export type MigFiles = (uuid: string) => readonly string[] | undefined;

interface Constrained {
  readonly deniedDevices: readonly string[];
  /** With the part's GPUs numbered from 0 if others are denied: CUDA counts only those that it can open. */
  readonly attempt: Attempt;
  readonly gpus: NonNullable<LaunchInput["gpus"]>;
  /** Why the part would fail on this node; null if it may start. */
  readonly refusal: string | null;
}

/**
 * Chooses the GPU device files that a part must not open, like Slurm's ConstrainDevices.
 *
 * @param gpus all of the node
 */
export function constrainGpus(
  entry: AssignedEntry,
  gpus: readonly Gpu[],
  migFiles: MigFiles,
  prefix = "/dev/nvidia",
): Constrained {
  const { spec, attempt, partIndex } = entry;
  const part = attempt.parts[partIndex];
  const own = gpus.filter((gpu) => part?.gpus.some((device) => isOn(gpu, device)));
  const others = [...otherDevices(gpus, own, prefix), ...migNeighbours(own, part?.gpus ?? [], migFiles)];
  const lost = lostDevices(gpus, prefix);
  const hidesOthers = attempt.pool?.constrainGpus !== false && others.length > 0;
  const unwanted = hidesOthers ? others : lost;
  const deniedDevices = unwanted.length > 0 && canConstrain(entry) ? unwanted : [];
  const isConstrained = hidesOthers && deniedDevices.length > 0;
  const gpuIndexes = cudaIndexes(isConstrained ? own : gpus, part?.gpus ?? []);
  // A MIG device has no number.
  const mayNumber = !spec.gpuUuids && !gpuIndexes.includes(-1);
  // The leader has numbered only the GPUs that it knows.
  const isRenumbered =
    part?.gpuIndexes === undefined
      ? mayNumber && attempt.pool?.gpuIds === "index"
      : isConstrained || !gpuIndexes.includes(-1);
  return {
    deniedDevices,
    attempt:
      part && isRenumbered
        ? { ...attempt, parts: attempt.parts.with(partIndex, { ...part, gpuIndexes }) }
        : attempt,
    gpus: { count: gpus.length, indexes: mayNumber ? gpuIndexes : undefined },
    refusal: deniedDevices.length > 0 ? null : whyNcclFails(entry, lost),
  };
}

/** The files decide, because the inventory lacks a GPU that was lost before the daemon started. */
function otherDevices(gpus: readonly Gpu[], own: readonly Gpu[], prefix: string): readonly string[] {
  if (gpus.length === 0 || own.some(({ minorNumber }) => minorNumber === null)) return [];
  const allowed = new Set(own.map(({ minorNumber }) => `${prefix}${minorNumber}`));
  const folder = dirname(`${prefix}0`);
  const paths = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  const isDevice = (path: string): boolean =>
    path.startsWith(prefix) && /^\d+$/.test(path.slice(prefix.length));
  return paths.filter((path) => isDevice(path) && !allowed.has(path));
}

/** The driver lets everybody open all instances of a GPU. Two MIG devices may share the file of their GPU instance. */
function migNeighbours(
  own: readonly Gpu[],
  devices: readonly string[],
  migFiles: MigFiles,
): readonly string[] {
  const allowed = new Set(devices.flatMap((uuid) => migFiles(uuid) ?? []));
  if (allowed.size === 0) return [];
  const all = new Set(own.flatMap(({ mig = [] }) => mig).flatMap(({ uuid }) => migFiles(uuid) ?? []));
  return [...all.difference(allowed)].filter((path) => existsSync(path));
}

function whyNcclFails({ spec, attempt }: AssignedEntry, [lost]: readonly string[]): string | null {
  const hasSeveralGpus = attempt.parts.flatMap((part) => part.gpus).length > 1;
  if (lost === undefined || !hasSeveralGpus || spec.container !== undefined) return null;
  return `the lost GPU ${lost} cannot be hidden from this job, so NCCL would fail: reboot the node`;
}

function canConstrain({ spec }: AssignedEntry): boolean {
  // A container has only the job's GPUs.
  if (spec.container !== undefined || !canMount()) return false;
  // An operator's preparation may mount something for the tasks, which a mount namespace must not hide.
  return spec.preparation === undefined || spec.confined === true || mountsPropagate();
}
