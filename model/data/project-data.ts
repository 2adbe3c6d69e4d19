import type { JobData, JobSpec } from "../job/job.ts";
import { isNamed, withPinnedSource } from "./data-set.ts";

/** A data set at a relative path, in the job's working directory. */
export type ProjectData = JobData & { readonly path: string };

export function isInProject(data: JobData): data is ProjectData {
  return data.path !== undefined && !data.path.startsWith("/");
}

/** Makes `images` of `./images/`. */
export function trimPath(path: string): string {
  return path.replace(/^\.\/(?=[^/])/, "").replace(/(?<=[^/])\/$/, "");
}

/** Gives each data set with `upload` the content that the submitter has stored for its path, and each source its pinned version. */
export function withUploadedData(spec: JobSpec, uploads: readonly JobData[] = []): JobSpec {
  if (spec.data === undefined) return spec;
  const data = spec.data.map((one): JobData => {
    if (one.from !== undefined) return withPinnedSource(one, uploads);
    const { content, isFile } = (one.upload && uploads.find(({ path }) => path === one.path)) ?? {};
    return content === undefined ? one : { ...one, content, isPrivate: true, ...(isFile && { isFile }) };
  });
  return { ...spec, data };
}

/** The job without the mesh's named data sets, and without files of the hub. All its other contents came with it. */
export function withoutNamedData(spec: Partial<JobSpec>): Partial<JobSpec> {
  return { ...spec, data: spec.data?.filter((one) => !isNamed(one) && one.hub === undefined) ?? [] };
}

/** Whether the data set takes the place of this relative path. */
export function covers(data: ProjectData, path: string): boolean {
  return `${trimPath(path)}/`.startsWith(`${data.path}/`);
}
