import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { readContext } from "../../../cli/client/context.ts";
import { openDaemonChannel } from "../../../cli/client/daemon-channel.ts";
import { batchAiRoutes } from "../../../daemon/http/batch-ai/answer-batch-ai.ts";
import { declarationOf, isCallName, methodName, type CallName } from "../../../proto/api-calls.ts";
import wire from "../../../proto/gen/wire.json" with { type: "json" };
import { messageOf } from "../../../proto/load.ts";
import type { TestMesh } from "../../harness/test-mesh.ts";

/** From the service's own list, so that a new call is asked too. */
export const ALL_CALLS = Object.keys(wire.services.Api.methods).filter(isCallName);

/** Makes any call with any fields. A call ignores the fields that its request lacks. */
export interface Caller {
  /** The replies as lines of JSON with bytes as text, and the error if there is one. A watch or a grant ends the call. */
  call(name: CallName, message: object): Promise<string>;
  /** The same with the token alone, as the Python client and the dashboard call. It makes no watch. */
  callOverHttps(name: CallName, message: object): Promise<string>;
  https(method: string, path: string, body?: object): Promise<string>;
  close(): void;
}

/** Calls over gRPC with the credentials in `context`, and over HTTPS with the token. */
export async function openCaller(
  mesh: TestMesh,
  context: string,
  { url, token }: { readonly url: string; readonly token: string },
): Promise<Caller> {
  const channel = openDaemonChannel(mesh.daemon("n1").address, await readContext(context));
  const api = channel.api as unknown as Record<
    Uncapitalize<CallName>,
    (...words: unknown[]) => ClientDuplexStream<object, object>
  >;
  const options = {
    ca: readFileSync(join(mesh.contextDir, "ca.pem")),
    headers: { authorization: `Bearer ${token}` },
  };
  const fetchBody = (method: string, path: string, body?: object): Promise<Buffer> =>
    new Promise((resolve, reject) => {
      request(new URL(path, url), { method, ...options }, (response) => resolve(buffer(response)))
        .on("error", reject)
        .end(JSON.stringify(body));
    });
  return {
    call: (name, fields) =>
      new Promise((resolve) => {
        const message = { requestId: randomUUID(), ...fields };
        const method = wire.services.Api.methods[name];
        const lines: string[] = [];
        const done = (error?: Error | null, reply?: object): void =>
          resolve([...lines, ...(error ? [String(error)] : reply ? [showReply(reply)] : [])].join("\n"));
        const send = api[methodName(name)].bind(api);
        if (!("responseStream" in method)) return void send(message, done);
        const stream = "requestStream" in method ? send().end(message) : send(message);
        stream.on("error", done).on("end", done);
        stream.on("data", (reply: object) => {
          lines.push(showReply(reply));
          if (declarationOf(name).route !== "watch" && !("grant" in reply)) return;
          done();
          stream.cancel();
        });
      }),
    callOverHttps: async (name, fields) => {
      if (declarationOf(name).route === "watch") return "";
      const known = listFields(name);
      const message = Object.entries({ requestId: randomUUID(), ...fields }).filter(
        ([field]) => field in known,
      );
      return showBody(await fetchBody("POST", `/gpumesh.v1.Api/${name}`, Object.fromEntries(message)));
    },
    https: async (method, path, body) => (await fetchBody(method, path, body)).toString(),
    close: () => channel.close(),
  };
}

export function takesAny(name: CallName, fields: object): boolean {
  return Object.keys(fields).some((field) => field in listFields(name));
}

/** The metrics, and the answers of all routes of Batch AI's API that read. */
export async function readOverHttps(
  caller: Caller,
  params: Readonly<Record<string, string>>,
  query = "",
): Promise<readonly string[]> {
  const answers = [await caller.https("GET", "/metrics")];
  for (const { method, path } of batchAiRoutes) {
    const filled = path.replaceAll(/:(\w+)/g, (_, name: string) => params[name] ?? "x");
    if (method === "GET" || path.includes("/list")) answers.push(await caller.https(method, filled + query));
  }
  return answers;
}

function listFields(name: CallName): object {
  return messageOf(wire.services.Api.methods[name].requestType).fields;
}

function showReply(reply: object): string {
  return JSON.stringify(reply, (_, value: { readonly type?: string; readonly data: number[] } | null) =>
    value?.type === "Buffer" ? Buffer.from(value.data).toString() : value,
  );
}

/** A stream has a byte of flags, 0 or 2, and four of length before each message. */
function showBody(body: Buffer): string {
  if (body[0] !== 0 && body[0] !== 2) return body.toString();
  const end = 5 + body.readUInt32BE(1);
  const message: unknown = JSON.parse(body.toString("utf8", 5, end), (field, value: string) =>
    field === "data" ? atob(value) : value,
  );
  return `${JSON.stringify(message)}\n${showBody(body.subarray(end))}`;
}
