import { memoize } from "../memoize.ts";
import { isOnSharedStorage } from "./shared-storage.ts";
import type { JobRecord, JobSpec } from "./job.ts";

/** The path of the job's checkpoint directory, with its variables and without a slash at its end; null unless it is on shared storage. */
export function findSharedDirectory(spec: JobSpec): string | null {
  if (spec.checkpoint === undefined || !isOnSharedStorage(spec)) return null;
  const { path } = spec.checkpoint;
  return normalize(/^[/$~]/.test(path) ? path : `${spec.workingDirectory ?? "."}/${path}`);
}

/** Whether a file that matches the job's `checkpointMark` may be one that the other job has saved. */
export function maySeeSavesOf(job: JobRecord, other: JobRecord): boolean {
  const [own, others] = [expandDirectory(job), expandDirectory(other)];
  if (job.spec.checkpointMark === undefined || own === null || others === null) return false;
  // The directory of a batch script is the whole project, wherever it saves.
  return others.startsWith(own) || (own.startsWith(others) && other.spec.checkpointMark !== undefined);
}

/** Only nodes know the variables' values. So each becomes a text that is the same for two jobs if the value is. */
const expandDirectory = memoize(({ id, spec, submittedBy }: JobRecord): string | null => {
  const directory = findSharedDirectory(spec);
  if (directory === null) return null;
  const volumes = (spec.volumes ?? []).map(({ source }) => source).join();
  const known = new Map([
    ["HOME", `~${submittedBy}`],
    ["USER", submittedBy],
    ["GPUMESH_JOB_NAME", spec.name],
    ["GPUMESH_ARRAY_ID", String(spec.member?.array)],
    ["GPUMESH_WORKSPACE", spec.workspace],
    ["GPUMESH_EXPERIMENT", spec.experiment],
    ["GPUMESH_POOL", spec.pool],
    ["GPUMESH_MOUNT_ROOT", `pool ${spec.pool}`],
    ["GPUMESH_JOB_MOUNT_ROOT", `volumes ${encodeURIComponent(volumes)}`],
    ...spec.environment.flatMap(({ name, value }) => (value.includes("$") ? [] : [[name, value] as const])),
  ]);
  const expand = (_: string, braced?: string, plain = "HOME"): string =>
    known.get((braced ?? plain).replace("AZ_BATCHAI_", "GPUMESH_")) ?? `job ${id}`;
  return `${normalize(directory.replaceAll(/^~(?=\/|$)|\$(?:\{(\w+)\}|(\w+))/g, expand))}/`;
});

function normalize(path: string): string {
  const names: string[] = [];
  for (const name of path.split("/")) {
    if (name === ".." && names.length > 0 && names.at(-1) !== "..") names.pop();
    else if (name !== "" && name !== ".") names.push(name);
  }
  return (path.startsWith("/") ? "/" : "") + names.join("/");
}
