import type { Logger } from "../../../runtime/logger.ts";
import type { Executor, FoundPart } from "../../executor/executor.ts";

const ORPHAN_GRACE_MS = 1_000;

/** Ends a part that the ledger does not hold as running: its last report was final, or it never had one. */
export async function clearOrphan(
  { part, ended }: FoundPart,
  { executor, log }: { readonly executor: Executor; readonly log: Logger },
): Promise<void> {
  const forget = (): Promise<boolean> =>
    executor.forgetPart(part).then(
      () => true,
      () => false,
    );
  // A part that was proven gone needs no search through all processes of the machine: there may be thousands.
  if (ended && (await forget())) return;
  log(`stopping orphaned attempt ${part.id}: this node's ledger does not list it as started`);
  const end = await executor.endPart(part, ORPHAN_GRACE_MS);
  if (end.kind === "left" || !(await forget()))
    log(`attempt ${part.id} has processes that cannot be killed; look for them with ps`, "error");
}
