import { shownPath } from "../../../transfer/manifest.ts";
import { WEIGHTS } from "../../../transfer/save-names.ts";

/**
 * A snapshot leaves out the entries that the job's user cannot read. Without a part of the save it would replace a whole one.
 *
 * @param wasThere whether the previous snapshot has this path
 * @throws if one of these entries may belong to a save: it was in a snapshot, has weights, or is numbered like `step-7`
 */
export function checkUnreadable(paths: readonly string[], wasThere: (path: string) => boolean): void {
  const save = paths.find((path) => wasThere(path) || WEIGHTS.test(path) || /\d/.test(path));
  if (save === undefined) return;
  throw new Error(
    `the job's user cannot read ${shownPath(save)}, which may belong to a save: change its owner or mode, or leave it out with --checkpoint-exclude`,
  );
}
