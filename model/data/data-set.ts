import type { Code } from "../job/job.ts";

/** A folder that users have put into the mesh, for jobs to read. A job gets the version that is there when it is submitted. */
export interface DataSet extends Code {
  readonly name: string;
  /** Only jobs of this workspace read it; absent if all share it. */
  readonly workspace?: string;
  readonly files: number;
  /** The size of the files, whereas `bytes` is that of their tar file. */
  readonly fileBytes?: number;
  readonly putBy: string;
  /** Unix ms. */
  readonly putAt: number;
}

/** Puts a data set, or a new version of it, under this name. */
export interface SetDataSet {
  readonly kind: "setDataSet";
  readonly at: number;
  readonly requestId: string;
  readonly name: string;
  /** As in `DataSet`. Each workspace has its own names. */
  readonly workspace?: string;
  /** Null removes the data set. */
  readonly content: (Code & Pick<DataSet, "files" | "fileBytes">) | null;
  readonly by: string;
}

/** The data set that a name means in a workspace: its own, or else a shared one. */
export function findDataSet(
  mesh: { readonly dataSets?: readonly DataSet[] } | null,
  name: string,
  workspace: string,
): DataSet | undefined {
  const named = mesh?.dataSets?.filter((one) => one.name === name) ?? [];
  return named.find((one) => one.workspace === workspace) ?? named.find((one) => one.workspace === undefined);
}

/** The variable that tells a job where a data set is. */
export function dataVariable(name: string): string {
  return `GPUMESH_DATA_${name.replaceAll(/\W/g, "_")}`;
}
