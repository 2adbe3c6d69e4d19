import { createHash } from "node:crypto";
import { status } from "@grpc/grpc-js";
import findMyWay from "find-my-way";
import type { Principal } from "../../../model/users/principal.ts";
import { freshStore, type ApiContext } from "../../api/api-context.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import { holderOf } from "../../api/users/api-token-calls.ts";
import { whyNotEnough } from "../../api/middleware/roles.ts";
import { readJson } from "../../api/read-json.ts";
import { textResponse, type PortResponse, type PortRequest } from "../port-request.ts";
import { needFor } from "./actions.ts";
import { clusterRoutes } from "./clusters.ts";
import { experimentRoutes } from "./experiments.ts";
import { RequestFault } from "./fault.ts";
import { fileServerRoutes } from "./file-servers.ts";
import { answerLink, LINKS_PATH } from "./file-links.ts";
import { jobRoutes } from "./jobs.ts";
import { operationResultRoutes } from "./operation-results.ts";
import { operationRoutes } from "./operations.ts";
import { REQUEST_PREFIX } from "./other-jobs.ts";
import type { Reply, Route } from "./route.ts";
import { usageRoutes } from "./usages.ts";
import { workspaceRoutes } from "./workspaces.ts";

const API_VERSION = "2018-05-01";
const PATH_QUOTED_MAX = 80;

export const batchAiRoutes: readonly Route[] = [
  ...operationRoutes,
  ...operationResultRoutes,
  ...usageRoutes,
  ...workspaceRoutes,
  ...clusterRoutes,
  ...fileServerRoutes,
  ...experimentRoutes,
  ...jobRoutes,
];

const router = findMyWay({ caseSensitive: false, ignoreTrailingSlash: true });
for (const route of batchAiRoutes) router.on(route.method, route.path, () => undefined, route);

/**
 * Answers a request of Batch AI's REST API. Only the leader can. Throws a CallError with UNAVAILABLE if this daemon leads no
 * more; then the request can be repeated.
 */
export async function answerBatchAi(
  { context, self }: { readonly context: ApiContext; readonly self: string },
  question: PortRequest,
): Promise<PortResponse> {
  if (question.path.startsWith(LINKS_PATH)) return answerLink({ context, self }, question);
  const [path = "", search = ""] = question.path.split("?", 2);
  const found = router.find(question.method as findMyWay.HTTPMethod, path);
  if (found === null && !/\/providers\/Microsoft\.BatchAI(?:\/|$)/i.test(path))
    return textResponse(
      404,
      `${path.slice(0, PATH_QUOTED_MAX)} was not found; this port serves /install, /archive, /gpumesh.py, /metrics, /gpumesh.v1.Api and Batch AI's API`,
    );
  try {
    const store = await freshStore(context);
    const holder = holderOf(store, question.headers["authorization"], context.now());
    if (found === null)
      throw new RequestFault(
        404,
        "InvalidResourceType",
        `Batch AI has no ${question.method} ${path.slice(0, 300)}`,
      );
    const { action, answer } = found.store as Route;
    const params = found.params as Readonly<Record<string, string>>;
    const why = whyNotEnough(holder, needFor(action)) ?? whyNotThere(holder, params["workspace"]);
    if (why !== null)
      throw new RequestFault(
        403,
        "AuthorizationFailed",
        `Microsoft.BatchAI/${action}: ${holder.name} ${why}`,
      );
    const query = new URLSearchParams(search);
    const version = query.get("api-version") ?? API_VERSION;
    if (version !== API_VERSION)
      throw new RequestFault(
        400,
        "InvalidApiVersionParameter",
        `api-version ${version.slice(0, 40)}: give ${API_VERSION}`,
      );
    const requestId = requestIdOf(holder.name, question);
    const body = readJson(question.body);
    const { origin } = question;
    return written(
      await answer({ context, store, self, holder, params, query, origin, path, requestId, body }),
    );
  } catch (error) {
    return refusal(error);
  }
}

function whyNotThere({ workspace: only }: Principal, workspace = only): string | null {
  if (only === undefined || only.toLowerCase() === workspace?.toLowerCase()) return null;
  return `has access only to workspace ${only}, but this resource belongs to workspace ${workspace}`;
}

/** The client repeats a request with the same id, for example when it heard nothing. */
function requestIdOf(holder: string, { method, path, headers }: PortRequest): string {
  const id = headers["x-ms-client-request-id"] ?? crypto.randomUUID();
  const digest = createHash("sha256")
    .update(JSON.stringify([holder, method, path, id]))
    .digest("hex");
  return `${REQUEST_PREFIX}${digest.slice(0, 40)}`;
}

function written({ status: code, headers = {}, body }: Reply): PortResponse {
  if (body === undefined) return { status: code, headers, body: new Uint8Array() };
  return {
    status: code,
    headers: { ...headers, "content-type": "application/json" },
    body: Buffer.from(JSON.stringify(body)),
  };
}

function refusal(error: unknown): PortResponse {
  const fault = error instanceof RequestFault ? error : faultOf(error);
  const headers = {
    "content-type": "application/json",
    ...(fault.status === 401 && { "www-authenticate": "Bearer" }),
  };
  return { status: fault.status, headers, body: Buffer.from(JSON.stringify({ error: fault.body })) };
}

function faultOf(error: unknown): RequestFault {
  const { code, details } = callErrorOf(error);
  const known = codes.get(code);
  if (!(error instanceof CallError) || known === undefined) throw error;
  return new RequestFault(...known, details);
}

/** What the mesh's own refusals are called in Azure. */
const codes: ReadonlyMap<status, readonly [number, string]> = new Map([
  [status.UNAUTHENTICATED, [401, "AuthenticationFailed"]],
  [status.PERMISSION_DENIED, [403, "AuthorizationFailed"]],
  [status.INVALID_ARGUMENT, [400, "InvalidRequestContent"]],
  [status.NOT_FOUND, [404, "ResourceNotFound"]],
  [status.ALREADY_EXISTS, [409, "Conflict"]],
  [status.FAILED_PRECONDITION, [409, "Conflict"]],
  [status.ABORTED, [409, "Conflict"]],
  [status.RESOURCE_EXHAUSTED, [429, "TooManyRequests"]],
]);
