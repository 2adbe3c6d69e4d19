import { writtenFolders } from "../../output/job-files.ts";
import type { PartContext } from "../part-context.ts";
import { READY, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";

/** Copies what the job has written to other nodes, if its file asks for that. */
export function resultsOf(
  context: Pick<PartContext, "storage" | "jobsDir" | "paths" | "runAs">,
): PreparationHook {
  let bytes: number | null = null;
  let problem = "";
  return {
    begin: async () => READY,
    save: async (entry) => {
      const { job, attempt, spec } = entry;
      const { keep = 1 } = spec.outputs ?? {};
      // Nothing of the job has run here.
      if (keep < 2 || entry.kind === "assigned") return null;
      const { folders, user } = writtenFolders(context, entry);
      bytes = 0;
      const onBytes = (more: number): void => void (bytes = (bytes ?? 0) + more);
      const onRetry = (why: string): void => void (problem = `; retrying after ${why}`);
      const made = { job, attempt: attempt.number, keep, folders, user, onBytes, onRetry };
      return context.storage.keepResults(made).finally(() => (bytes = null));
    },
    activity: () =>
      bytes === null ? null : `copies its results to other nodes: ${formatBytes(bytes)} so far${problem}`,
  };
}
