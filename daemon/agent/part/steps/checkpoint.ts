import { join } from "node:path";
import { checkpointMarkName, tmpFolderName } from "../../../../scheduler/launch/layout.ts";
import type { PartLaunch } from "../../../../scheduler/launch/launch.ts";
import type { AssignedEntry } from "../../ledger.ts";
import type { StepFolder } from "../job-storage.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { ready, type Step } from "./step.ts";

/** Where the attempt saves the steps of its work on this node; null for a job whose steps are not copied. */
export function stepFolderOf(
  entry: AssignedEntry,
  { handle, setup, checkpointDir: folder }: Pick<PartPlan, "handle" | "setup" | "checkpointDir">,
): StepFolder | null {
  if (folder === null) return null;
  const held = join(handle.dir, tmpFolderName, ".steps");
  return { entry, folder, held, mark: join(handle.dir, checkpointMarkName), user: setup.user };
}

/** Brings the step with which the attempt begins, and copies the last one when the attempt ends before its work is done. */
export function checkpointOf(
  { storage }: Pick<PartContext, "storage">,
  plan: PartPlan,
  _launch: PartLaunch,
): Step {
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const { from: step, parts } = entry.attempt;
      const place = stepFolderOf(entry, plan);
      if (step === undefined || place === null) return ready;
      const all = Math.round(step.parts.reduce((sum, part) => sum + part.bytes, 0) / 1e6);
      let bytes = 0;
      const onBytes = (more: number): void => {
        bytes += more;
        activity = `gets the saved step ${step.name}: ${Math.round(bytes / 1e6)} of ${all} MB`;
      };
      try {
        const gang = parts.map(({ node }) => node);
        return await storage.bringStep({ ...place, step, gang, onBytes }, signal);
      } finally {
        activity = null;
      }
    },
    activity: () => activity,
    save: async (entry) => {
      const hasSucceeded = entry.exits.every(({ code, endedBy }) => code === 0 && endedBy === "itself");
      await storage.finishSteps(entry, hasSucceeded);
      return null;
    },
  };
}
