import { isBatchScript } from "../../model/job/batch-script.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { isShell } from "../../model/job/shells.ts";
import { formatOf } from "../../state/format.ts";
import type { StateView } from "../../state/state-view.ts";
import { hasCodeFolder } from "../../model/job/code-folder.ts";

/** Decides what a restart keeps of the job's copy. A map keeps none, because its items arrive after the restore. */
export function withKeptCopy(view: StateView, asked: JobSpec): JobSpec {
  const { keepsCopy, restartsFresh, ...spec } = asked;
  if (spec.checkpoint === undefined || !hasCodeFolder(spec) || spec.items !== undefined) return spec;
  // A rerun comes with the decision for its earlier job.
  const isFresh = keepsCopy ? restartsFresh : formatOf(view) >= 11 && !isBatchScript(spec) && !isShell(spec);
  // Its save at a stop may be the first, and lie beside the directory.
  const savesAtStop = spec.savesOnNotice === true || spec.onPreempt !== undefined;
  return { ...spec, keepsCopy: true, ...(isFresh && !savesAtStop && { restartsFresh: true }) };
}
