import { isKnownLog } from "../../../transfer/save-names.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { findFiles } from "../../artifacts/results/find-files.ts";
import { files } from "../../guarded-fs/files.ts";

export interface ListedFile {
  readonly kind: "file";
  readonly path: string;
  readonly size: number;
  /** Unix ms by the storage's clock. */
  readonly ctimeMs: number;
}

/** The files of a checkpoint directory of any size, without the logs of known tools. */
export async function* listFiles({
  folder,
  user,
}: Pick<CheckpointLocation, "folder" | "user">): AsyncGenerator<ListedFile> {
  if ((await files.look(folder)) === null) return;
  for await (const found of findFiles({ path: folder }, user))
    for (const { path, size, changedAtMs } of found)
      if (!isKnownLog(path)) yield { kind: "file", path, size, ctimeMs: changedAtMs };
}
