import { execFile } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { promisify } from "node:util";
import { errorMessage } from "../../../../runtime/errors.ts";
import type { JobData, JobSpec } from "../../../../model/job/job.ts";
import { dataVariable } from "../../../../model/data/data-set.ts";
import { ProgressMeter } from "../../../artifacts/progress.ts";
import { MAKE_MOUNT_POINT } from "../../../executor/processes/make-mount-point.ts";
import { canMount } from "../../../executor/processes/own-mounts.ts";
import { systemPath } from "../../../executor/processes/system-programs.ts";
import { files } from "../../../guarded-fs/files.ts";
import { entryKey, type AssignedEntry } from "../../ledger.ts";
import type { JobStorage, WantedData } from "../job-storage.ts";
import type { PartContext } from "../part-context.ts";
import { hasFilledDisk, READY, readyUnless, type Readiness, type PreparationHook } from "./hook.ts";
import { absolutePath, isGrafted, privateMountPoint } from "../../../../launch/data-places.ts";

const LOOK_MS_MAX = 5_000;
const MAKE = `${MAKE_MOUNT_POINT}PATH=${systemPath}; make_mount_point "$0"`;

/** Brings the data sets that the job reads. */
export function dataOf({ storage, paths }: Pick<PartContext, "storage" | "paths">): PreparationHook {
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const { spec, attempt } = entry;
      const { data = [], container } = spec;
      const gang = attempt.parts.map(({ node }) => node);
      try {
        for (const one of data) {
          const { name, content } = one;
          const obstacle = container === undefined ? await obstacleAt(one, spec) : null;
          if (content === undefined) return readyUnless(`data set ${name} no longer exists`);
          if (obstacle !== null) return readyUnless(obstacle);
          const mountPoint = privateMountPoint(one, paths);
          const isPrivate = mountPoint !== undefined;
          if (isPrivate) await mkdir(mountPoint, { recursive: true, mode: 0o711 });
          const progress = new ProgressMeter(content.bytes);
          const onBytes = (more: number): void => {
            progress.add(more);
            activity = `is fetching data set ${name}: ${progress.text}`;
          };
          const result = await bringToCache(
            storage,
            entry,
            { name, content, isPrivate, gang, onBytes },
            signal,
          );
          if (result.kind === "refused") return result;
        }
        return READY;
      } finally {
        activity = null;
      }
    },
    activity: () => activity,
  };
}

/** The cache may have most of the files already, so their size counts only once the disk has proved too full. */
export async function bringToCache(
  storage: JobStorage,
  entry: AssignedEntry,
  wanted: WantedData,
  signal: AbortSignal,
): Promise<Readiness> {
  const bring = (): Promise<Readiness> => storage.bringData(wanted, signal);
  const readiness = await bring();
  if (!hasFilledDisk(readiness)) return readiness;
  return storage.withSpace(
    { part: entryKey(entry), what: wanted.name, bytes: wanted.content.bytes },
    bring,
    signal,
  );
}

/** Why the data set cannot be at its path outside a container; null if it can. */
async function obstacleAt(data: JobData, spec: JobSpec): Promise<string | null> {
  const { name } = data;
  const path = absolutePath(data);
  // Without mounts, `linkFolders` decides.
  if (path === undefined || !canMount()) return null;
  const instead = `omit the data set's path and use $${dataVariable(name)}`;
  if (isGrafted(data, spec)) return null;
  try {
    await files.makeFolder(path, ["/bin/sh", "-c", MAKE, path]);
    const options = { env: { PATH: systemPath }, timeout: LOOK_MS_MAX };
    const { stdout } = await promisify(execFile)(
      "find",
      [path, "-mindepth", "1", "-print", "-quit"],
      options,
    );
    return stdout === ""
      ? null
      : `cannot mount data set ${name}: this node has other files in ${path}; ${instead}`;
  } catch (error) {
    const why = errorMessage(error);
    return `cannot mount data set ${name} at ${path}: ${why}; ${instead}`;
  }
}
