import { status } from "@grpc/grpc-js";
import type { Principal } from "../../../model/users/principal.ts";
import { Visibility } from "../../../state/visibility.ts";
import { freshStore, type ApiContext } from "../../api/api-context.ts";
import type { AuditTrail } from "../../api/audit/audit-trail.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import { consensusOf } from "../../api/nodes/mesh-calls.ts";
import { holderOf } from "../../api/users/api-token-calls.ts";
import { textResponse, type PortResponse, type PortRequest } from "../port-request.ts";
import { meshMetrics } from "./mesh-metrics.ts";
import { CONTENT_TYPE, exposition } from "./text-format.ts";

interface Sources {
  readonly context: ApiContext;
  readonly trail: AuditTrail;
}

/** Answers Prometheus, which shows a token of any role. Only the leader can, as with `answerCall`. */
export async function answerMetrics(
  { context, trail }: Sources,
  { method, headers, from }: PortRequest,
): Promise<PortResponse> {
  if (method !== "GET") return textResponse(405, "/metrics can only be read with GET");
  const store = await freshStore(context);
  let user: Principal;
  try {
    user = holderOf(store, headers["authorization"], context.now());
  } catch (error) {
    const { code, details } = callErrorOf(error);
    if (code !== status.UNAUTHENTICATED) throw error;
    trail.note({ atMs: context.now(), user: "", from, call: method, subject: "/metrics", refusal: details });
    const { headers: type, ...answer } = textResponse(401, details);
    return { ...answer, headers: { ...type, "www-authenticate": "Bearer" } };
  }
  const view = store.view();
  const text = exposition(meshMetrics(view, consensusOf(context), context, Visibility.forUser(view, user)));
  return { status: 200, headers: { "content-type": CONTENT_TYPE }, body: Buffer.from(text) };
}
