import { errorMessage } from "../../../runtime/errors.ts";
import { Interrupted } from "../../../transfer/faults.ts";
import { fetchFromAnyNode, type OtherNodes } from "../../artifacts/cached-copies.ts";
import { isDamage, isDiskFull, type Transfers } from "../../artifacts/streams/transfers.ts";
import { runAs } from "../../executor/run-as.ts";
import type { WantedCode } from "../part/job-storage.ts";
import { READY, refuseForFullDisk, type Readiness } from "../part/hooks/hook.ts";

interface CodeSources extends OtherNodes {
  readonly transfers: Transfers;
  /** As in `CheckOut`. */
  readonly drafts: string;
}

/** Gives the job's user a copy of its uploaded code. Does nothing if the folder is there already. */
export async function bringCode(
  { transfers, drafts, ...others }: CodeSources,
  { code, gang, folder, user, onBytes }: WantedCode,
  signal: AbortSignal,
): Promise<Readiness> {
  const as = runAs(user);
  if (as.kind === "refused") return as;
  const owner = as.kind === "user" ? as.user : null;
  const checkOut = async (from: readonly string[]): Promise<Readiness> => {
    try {
      await transfers.checkOut({ id: code.id, from, gang, folder, drafts, owner }, { signal, onBytes });
      return READY;
    } catch (error) {
      if (isDamage(error) || error instanceof Interrupted) throw error;
      const reason = `the job's code cannot be unpacked: ${errorMessage(error)}`;
      return isDiskFull(error) ? refuseForFullDisk(reason) : { kind: "refused", reason };
    }
  };
  try {
    return await fetchFromAnyNode(others, code, signal, checkOut);
  } catch (error) {
    return {
      kind: "refused",
      reason: `the job's code cannot be fetched: ${errorMessage(error)}`,
      outage: "code",
    };
  }
}
