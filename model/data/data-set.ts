import type { Code, JobData } from "../job/job.ts";
import { defined } from "../defined.ts";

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

/** Whether the job reads a data set that is stored under its name. */
export function isNamed({ upload, from }: JobData): boolean {
  return upload === undefined && from === undefined;
}

/** Whether both have a source, and take the same files from it. */
export function hasSameSource(one: JobData, other: JobData): boolean {
  return one.from !== undefined && describeSource(one) === describeSource(other);
}

export function describeSource({ from, include = [], exclude = [] }: JobData): string {
  return JSON.stringify([from, include, exclude]);
}

/** The entry with the version that one of `pinned` has of its source. */
export function withPinnedSource(one: JobData, pinned: readonly JobData[]): JobData {
  const { hub, origin, content, isPrivate, isFile } = pinned.find((other) => hasSameSource(one, other)) ?? {};
  return defined({ ...one, hub, origin, content, isPrivate, isFile });
}

/** The variable that tells a job where a data set is. */
export function dataVariable(name: string): string {
  return `GPUMESH_DATA_${name.replaceAll(/\W/g, "_")}`;
}
