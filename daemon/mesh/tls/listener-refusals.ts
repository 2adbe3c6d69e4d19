import type { TLSSocket } from "node:tls";
import { identityOf } from "../../security/identity.ts";

/**
 * Why the mutual endpoint refuses a connection after its handshake, as text for a log line; null if it accepts the
 * connection.
 */
export function refusalOfMember(socket: TLSSocket, meshId: string): string | null {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) {
    return "it presents no certificate; members need a certificate from this mesh, and new machines join with a token";
  }
  const identity = identityOf(certificate);
  const who = identity === null ? "its certificate" : `the certificate of ${identity.role} ${identity.name}`;
  if (!socket.authorized) {
    // Node declares this as an Error, but on a server's socket it is OpenSSL's code as a string.
    const code = String(socket.authorizationError);
    if (code === "CERT_HAS_EXPIRED") {
      return `${who} expired at ${certificate.validToDate.toISOString()}; check both clocks, or renew it`;
    }
    if (code === "CERT_NOT_YET_VALID") {
      return `${who} is not valid before ${certificate.validFromDate.toISOString()}; check both clocks`;
    }
    return `${who} is not signed by this mesh's CA (${code}); join this mesh with a token`;
  }
  if (identity === null) return "its certificate has no mesh identity; join this mesh with a token";
  if (identity.meshId !== meshId) return `${who} belongs to mesh ${identity.meshId}, not ${meshId}`;
  return null;
}

/** The meaning of an error during the TLS handshake, as text for a log line. */
export function refusalOfHandshake(error: Error, handshakeTimeoutMs: number): string {
  const code = "code" in error && typeof error.code === "string" ? error.code : error.message;
  if (code === "ERR_TLS_HANDSHAKE_TIMEOUT")
    return `it did not finish its TLS handshake within ${handshakeTimeoutMs} ms`;
  if (code === "ERR_SSL_UNSUPPORTED_PROTOCOL") return "it does not support TLS 1.3; use a newer client";
  if (code === "ERR_SSL_NO_APPLICATION_PROTOCOL") return NOT_HTTP2;
  if (code.includes("ALERT"))
    return `it refused this daemon's certificate (${code}); check that the client belongs to this mesh`;
  return `its TLS handshake failed (${code})`;
}

/** Why a client that negotiated another protocol than `h2` is refused. */
export const NOT_HTTP2 = "it does not speak HTTP/2; use a gpumesh client";

/** A client that does not trust a daemon's certificate often just closes the connection, without a TLS alert. */
export const ENDED_IN_HANDSHAKE = "it disconnected during its TLS handshake; it may trust another mesh's CA";
