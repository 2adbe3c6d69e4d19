import type { Entries } from "../../jobfile/merge-patch.ts";
import { SBATCH_SIGNAL_START } from "../../model/job/saves-on-notice.ts";

/**
 * Applies the options of `gpumesh job submit` to a script's job. The mesh knows `--signal` and an older `--no-requeue`
 * by the properties that they set, so a user's own `savesOnNotice` and `onNodeLost` must look different.
 */
export async function withOwnSettings(
  script: Entries,
  applyOptions: (job: Entries) => Promise<Entries>,
): Promise<Entries> {
  const { savesOnNotice: _, ...undeclared } = script;
  const job = await applyOptions(undeclared);
  return { ...(job["onNodeLost"] === "fail" && { requeue: true }), ...job, ...signalProperties(job) };
}

function signalProperties({ onPreempt, savesOnNotice }: Entries): Entries {
  if (typeof onPreempt !== "string" || !onPreempt.startsWith(SBATCH_SIGNAL_START)) return {};
  if (savesOnNotice === undefined) return { savesOnNotice: true };
  // The shell's `:` does nothing, so nodes of every release send the same signal.
  return savesOnNotice === true ? { onPreempt: `: savesOnNotice; ${onPreempt}` } : {};
}
