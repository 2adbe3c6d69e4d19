import { status } from "@grpc/grpc-js";
import { CallError } from "../mesh/call-error.ts";

const NESTING_MAX = 32;

/** The document in a body; undefined for an empty one. Throws a CallError for what is not JSON, or nested too deep. */
export function readJson(body: Uint8Array): unknown {
  const text = Buffer.from(body).toString("utf8");
  if (text.trim() === "") return undefined;
  if (nestingOf(text) > NESTING_MAX)
    throw new CallError(status.INVALID_ARGUMENT, `the body is nested deeper than ${NESTING_MAX} levels`);
  try {
    return JSON.parse(text);
  } catch (error) {
    const why = error instanceof Error ? error.message.split("\n", 1)[0] : "";
    throw new CallError(status.INVALID_ARGUMENT, `the body is not JSON: ${why}`);
  }
}

/** How deep lists and objects stand in each other. */
function nestingOf(text: string): number {
  let depth = 0;
  let most = 0;
  for (const [mark] of text.matchAll(/"(?:[^"\\]|\\.)*"|[[\]{}]/gs)) {
    if (mark === "{" || mark === "[") most = Math.max(most, (depth += 1));
    else if (mark === "}" || mark === "]") depth -= 1;
  }
  return most;
}
