import type { ApiContext } from "../../api/api-context.ts";
import type { AuditTrail } from "../../api/audit/audit-trail.ts";
import { CallError } from "../../mesh/call-error.ts";
import { holderOf } from "../../api/users/api-token-calls.ts";
import type { PortResponse, PortRequest } from "../port-request.ts";
import { answerBatchAi } from "./answer-batch-ai.ts";

interface Sources {
  readonly context: ApiContext;
  readonly self: string;
  readonly trail: AuditTrail;
}

/** As `answerBatchAi`. The audit gets each request that may change something, and each that was refused to its caller. */
export async function notedAnswer(sources: Sources, question: PortRequest): Promise<PortResponse> {
  const answer = await answerBatchAi(sources, question);
  const { method: call, path, from } = question;
  if (call === "GET" && answer.status !== 401 && answer.status !== 403) return answer;
  const refusal = answer.status < 400 ? "" : `answered with ${answer.status}`;
  const subject = path.split("?", 1)[0] ?? "";
  sources.trail.note({
    atMs: sources.context.now(),
    user: callerOf(sources.context, question),
    from,
    call,
    subject: subject.slice(0, 500),
    refusal,
  });
  return answer;
}

/** Empty without a valid token. */
function callerOf(context: ApiContext, { headers }: PortRequest): string {
  const store = context.store();
  try {
    return store === null ? "" : holderOf(store, headers["authorization"], context.now()).name;
  } catch (error) {
    if (error instanceof CallError) return "";
    throw error;
  }
}
