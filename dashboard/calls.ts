import { authorization } from "./log-in.ts";

/** The mesh, or what connects this page with it, did not do what was asked. The message is for users. */
export class Refusal extends Error {
  override readonly name = "Refusal";
  readonly code: string;

  constructor({ code, message }: Fault) {
    super(message);
    this.code = code;
  }
}

interface Fault {
  readonly code: string;
  readonly message: string;
}

/** Makes a call of api.proto and returns the reply. */
export async function call<Reply>(name: string, request: object = {}): Promise<Reply> {
  return (await (await post(name, request)).json()) as Reply;
}

const HEAD_BYTES = 5;
const IS_LAST = 0b10;

/** Makes a call that answers with a stream, and returns its messages when it has ended. */
export async function messagesOf<Message>(name: string, request: object): Promise<readonly Message[]> {
  const messages: Message[] = [];
  for await (const message of streamMessages<Message>(name, request)) messages.push(message);
  return messages;
}

/** The same messages as they arrive. */
export async function* streamMessages<Message>(
  name: string,
  request: object,
  signal: AbortSignal | null = null,
): AsyncGenerator<Message, void> {
  const reader = (await post(name, request, signal)).body?.getReader();
  let rest = new Uint8Array();
  for (let next; (next = (await reader?.read())?.value) !== undefined;) {
    const joined = new Uint8Array(rest.length + next.length);
    joined.set(rest);
    joined.set(next, rest.length);
    for (rest = joined; rest.length >= HEAD_BYTES;) {
      const end = HEAD_BYTES + new DataView(rest.buffer, rest.byteOffset).getUint32(1);
      if (rest.length < end) break;
      const message: unknown = JSON.parse(new TextDecoder().decode(rest.subarray(HEAD_BYTES, end)));
      if (rest[0] === IS_LAST) {
        const { error } = message as { readonly error?: Fault };
        if (error !== undefined) throw new Refusal(error);
        return;
      }
      yield message as Message;
      rest = rest.subarray(end);
    }
  }
  throw new Refusal({ code: "unavailable", message: "the answer broke off" });
}

/** Calls `heard` whenever something of a call's stream arrives. Resolves when it has ended. */
export async function listen(name: string, heard: () => void, signal: AbortSignal): Promise<void> {
  const reader = (await post(name, {}, signal)).body?.getReader();
  while ((await reader?.read())?.done === false) heard();
}

/** Bytes are base64 in JSON. */
export function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  const binary = atob(base64);
  return new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
}

async function post(name: string, request: object, signal: AbortSignal | null = null): Promise<Response> {
  const body = JSON.stringify(request);
  const headers = authorization();
  const response = await fetch(`gpumesh.v1.Api/${name}`, { method: "POST", body, headers, signal }).catch(
    () => {
      const advice =
        location.protocol === "https:"
          ? ""
          : ". If gpumesh dashboard has ended, start it again and open its new link";
      const message = `${location.host} cannot be reached${advice}`;
      throw new Refusal({ code: "unavailable", message });
    },
  );
  if (response.ok) return response;
  const isJson = response.headers.get("content-type") === "application/json";
  throw new Refusal(
    isJson ? ((await response.json()) as Fault) : { code: "unavailable", message: await response.text() },
  );
}
