import { existsSync } from "node:fs";
import { join } from "node:path";
import { CODE_FOLDER_NAME, getsFiles, isWithin } from "../../../../launch/layout.ts";
import { isInProject } from "../../../../model/data/project-data.ts";
import { describeChainCut, ORDER_ONLY_ADVICE, type JobInput } from "../../../../model/job/inputs.ts";
import { storedPath } from "../../../../transfer/manifest.ts";
import { adviseOtherDirectory, refusesSavesOf } from "../../../../model/job/input-saves.ts";
import type { JobId } from "../../../../model/ids.ts";
import { type Upload, unpackedMark } from "../../../../model/job/upload-list.ts";
import type { AssignedEntry } from "../../ledger.ts";
import { findInputSave } from "../../staging/find-input-save.ts";
import { INPUTS_MARK, isCodeLinked } from "../../output/job-files.ts";
import type { WantedInput } from "../job-storage.ts";
import type { PartContext } from "../part-context.ts";
import type { PartPlan } from "../part-plan.ts";
import { runScript } from "./run-script.ts";
import { READY, readyUnless, type PreparationHook } from "./hook.ts";
import { formatBytes } from "../../../../runtime/byte-size.ts";
import { refuseFurtherItems } from "../../staging/further-items.ts";

const IN_PLACE =
  "inputs need an uploaded working directory, but the job runs in place: submit it without a working directory";

/** Lays the results of other jobs over the working directory. */
export function inputsOf({ storage }: Pick<PartContext, "storage">, plan: PartPlan): PreparationHook {
  const {
    handle,
    setup: { user },
  } = plan;
  let activity: string | null = null;
  return {
    begin: async (entry, signal) => {
      const { inputs, chainCut } = entry.attempt;
      const warn: WantedInput["warn"] = (text, kind = "conflictingInputs") => storage.warn(entry, kind, text);
      const [folder, done] = [join(handle.dir, CODE_FOLDER_NAME), join(handle.dir, INPUTS_MARK)];
      if (chainCut !== undefined && !existsSync(done)) await warn(describeChainCut(chainCut));
      if (inputs === undefined || existsSync(done) || isCodeLinked(entry, handle.dir)) return READY;
      if (!getsFiles(entry)) return readyUnless(IN_PLACE);
      const { data = [], items, member, follows, orderOnly } = entry.spec;
      const ownItems = new Map<string, Upload>();
      const batch = items && member && { items, index: member.index, onBytes: () => undefined };
      if (batch !== undefined) {
        const listed = await storage.listBatch(batch, ownItems, signal);
        if (listed.kind === "refused") return listed;
      }
      const dataPaths = data.filter(isInProject).map(({ path }) => storedPath(path));
      const isSentApart = (path: string): boolean => dataPaths.some((one) => isWithin(path, one));
      const writers = new Map<string, number>();
      const wanted = {
        part: handle.id,
        reader: entry.job,
        folder,
        user,
        warn,
        isSentApart,
        items: items && ownItems,
        writers: items && writers,
      };
      // The whole chain comes at once, so that only the last version of a file is fetched.
      for (const some of Map.groupBy(inputs, (input) => input.isInherited ?? input).values()) {
        const { job, isInherited } = some.at(-1) as JobInput;
        let bytes = 0;
        const onBytes = (more: number): void => {
          bytes += more;
          activity = `is fetching inputs from job ${job}: ${formatBytes(bytes)} so far`;
        };
        const brought = await storage
          .bringInput({ ...wanted, inputs: some, onBytes }, signal)
          .finally(() => (activity = null));
        if (brought.kind === "refused" && isInherited && brought.neededBytes !== undefined)
          return { ...brought, reason: `${brought.reason}; ${ORDER_ONLY_ADVICE}` };
        if (brought.kind === "refused") return brought;
        // After a dependency, saves belong in the checkpoint directory, as on a shared disk. The mark hides them from the check.
        if (isInherited && follows !== undefined) {
          const fault = await runScript(`touch "$1"`, [unpackedMark(folder)], user);
          if (fault !== null) return readyUnless(fault);
          continue;
        }
        const reason = await whyInputHasSaves(entry, job, plan);
        if (reason !== null) return { kind: "refused", reason, isFinal: true };
      }
      const sources = inputs.map(({ job }) => job);
      if (batch !== undefined && sources.length > 0 && !orderOnly) {
        const checked = await refuseFurtherItems(storage, batch, { folder, user, sources, writers }, signal);
        if (checked.kind === "refused") return checked;
      }
      // Under a newer mark, the inputs do not count as the job's own results.
      return readyUnless(await runScript(`touch "$1" "$2"`, [unpackedMark(folder), done], user));
    },
    activity: () => activity,
  };
}

/** Null if the input has put no save into the checkpoint directory. A job that has a checkpoint of its own is past this check. */
async function whyInputHasSaves(
  { spec, attempt: { from } }: AssignedEntry,
  source: JobId,
  { handle, checkpointDir: path, setup: { user } }: PartPlan,
): Promise<string | null> {
  if (path === null || !refusesSavesOf(spec, source) || (from !== undefined && from.attempt > 0)) return null;
  const newerThan = unpackedMark(join(handle.dir, CODE_FOLDER_NAME));
  const save = await findInputSave({ path, newerThan, checkpointMark: spec.checkpointMark, user });
  if (save === null) return null;
  return `the inputs from job ${source} put ${save} into the checkpoint directory ${spec.checkpoint?.path}, so a restart could load it as this job's own save; ${adviseOtherDirectory(spec)}`;
}
