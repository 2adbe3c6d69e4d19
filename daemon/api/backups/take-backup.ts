import { status, type ServerWritableStream } from "@grpc/grpc-js";
import type { BackupPiece } from "../../../proto/gen/gpumesh/v1/BackupPiece.ts";
import type { TakeBackupRequest__Output } from "../../../proto/gen/gpumesh/v1/TakeBackupRequest.ts";
import type { PassphraseKey } from "../../../runtime/passphrase-key.ts";
import { send } from "../../../runtime/streams.ts";
import { createBackup } from "../../backup/backup.ts";
import { freshStore, type ApiContext } from "../api-context.ts";
import { CallError } from "../../mesh/call-error.ts";

export async function takeBackup(
  context: ApiContext,
  call: ServerWritableStream<TakeBackupRequest__Output, BackupPiece>,
): Promise<void> {
  const key = parseBackupKey(call.request.key);
  const store = await freshStore(context);
  const cancelled = new AbortController();
  call.once("cancelled", () => cancelled.abort());
  if (call.cancelled) return;
  for await (const data of createBackup(store, key, context.now()))
    await send<BackupPiece>(call, { data }, cancelled.signal);
  call.write({ last: true });
  call.end();
}

export function parseBackupKey(key: PassphraseKey | null): PassphraseKey {
  const { salt = "", publicKey = "" } = key ?? {};
  if (/^[-\w]{22}$/.test(salt) && /^[-\w]{43}$/.test(publicKey)) return { salt, publicKey };
  throw new CallError(
    status.INVALID_ARGUMENT,
    "key needs a salt of 16 bytes and a public_key of 32 bytes, both in base64url",
  );
}
