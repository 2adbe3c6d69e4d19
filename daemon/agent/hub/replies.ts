import type { ServerResponse } from "node:http";

const MESSAGE_LENGTH_MAX = 1_000;

export function sendJson(response: ServerResponse, body: unknown, status = 200): void {
  response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
}

/** `huggingface_hub` shows the message in its exception, and chooses the exception's class by the code. */
export function sendError(
  response: ServerResponse,
  status: number,
  message: string,
  code?: "EntryNotFound",
): void {
  if (code !== undefined) response.setHeader("X-Error-Code", code);
  // The answer to HEAD has no body, and a header only ASCII.
  response.setHeader("X-Error-Message", message.slice(0, MESSAGE_LENGTH_MAX).replaceAll(/[^ -~]/g, "?"));
  sendJson(response, { error: message }, status);
}
