/** Why a call failed that can be tried again. */
export interface CallFault {
  /** One line. */
  readonly error: string;
  /** A daemon answered: the connection is good. */
  readonly answered: boolean;
  /** Trying again does not help: no daemon of this mesh answers there, or the daemon refuses this client. */
  readonly permanent: boolean;
}

interface Rule {
  readonly pattern: RegExp;
  readonly error: string;
  readonly permanent: boolean;
}

/** Compared in turn with the details of a status. grpc-js keeps parts of a Node or OpenSSL error there. */
const RULES: readonly Rule[] = [
  {
    pattern: /ENOTFOUND|EAI_AGAIN|Name resolution failed/,
    error: "the host name cannot be resolved",
    permanent: false,
  },
  { pattern: /ECONNREFUSED/, error: "nothing listens there (connection refused)", permanent: false },
  {
    pattern: /EHOSTUNREACH|ENETUNREACH|EHOSTDOWN|ENETDOWN/,
    error: "there is no route to the host",
    permanent: false,
  },
  { pattern: /ETIMEDOUT/, error: "the connection timed out", permanent: false },
  {
    pattern: /CERT_HAS_EXPIRED|certificate has expired/,
    error: "the daemon's certificate has expired, or this machine's clock is wrong",
    permanent: true,
  },
  {
    pattern: /CERT_NOT_YET_VALID|certificate is not yet valid/,
    error: "the daemon's certificate is not valid yet: check this machine's clock",
    permanent: true,
  },
  {
    pattern:
      /certificate required|alert unknown ca|alert bad certificate|alert certificate (?:expired|revoked)/i,
    error: "the daemon rejects your certificate: it has expired, or is for another mesh",
    permanent: true,
  },
  {
    pattern:
      /self-signed certificate|unable to verify|unable to get (?:local )?issuer|certificate signature failure/,
    error: "that daemon belongs to another mesh",
    permanent: true,
  },
  {
    pattern: /ALTNAME_INVALID|does not match certificate's altnames/,
    error: "that server is not a daemon of this mesh",
    permanent: true,
  },
  {
    pattern: /EPROTO|wrong version number|packet length too long/i,
    error: "that server is not a gpumesh daemon",
    permanent: true,
  },
  {
    pattern:
      /ECONNRESET|EPIPE|socket hang up|socket disconnected|Socket closed|Connection (?:closed|dropped)|GOAWAY/i,
    error: "the connection was closed",
    permanent: false,
  },
];

/**
 * The connection was made, and then closed without a reason. In TLS 1.3 the client's handshake is complete before the
 * daemon checks the client's certificate. So a daemon that refuses the certificate cannot tell the client. Only its log
 * has the reason.
 */
const SILENT_REFUSAL =
  /^No connection established\. Last error: Failed to connect(?: \([^)]*\))?\.(?: Resolution note: ?)?$/;

/** The fault behind the status of a call that did not get through. */
export function callFaultOf(details: string): CallFault {
  const rule = RULES.find(({ pattern }) => pattern.test(details));
  if (rule !== undefined) return { error: rule.error, answered: false, permanent: rule.permanent };
  const line = details.split("\n", 1)[0]?.trim() ?? "";
  if (SILENT_REFUSAL.test(line)) {
    const error =
      "the daemon closed the connection, most likely because it rejects your credentials; see the daemon's log";
    return { error, answered: false, permanent: false };
  }
  const unconnected = /^(?:No connection established|Failed to connect|Channel closed)/.test(line);
  return { error: line === "" ? "no reason given" : line, answered: !unconnected, permanent: false };
}
