import { join, relative } from "node:path";
import { CODE_FOLDER_NAME } from "../../../scheduler/launch/layout.ts";
import { shellWord } from "../../../scheduler/model/text/shell-word.ts";
import { WEIGHTS } from "../../../transfer/save-names.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { findFiles } from "../../artifacts/results/find-files.ts";

/** A warning if the job has saved weights beside its checkpoint directory since this time (Unix ms), and none in it; else empty. */
export async function findStraySave(
  { entry, attemptDir, folder, user }: CheckpointLocation,
  sinceMs: number,
  bytesMin = 1,
): Promise<string> {
  const path = join(attemptDir, CODE_FOLDER_NAME);
  if (folder === path) return "";
  const findWritten = async (
    where: Parameters<typeof findFiles>[0],
    isSave: (path: string, size: number) => boolean,
  ) => {
    for await (const files of findFiles(where, user)) {
      const save = files.find(
        (file) => file.changedAtMs > sinceMs && file.size > 0 && isSave(file.path, file.size),
      );
      if (save !== undefined) return save.path;
    }
    return null;
  };
  const beside = { path, except: [relative(path, folder)] };
  const stray = await findWritten(
    beside,
    (file, size) => size >= bytesMin && WEIGHTS.test(file) && !/(?:^|\/)\./.test(file),
  );
  // The directory's first snapshot comes some seconds after its first save.
  if (stray === null || (await findWritten({ path: folder }, (file) => WEIGHTS.test(file))) !== null)
    return "";
  const better = stray.includes("/") ? (stray.split("/", 1)[0] ?? "") : ".";
  return `${entry.spec.checkpoint?.path} contains no checkpoint, but the job has written ${stray}, which a restart would lose: if the program loads that file when it starts again, use --checkpoint ${shellWord(better)}`;
}
