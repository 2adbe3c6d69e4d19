import { join, relative } from "node:path";
import { CODE_FOLDER_NAME } from "../../scheduler/launch/layout.ts";
import { shellWord } from "../../scheduler/model/text/shell-word.ts";
import type { CheckpointLocation } from "../agent/part/job-storage.ts";
import { findFiles } from "../artifacts/results/find-files.ts";
import { WEIGHTS } from "./save-detector.ts";

/** A warning if the job has saved weights beside its checkpoint directory since this time (Unix ms); else empty. */
export async function findStraySave(
  { entry, attemptDir, folder, user }: CheckpointLocation,
  sinceMs: number,
): Promise<string> {
  const path = join(attemptDir, CODE_FOLDER_NAME);
  if (folder === path) return "";
  for await (const files of findFiles({ path, except: [relative(path, folder)] }, user)) {
    const save = files.find(
      (file) =>
        file.changedAtMs > sinceMs &&
        file.size > 0 &&
        WEIGHTS.test(file.path) &&
        !/(?:^|\/)\./.test(file.path),
    );
    if (save === undefined) continue;
    const better = save.path.includes("/") ? (save.path.split("/", 1)[0] ?? "") : ".";
    return `${entry.spec.checkpoint?.path} contains no checkpoint, but the job has written ${save.path}, which a restart would lose: if that is its checkpoint, use --checkpoint ${shellWord(better)}`;
  }
  return "";
}
