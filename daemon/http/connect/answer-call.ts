import { Readable } from "node:stream";
import { status, type ClientReadableStream, type Metadata } from "@grpc/grpc-js";
import { declarationOf, isCallName, methodName, type CallName } from "../../../proto/api-calls.ts";
import { endOfStream, messageOfStream } from "../../../proto/envelope.ts";
import type { PutContentInput__Output } from "../../../proto/gen/gpumesh/v1/PutContentInput.ts";
import type { PutContentOutput } from "../../../proto/gen/gpumesh/v1/PutContentOutput.ts";
import { fromJson, JsonFault, toJson } from "../../../proto/json.ts";
import type { OpenLinkRequest__Output } from "../../../proto/gen/gpumesh/v1/OpenLinkRequest.ts";
import wire from "../../../proto/gen/wire.json" with { type: "json" };
import { errorMessage } from "../../../runtime/errors.ts";
import type { Principal } from "../../../model/users/principal.ts";
import { freshStore, type ApiContext } from "../../api/api-context.ts";
import { forwardedFor } from "../../api/middleware/forward.ts";
import { askLeader } from "../../api/middleware/ask-leader.ts";
import type { AuditTrail } from "../../api/audit/audit-trail.ts";
import { noteCall, subjectOf } from "../../api/middleware/audit-entry.ts";
import { CallError, callErrorOf } from "../../mesh/call-error.ts";
import type { Handler, LeaderCalls } from "../../api/leader-calls.ts";
import { holderOf, openLink } from "../../api/users/api-token-calls.ts";
import { needOf, whyNotEnough } from "../../api/middleware/roles.ts";
import { authorizeRequest } from "../../api/middleware/workspace-scope.ts";
import { readJson } from "../../api/read-json.ts";
import { CALLS_PATH, type PortResponse, type PortRequest } from "../port-request.ts";
import { bodyOf, isEnveloped } from "./envelope.ts";
import { errorOf, httpStatusOf } from "./errors.ts";

const STREAM_TYPE = "application/connect+json";
/** Any other type is read as JSON, because `curl -d` calls its body a form. */
const OTHER_CODECS = /^application\/(?:(?:x-)?proto|grpc|connect\+(?!json))/;

export interface CallSources {
  readonly context: ApiContext;
  readonly trail: AuditTrail;
  /** Serves `PutContent` for this caller. */
  readonly takeContent: (
    messages: AsyncIterable<PutContentInput__Output>,
    user: Principal,
  ) => AsyncIterable<PutContentOutput>;
  /** The name of this daemon. */
  readonly self: string;
  /** Null while this daemon cannot lead. */
  readonly calls: () => LeaderCalls | null;
}

interface Method {
  readonly name: CallName;
  readonly requestType: string;
  readonly responseType: string;
  readonly requestStream?: boolean;
  readonly responseStream?: boolean;
}

/**
 * Answers a call of the users' service in JSON, as the Connect protocol describes it (https://connectrpc.com/docs/protocol).
 * Only the leader can. Throws a CallError with UNAVAILABLE if this daemon leads no more; then the request can be repeated.
 */
export async function answerCall(
  sources: CallSources,
  portRequest: PortRequest,
  signal: AbortSignal,
): Promise<PortResponse> {
  const type = portRequest.headers["content-type"]?.toLowerCase() ?? "";
  if (OTHER_CODECS.test(type)) {
    const why = `this port takes only JSON: send application/json, or ${STREAM_TYPE} for a stream`;
    return json(415, errorOf(new CallError(status.UNIMPLEMENTED, why)));
  }
  const { trail, context } = sources;
  const caller = { atMs: context.now(), user: "", from: portRequest.from };
  const call = nameOf(portRequest);
  let subject = "";
  try {
    const method = methodOf(portRequest, call);
    if (call === "OpenLink") {
      const link = readRequest(method.requestType, portRequest.body) as OpenLinkRequest__Output;
      return json(200, await openLink(context, link));
    }
    const holder = holderOf(await freshStore(context), portRequest.headers["authorization"], context.now());
    caller.user = holder.name;
    mustBeAllowed(holder, call);
    if (call === "PutContent") return json(200, await putContent(sources, method, portRequest.body, holder));
    const body = method.responseStream === true ? bodyOf(portRequest.body) : portRequest.body;
    const request = readRequest(method.requestType, body);
    subject = subjectOf(request);
    if (method.responseStream === true) {
      await authorizeRequest(context, holder, method.name, request);
      return stream(streamed(sources, method, request, holder, signal));
    }
    const answer = await reply(sources, call, request, holder);
    noteCall(trail, { caller, call, subject: subjectOf(request, answer), error: null });
    return json(200, toJson(method.responseType, answer));
  } catch (error) {
    const fault = callErrorOf(error);
    if (fault.code === status.UNAVAILABLE) throw fault;
    noteCall(trail, { caller, call, subject, error: fault });
    // Connect's clients read a stream's error only from its last message. Callers without a library get a status.
    if (type.startsWith(STREAM_TYPE) && isEnveloped(portRequest.body))
      return stream(endOfStream(errorOf(fault)));
    return json(httpStatusOf(fault.code), errorOf(fault));
  }
}

function nameOf({ path }: PortRequest): string {
  return path.slice(CALLS_PATH.length).split("?", 1)[0] ?? "";
}

function methodOf({ method: verb }: PortRequest, name: string): Method {
  const known: Method | undefined = isCallName(name)
    ? { name, ...wire.services.Api.methods[name] }
    : undefined;
  if (
    known === undefined ||
    (known.requestStream === true && name !== "PutContent") ||
    declarationOf(known.name).tokens === false
  ) {
    const why = known === undefined ? "there is no such call" : "a token cannot make this call";
    throw new CallError(
      status.UNIMPLEMENTED,
      `${name.slice(0, 80)}: ${why}; see api.proto for the available calls`,
    );
  }
  if (verb !== "POST") throw new CallError(status.UNIMPLEMENTED, `${name} is called with POST, not ${verb}`);
  return known;
}

function mustBeAllowed(holder: Principal, call: string): void {
  const why = whyNotEnough(holder, needOf(call));
  if (why !== null) throw new CallError(status.PERMISSION_DENIED, `token ${holder.name} ${why}`);
}

function readRequest(type: string, body: Uint8Array): object {
  try {
    return fromJson(type, readJson(body) ?? {});
  } catch (error) {
    if (error instanceof JsonFault) throw new CallError(status.INVALID_ARGUMENT, error.message);
    throw error;
  }
}

/** The body has a line of JSON for each message. Chunks outlast a call, so an upload can take many calls. */
async function putContent(
  { takeContent }: CallSources,
  { requestType, responseType }: Method,
  body: Uint8Array,
  user: Principal,
): Promise<object> {
  const messages = Buffer.from(body)
    .toString()
    .trim()
    .split("\n")
    .map((line) => readRequest(requestType, Buffer.from(line)));
  const replies = await Readable.from(takeContent(Readable.from(messages), user))
    .toArray()
    .catch((error: unknown) => {
      throw new CallError(status.ABORTED, errorMessage(error));
    });
  return replies.map((one: object) => toJson(responseType, one));
}

async function reply(
  { context, self, calls }: CallSources,
  name: string,
  request: object,
  holder: Principal,
): Promise<object> {
  const own = calls();
  if (own === null) throw new CallError(status.UNAVAILABLE, "this daemon is no longer the leader");
  const known = own as unknown as Readonly<Record<string, Handler | undefined>>;
  const call = known[methodName(name)];
  if (call !== undefined) return call(context, request, holder);
  // A call that any daemon answers by itself, such as the audit.
  return askLeader(context, self, `api.${methodName(name as CallName)}`, request) as Promise<object>;
}

/** The answers that the holder gets from this daemon's own gRPC service, which knows where logs and files are. */
async function* streamed(
  { context, self }: CallSources,
  { name, responseType }: Method,
  request: object,
  holder: Principal,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  type Streaming = (request: object, metadata: Metadata) => ClientReadableStream<object>;
  const api = context.peers.connection(self)?.api as unknown as
    | Readonly<Record<string, Streaming>>
    | undefined;
  const call = api?.[methodName(name)]?.(request, forwardedFor(holder));
  if (call === undefined) throw new Error(`this daemon cannot call its own ${name}`);
  const hangUp = (): void => call.cancel();
  signal.addEventListener("abort", hangUp, { once: true });
  try {
    for await (const message of call as AsyncIterable<object>)
      yield messageOfStream(toJson(responseType, message));
    yield endOfStream();
  } catch (error) {
    if (signal.aborted) throw error;
    yield endOfStream(errorOf(callErrorOf(error)));
  } finally {
    signal.removeEventListener("abort", hangUp);
    call.cancel();
  }
}

function stream(body: PortResponse["body"]): PortResponse {
  return { status: 200, headers: { "content-type": STREAM_TYPE }, body };
}

function json(code: number, value: object): PortResponse {
  return {
    status: code,
    headers: { "content-type": "application/json" },
    body: Buffer.from(JSON.stringify(value)),
  };
}
