import type { JobData, JobSpec } from "../model/job/job.ts";
import type { NodePaths } from "./launch-input.ts";
import { dataFolderOf, PRIVATE_FOLDER_NAME } from "./layout.ts";

/** Where the node unpacks a data set, and where the job finds it. */
export function placeOfData(
  data: JobData,
  paths: NodePaths,
): { readonly source: string; readonly target: string } {
  const mountPoint = privateMountPoint(data, paths);
  const folder = dataFolderOf(paths) + (mountPoint === undefined ? "" : `/${PRIVATE_FOLDER_NAME}`);
  const source = `${folder}/${data.content?.id ?? data.name}`;
  return { source, target: data.path ?? mountPoint ?? source };
}

/** For a data set that jobs reach only through a mount: a folder that is empty for all others. */
export function privateMountPoint(
  { name, isPrivate }: JobData,
  { dataMounts }: Pick<NodePaths, "dataMounts">,
): string | undefined {
  return isPrivate === true && dataMounts !== undefined ? `${dataMounts}/${name}` : undefined;
}

/** Whether the data set's path exists only for the job. Root must not make or cover a folder of the node for such a user. */
export function isGrafted({ path }: JobData, { confined, account, container }: JobSpec): boolean {
  return path !== undefined && confined === true && account !== undefined && container === undefined;
}
