import type { ClientReadableStream } from "@grpc/grpc-js";
import { declarationOf, isCallName, methodName, type CallName } from "../../../proto/api-calls.ts";
import { messageOfStream, endOfStream } from "../../../proto/envelope.ts";
import wire from "../../../proto/gen/wire.json" with { type: "json" };
import { fromJson, toJson } from "../../../proto/json.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import { ApiError } from "../../client/api-error.ts";
import type { Connection } from "../../client/connection.ts";

export interface Answer {
  readonly status: number;
  readonly type: string;
  readonly body: Iterable<string> | AsyncIterable<Uint8Array>;
}

interface Method {
  readonly requestType: string;
  readonly responseType: string;
  readonly responseStream?: boolean;
}

/**
 * Makes a call of the page in the user's name. Page and mesh speak the Connect protocol in JSON, as the HTTPS port of a
 * daemon does. So the page need not know who answers.
 */
export async function passCall(
  connection: Connection,
  name: string,
  body: string,
  signal: AbortSignal,
): Promise<Answer> {
  if (!isCallName(name) || declarationOf(name).dashboard !== true)
    return json(404, {
      code: "unimplemented",
      message: `the dashboard does not support the API call ${name}`,
    });
  const { requestType, responseType, responseStream = false }: Method = wire.services.Api.methods[name];
  const own = methodName(name);
  try {
    const request = fromJson(requestType, JSON.parse(body));
    // A page may run no code of its choice, and variables can.
    if (name === "ChangeJob" && Boolean((request as { readonly variables?: object }).variables))
      return json(403, {
        code: "permission_denied",
        message: "the dashboard cannot change a job's variables",
      });
    if (responseStream) {
      const messages = connection.stream((api) => (api as unknown as Calls<Streaming>)[own](request), signal);
      return { status: 200, type: "application/connect+json", body: streamed(messages, responseType) };
    }
    const reply = (await connection.unary(own, request)) as object;
    return json(200, toJson(responseType, reply));
  } catch (error) {
    return json(error instanceof Error && error.name === "MeshUnreachable" ? 503 : 400, errorOf(error));
  }
}

type Streaming = (request: object) => ClientReadableStream<object>;
type Calls<Call> = Readonly<Record<Uncapitalize<CallName>, Call>>;

async function* streamed(messages: AsyncIterable<object>, type: string): AsyncGenerator<Uint8Array> {
  try {
    for await (const message of messages) yield messageOfStream(toJson(type, message));
    yield endOfStream();
  } catch (error) {
    yield endOfStream(errorOf(error));
  }
}

function errorOf(error: unknown): { readonly code: string; readonly message: string } {
  const message = errorMessage(error);
  return { code: error instanceof ApiError ? error.code.toLowerCase() : "unknown", message };
}

function json(status: number, value: object): Answer {
  return { status, type: "application/json", body: [JSON.stringify(value)] };
}
