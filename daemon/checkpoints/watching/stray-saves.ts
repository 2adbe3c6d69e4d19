import { join, relative } from "node:path";
import { CODE_FOLDER_NAME } from "../../../launch/layout.ts";
import { canRerun, formatRerun } from "../../../model/job/rerun-line.ts";
import { shellWord } from "../../../model/text/shell-word.ts";
import { WEIGHTS } from "../../../transfer/save-names.ts";
import { suggestMark } from "../../../transfer/suggest-mark.ts";
import type { CheckpointLocation } from "../../agent/part/job-storage.ts";
import { findFiles, type FoundFile } from "../../artifacts/results/find-files.ts";
import { QUIET_MS } from "../../../transfer/quiet-times.ts";

/** A warning if the job has saved weights beside its checkpoint directory since this time (Unix ms), and none in it; else empty. */
export async function findStraySave(
  { entry, attemptDir, folder, user }: CheckpointLocation,
  sinceMs: number,
  bytesMin = 1,
): Promise<string> {
  const path = join(attemptDir, CODE_FOLDER_NAME);
  if (folder === path) return "";
  const listNew = async (where: Parameters<typeof findFiles>[0], fits?: typeof isWeights) => {
    const pages = await Array.fromAsync(findFiles(where, user), (files) =>
      files.filter((file) => file.changedAtMs > sinceMs && fits?.(file) !== false),
    );
    return pages.flat();
  };
  const beside = await listNew({ path, except: [relative(path, folder)] }, isWeights);
  const stray = beside.find((file) => file.size >= bytesMin && !/(?:^|\/)\./.test(file.path))?.path;
  if (stray === undefined) return "";
  const inside = await listNew({ path: folder });
  // The directory's first snapshot comes some seconds after its first save.
  if (inside.some(isWeights)) return "";
  const better = stray.includes("/") ? (stray.split("/", 1)[0] ?? "") : ".";
  const startsFresh = entry.spec.restartsFresh && entry.attempt.from === undefined && inside.length === 0;
  const harm = entry.spec.keepsCopy && !startsFresh ? "does not count as a save" : "a restart would lose";
  const warning = `${entry.spec.checkpoint?.path} contains no checkpoint, but the job has written ${stray}, which ${harm}: if the program loads that file when it starts again, use --checkpoint ${shellWord(better)}`;
  if (!canRerun(entry.spec)) return warning;
  const saves = beside
    .map((file) => ({ ...file, path: relative(better, file.path) }))
    .filter((file) => !file.path.startsWith("."));
  // In the middle of a save, its last file is not known yet.
  const isWhole = saves.every(({ changedAtMs }) => Date.now() - changedAtMs >= QUIET_MS);
  const checkpointMark = isWhole ? suggestMark(saves) : undefined;
  return `${warning}. To start from scratch with that: ${formatRerun(entry.job, { from: null, checkpoint: better, checkpointMark })}`;
}

function isWeights({ path, size }: FoundFile): boolean {
  return size > 0 && WEIGHTS.test(path);
}
