import { createHmac, timingSafeEqual } from "node:crypto";
import { z } from "zod";
import type { FilePiece__Output } from "../../../proto/gen/gpumesh/v1/FilePiece.ts";
import { authorityKeyOf, storeOf, type ApiContext } from "../../api/api-context.ts";
import { credentialSchema, type Subject } from "../../../model/users/principal.ts";
import { forwardedFor } from "../../api/middleware/forward.ts";
import { callErrorOf } from "../../mesh/call-error.ts";
import { textResponse, type PortResponse, type PortRequest } from "../port-request.ts";

export const LINKS_PATH = "/job-files/";

/** One file of a job, on the node that has it, and the user who has asked for the link. */
const linked = z.tuple([z.int(), z.int(), z.string(), z.string(), z.int(), z.string(), credentialSchema]);

export interface LinkedFile {
  readonly job: number;
  readonly attempt: number;
  readonly node: string;
  readonly path: string;
}

/** A path of the HTTPS port at which anybody gets the file as `reader` would, until the link expires (Unix ms). */
export function linkTo(
  context: ApiContext,
  { job, attempt, node, path }: LinkedFile,
  expiresAt: number,
  reader: Subject,
): string {
  const what = Buffer.from(
    JSON.stringify([job, attempt, node, path, expiresAt, reader.name, reader.credential]),
  ).toString("base64url");
  const name = encodeURIComponent(path.slice(path.lastIndexOf("/") + 1));
  return `${LINKS_PATH}${what}.${signatureOf(context, what)}/${name}`;
}

/** Only a holder of the authority's private key can make a link. */
function signatureOf(context: ApiContext, what: string): string {
  return createHmac("sha256", authorityKeyOf(storeOf(context)))
    .update(`link to a file for a user: ${what}`)
    .digest("base64url");
}

/** Sends the file that the link names, or its rest for `Range: bytes=N-`. */
export async function answerLink(
  { context, self }: { readonly context: ApiContext; readonly self: string },
  { method, path: asked, headers }: PortRequest,
): Promise<PortResponse> {
  if (method !== "GET") return textResponse(405, "a file can only be read with GET");
  const [what = "", signature = ""] = asked.slice(LINKS_PATH.length).split("/", 1)[0]?.split(".") ?? [];
  const [own, shown] = [Buffer.from(signatureOf(context, what)), Buffer.from(signature)];
  if (own.length !== shown.length || !timingSafeEqual(own, shown))
    return textResponse(403, "this link is incomplete: list the output files again");
  const [jobId, attempt, node, path, expiresAt, name, credential] = linked.parse(
    JSON.parse(Buffer.from(what, "base64url").toString("utf8")),
  );
  if (context.now() >= expiresAt)
    return textResponse(403, "this link has expired: list the output files again");

  const [, from = "", to = ""] = /^bytes=(\d{1,15})-(\d{0,15})$/.exec(headers["range"] ?? "") ?? [];
  const offset = Number(from);
  const call = context.peers
    .connection(self)
    ?.api.readJobFile({ jobId, attempt, node, path, offset }, forwardedFor({ name, credential }));
  if (call === undefined) throw new Error("this daemon cannot call itself");
  const pieces = (call as AsyncIterable<FilePiece__Output>)[Symbol.asyncIterator]();
  try {
    const first = await pieces.next();
    if (first.done === true && from !== "")
      return textResponse(416, `offset ${offset} is past the current end of the file`);
    const size = first.done === true ? 0 : first.value.size;
    const end = to === "" ? size : Math.min(size, Number(to) + 1);
    const whole = {
      "content-type": "application/octet-stream",
      // The dashboard has the same origin, and no browser may take a job's file for a part of it.
      "x-content-type-options": "nosniff",
      "content-length": String(end - offset),
      "accept-ranges": "bytes",
    };
    const part = { ...whole, "content-range": `bytes ${offset}-${end - 1}/${size}` };
    const body = first.done === true ? new Uint8Array() : bytesOf(first.value, pieces, end - offset);
    return { status: from === "" ? 200 : 206, headers: from === "" ? whole : part, body };
  } catch (error) {
    return textResponse(404, callErrorOf(error).details);
  }
}

/** So many bytes of the file, which may have grown since. */
async function* bytesOf(
  first: FilePiece__Output,
  others: AsyncIterator<FilePiece__Output>,
  count: number,
): AsyncGenerator<Uint8Array> {
  let left = count;
  try {
    for (let piece = first; ;) {
      yield piece.data.subarray(0, left);
      left -= piece.data.length;
      if (left <= 0) return;
      const next = await others.next();
      if (next.done === true) throw new Error("the file became shorter while it was read");
      piece = next.value;
    }
  } finally {
    await others.return?.();
  }
}
