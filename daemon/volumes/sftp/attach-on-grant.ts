import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { FolderBytes, FolderBytes__Output } from "../../../proto/gen/gpumesh/v1/FolderBytes.ts";
import { dialStream, STALL_MS_MAX, type Grant } from "../../../transfer/stream.ts";
import { secureContextOptions } from "../../mesh/tls/listener.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { messagesOn, type SftpSession } from "./session.ts";

/** The other daemon says within this time why the stream has closed, if it can still be reached. */
const CAUSE_MS_MAX = 1_000;

/** Continues the session on the raw stream that the call grants. Each of the two ends with the other. */
export function attachOnGrant(
  session: SftpSession,
  call: ClientDuplexStream<FolderBytes, FolderBytes__Output>,
  server: Omit<Grant, "grant">,
  credentials: Credentials,
): void {
  call.on("data", ({ grant: servername }: FolderBytes__Output) => {
    const socket = dialStream({ ...server, servername }, secureContextOptions(credentials), (bytes) =>
      socket.emit("data", bytes),
    );
    const slow = setTimeout(() => socket.destroy(), STALL_MS_MAX);
    socket.on("error", () => undefined).setKeepAlive(true, STALL_MS_MAX);
    socket.on("secureConnect", () => {
      clearTimeout(slow);
      session.attach(messagesOn(socket));
    });
    socket.on("close", () => setTimeout(() => call.cancel(), CAUSE_MS_MAX));
    call.on("status", () => socket.destroy());
  });
}
