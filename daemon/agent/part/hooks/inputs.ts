import { existsSync } from "node:fs";
import { join } from "node:path";
import { CODE_FOLDER_NAME } from "../../../../launch/layout.ts";
import { hasCodeFolder } from "../../../../model/job/code-folder.ts";
import { INPUTS_MARK, isCodeLinked, unpackedMark } from "../../output/job-files.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { runScript } from "./run-script.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";

const IN_PLACE =
  "inputs need an uploaded working directory, but the job runs in place: submit it without a working directory";

/** Lays the results of other jobs over the working directory. */
export function inputsOf(
  { storage }: Pick<PartContext, "storage">,
  { handle, setup: { user } }: PartPlan,
): PreparationHook {
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const { inputs } = entry.attempt;
      const [folder, done] = [join(handle.dir, CODE_FOLDER_NAME), join(handle.dir, INPUTS_MARK)];
      if (inputs === undefined || existsSync(done) || isCodeLinked(entry, handle.dir)) return READY;
      if (!hasCodeFolder(entry.spec)) return readyUnless(IN_PLACE);
      const warn = (text: string): Promise<void> => storage.warn(entry, "conflictingInputs", text);
      for (const input of inputs) {
        let bytes = 0;
        const onBytes = (more: number): void => {
          bytes += more;
          activity = `is fetching inputs from job ${input.job}: ${formatBytes(bytes)} so far`;
        };
        const brought = await storage
          .bringInput({ part: handle.id, input, reader: entry.job, folder, user, onBytes, warn }, signal)
          .finally(() => (activity = null));
        if (brought.kind === "refused") return brought;
      }
      // Under a newer mark, the inputs do not count as the job's own results.
      return readyUnless(await runScript(`touch "$1" "$2"`, [unpackedMark(folder), done], user));
    },
    activity: () => activity,
  };
}
