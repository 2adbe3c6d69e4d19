import type { ApplyResult, RefusalCode } from "../model/command.ts";

/** The command changed something, or its change had already been made. */
export const APPLIED: ApplyResult = { kind: "applied" };

/** The command changed nothing. `reason` is one line: the fact, and the next step if there is one. */
export function refused(
  code: RefusalCode,
  reason: string,
): Extract<ApplyResult, { readonly kind: "refused" }> {
  return { kind: "refused", code, reason };
}

/** A fact that the command relies on is no longer true. The caller has to read the state and decide again. */
export function stale(reason: string): ApplyResult {
  return refused("stale", reason);
}
