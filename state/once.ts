import type { ApplyResult } from "../model/command.ts";
import type { State } from "./state.ts";

/**
 * Carries out a request at most once. The same request id gets the first answer again, as long as that answer is
 * kept. A refusal changes nothing and is not kept, so a repeated request is validated again.
 */
export function once(state: State, requestId: string, work: () => ApplyResult): ApplyResult {
  const known = state.answerTo(requestId);
  if (known !== null) return known;
  const result = work();
  if (result.kind !== "refused") state.remember(requestId, result);
  return result;
}
