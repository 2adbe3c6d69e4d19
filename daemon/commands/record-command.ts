import { linesOfRun } from "../../scheduler/simulate/run/recorded-run.ts";
import { PROPOSAL_ID_BYTES } from "../raft/proposals.ts";
import { type DataFolder, SetupError } from "../setup/data-folder.ts";
import { decodeCommand } from "../state-store/store.ts";
import { withLog } from "./recover.ts";

/**
 * `gpumesh mesh record`: every command that the mesh has committed, as far as this voter knows, for `gpumesh simulate
 * replay`. Throws a SetupError or LogError.
 */
export function recordRun(folder: DataFolder): Promise<Iterable<string>> {
  return withLog(folder, async ({ recovered }, { name }) => {
    const { start, entries, hardState, applied } = recovered;
    if (start.index > 0)
      throw new SetupError(
        `cannot record this run: a replay needs the whole Raft log, but ${name} has deleted the entries before ${start.index + 1}. ` +
          "A mesh keeps at least its first 10,000 entries, about 1,000 jobs",
      );
    const committed = Math.max(hardState.commit, applied.index);
    return linesOfRun(
      entries
        .filter(({ index, type, data }) => index <= committed && type === "EntryNormal" && data.length > 0)
        .map(({ index, data }) => ({ index, command: decodeCommand(data.subarray(PROPOSAL_ID_BYTES)) })),
    );
  });
}
