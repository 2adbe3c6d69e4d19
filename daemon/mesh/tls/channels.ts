import { X509Certificate } from "node:crypto";
import {
  checkServerIdentity,
  connect,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
  type TLSSocket,
} from "node:tls";
import * as grpc from "@grpc/grpc-js";
import { ABORTABLE_DNS } from "../../../runtime/abortable-dns.ts";
import { unbroken } from "../../../runtime/certificate-chain.ts";
import { noteReach } from "../../../runtime/channel-reach.ts";
import { identityOf, spkiDigestOf, type Identity } from "../../security/ca.ts";
import { MESSAGE_BYTES_MAX } from "../../../proto/message-size.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { ANY_DAEMON_SERVER_NAME, daemonServerName } from "../../security/identity.ts";
import { REDIAL } from "../dial-policy.ts";
import { ChannelError, channelErrorOf } from "./channels-faults.ts";

export { ChannelError, channelErrorOf } from "./channels-faults.ts";
export { watchConnecting } from "./channels-watch.ts";

/** The server name (SNI) that selects the joining endpoint. No certificate contains it. */
export const JOIN_SERVER_NAME = "join.gpumesh";

const KEEPALIVE_TIME_MS = 10_000;
const KEEPALIVE_TIMEOUT_MS = 5_000;
const RESOLVE_AGAIN_MS = 1_000;
const FETCH_AUTHORITY_TIMEOUT_MS = 10_000;
const CHAIN_LENGTH_MAX = 8;
const HANG_UP_TIMEOUT_MS = 1_000;
/**
 * How much of a stream may be in flight to a reader: 5 MB/s for 50 ms. With more, a user would wait longer between
 * Ctrl-C and the prompt.
 */
const WINDOW_BYTES = 262_144;

/**
 * Credentials for clients that use an existing channel. grpc-js requires them there too but ignores them. These trust
 * nobody. `createSsl` would read the files and ciphers named by GRPC_DEFAULT_SSL_ROOTS_FILE_PATH and
 * GRPC_SSL_CIPHER_SUITES, and fail if one is wrong.
 */
export const unusedCredentials = grpc.ChannelCredentials.createFromSecureContext(
  createSecureContext({ ca: [] }),
);

/**
 * Options of every channel and server. Nobody reads grpc-js's own statistics (channelz), and each call would pay for
 * them.
 */
const COMMON_OPTIONS = {
  "grpc.enable_channelz": 0,
  "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
  "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
} as const;

/** The options of every grpc server in the mesh, so that both ends of a stream have the same limits. */
export const SERVER_OPTIONS: grpc.ServerOptions = {
  ...COMMON_OPTIONS,
  "grpc.keepalive_time_ms": KEEPALIVE_TIME_MS,
  "grpc.keepalive_timeout_ms": KEEPALIVE_TIMEOUT_MS,
};

/**
 * With a separate subchannel pool each channel owns its connection, so the peer notices at once when the channel is
 * closed. There are no automatic retries: only the callers know which calls are safe to repeat.
 */
const CHANNEL_OPTIONS: grpc.ChannelOptions = {
  ...COMMON_OPTIONS,
  "grpc.keepalive_time_ms": KEEPALIVE_TIME_MS,
  "grpc.keepalive_timeout_ms": KEEPALIVE_TIMEOUT_MS,
  "grpc.keepalive_permit_without_calls": 1,
  "grpc.initial_reconnect_backoff_ms": REDIAL.firstMs,
  "grpc.max_reconnect_backoff_ms": REDIAL.maxMs,
  "grpc.dns_min_time_between_resolutions_ms": RESOLVE_AGAIN_MS,
  "grpc.enable_retries": 0,
  "grpc-node.flow_control_window": WINDOW_BYTES,
  "grpc.enable_http_proxy": 0,
  "grpc.service_config_disable_resolution": 1,
  "grpc.use_local_subchannel_pool": 1,
};

export type ChannelTarget = {
  /** `host:port` or `[ipv6]:port`. */
  readonly address: string;
  /** The name of the daemon that must answer; null if any daemon of the mesh may answer. */
  readonly peerName: string | null;
  readonly identity: Credentials;
};

/**
 * Opens a channel to a daemon over mutual TLS 1.3. It connects on first use, and again 50 ms to 1 s after a loss. If a
 * connection fails, the error of a call contains the reason; `channelErrorOf` explains it. Throws if the credentials
 * cannot be parsed.
 */
export function openChannel(target: ChannelTarget): grpc.Channel {
  const { authorityPem, certificatePem, privateKeyPem } = target.identity;
  const context =
    contexts.get(target.identity) ??
    createSecureContext({
      ca: authorityPem,
      cert: certificatePem,
      key: privateKeyPem,
      minVersion: "TLSv1.3",
    });
  contexts.set(target.identity, context);
  const serverName = target.peerName === null ? ANY_DAEMON_SERVER_NAME : daemonServerName(target.peerName);
  const options = { ...CHANNEL_OPTIONS, "grpc.ssl_target_name_override": serverName };
  return noteReach(grpc.ChannelCredentials.createFromSecureContext(context), (credentials) =>
    createChannel(target.address, credentials, options),
  );
}

/** Parsing the credentials costs as much as a handshake. */
const contexts = new WeakMap<Credentials, SecureContext>();

/** A channel whose unfinished dial ends with it. Otherwise each dial of an outage would shake hands after it, and stay open. */
function createChannel(
  address: string,
  credentials: grpc.ChannelCredentials,
  options: grpc.ChannelOptions,
): grpc.Channel {
  const sockets = new AbortController();
  const channel = new grpc.Channel(grpcTarget(address), credentials, {
    ...options,
    [ABORTABLE_DNS]: sockets.signal,
  });
  const close = channel.close.bind(channel);
  channel.close = () => {
    const { CONNECTING, TRANSIENT_FAILURE } = grpc.connectivityState;
    const isDialling = [CONNECTING, TRANSIENT_FAILURE].includes(channel.getConnectivityState(false));
    close();
    if (isDialling) sockets.abort();
  };
  return channel;
}

/**
 * Opens a channel to the joining endpoint of any daemon whose authority is `authorityPem`. The client presents no
 * certificate.
 */
export function openJoiningChannel(address: string, authorityPem: string): grpc.Channel {
  // After a rotation, `fetchAuthority` returns a cross-signed certificate.
  const context = createSecureContext({
    ca: authorityPem,
    allowPartialTrustChain: true,
    minVersion: "TLSv1.3",
  });
  return createChannel(
    address,
    grpc.ChannelCredentials.createFromSecureContext(context, {
      checkServerIdentity: checkDaemon,
    }),
    { ...CHANNEL_OPTIONS, "grpc.ssl_target_name_override": JOIN_SERVER_NAME },
  );
}

/**
 * Fetches the authority's certificate (PEM) from the daemon at `address`, before sending anything to it.
 *
 * The daemon must prove that it has the key of a currently valid daemon certificate, whose chain has an authority whose
 * SPKI digest is `digest`. An attacker can therefore only make this fail. Rejects with a `ChannelError`.
 */
export async function fetchAuthority(
  address: string,
  digest: string,
  timeoutMs = FETCH_AUTHORITY_TIMEOUT_MS,
): Promise<string> {
  const socket = await connectUnverified(address, timeoutMs);
  try {
    return verifiedAuthority(socket.getPeerCertificate(true), address, digest, new Date()).toString();
  } finally {
    hangUp(socket);
  }
}

/** The public key of the caller's certificate; empty on the joining endpoint. */
export function peerKey(call: Parameters<typeof peerIdentity>[0]): Buffer {
  return call.getAuthContext().sslPeerCertificate?.pubkey ?? Buffer.alloc(0);
}

/** The caller's identity, from the certificate of its connection; null on the joining endpoint. */
export function peerIdentity(
  call: Pick<grpc.ServerUnaryCall<unknown, unknown>, "getAuthContext">,
): Identity | null {
  const certificate = call.getAuthContext().sslPeerCertificate;
  if (certificate === undefined) return null;
  let identity = identities.get(certificate);
  if (identity === undefined) identities.set(certificate, (identity = identityOf(certificate.raw)));
  return identity;
}

/** The identity in each certificate, cached because parsing one costs more than the rest of a small call. */
const identities = new WeakMap<PeerCertificate, Identity | null>();

/**
 * Used for the joining endpoint. The name in the SNI only selects the endpoint, so the certificate is checked like that of any
 * daemon.
 */
function checkDaemon(_serverName: string, certificate: PeerCertificate): Error | undefined {
  return checkServerIdentity(ANY_DAEMON_SERVER_NAME, certificate);
}

function grpcTarget(address: string): string {
  const { host, port } = hostAndPort(address);
  return `${ABORTABLE_DNS}:${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** The parts of `host:port` or `[ipv6]:port`. Throws a ChannelError `bad-address`. */
export function hostAndPort(address: string): { readonly host: string; readonly port: number } {
  const [, bracketed, plain, digits] = /^(?:\[([^\]]+)\]|([^:[\]/]+)):(\d{1,5})$/.exec(address) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host === undefined || !(port >= 1 && port <= 65_535)) {
    throw new ChannelError(
      "bad-address",
      `${JSON.stringify(address)} is not host:port; for example: gpu-01:7480`,
    );
  }
  return { host, port };
}

function connectUnverified(address: string, timeoutMs: number): Promise<TLSSocket> {
  const { host, port } = hostAndPort(address);
  return new Promise((resolve, reject) => {
    const socket = connect({
      host,
      port,
      servername: JOIN_SERVER_NAME,
      ALPNProtocols: ["h2"],
      minVersion: "TLSv1.3",
      // The join token's digest is the trust anchor. It is checked against the chain after the handshake.
      rejectUnauthorized: false,
    });
    const timer = setTimeout(() => {
      socket.destroy();
      reject(channelErrorOf(new Error("ETIMEDOUT"), address));
    }, timeoutMs);
    socket.once("secureConnect", () => {
      clearTimeout(timer);
      resolve(socket);
    });
    // The listener stays so that a reset after the handshake is no uncaught error. A second rejection has no effect.
    socket.on("error", (error) => {
      clearTimeout(timer);
      reject(channelErrorOf(error, address));
    });
  });
}

/**
 * Ends a connection after the last bytes of the handshake are sent. If they were cut off, the daemon would report a
 * refusal.
 */
function hangUp(socket: TLSSocket): void {
  socket.setTimeout(HANG_UP_TIMEOUT_MS, () => socket.destroy());
  socket.resume().end();
}

interface PresentedChain {
  readonly raw?: Buffer;
  readonly issuerCertificate?: PresentedChain;
}

/** Node makes a self-signed certificate its own issuer. */
function linksOf(chain: PresentedChain | undefined, most = CHAIN_LENGTH_MAX): readonly X509Certificate[] {
  if (chain?.raw === undefined || most === 0) return [];
  const issuers = chain.issuerCertificate === chain ? [] : linksOf(chain.issuerCertificate, most - 1);
  return [new X509Certificate(chain.raw), ...issuers];
}

function verifiedAuthority(
  chain: PresentedChain,
  address: string,
  digest: string,
  now: Date,
): X509Certificate {
  const [leaf, ...issuers] = unbroken(linksOf(chain));
  const authority = issuers.find((issuer) => spkiDigestOf(issuer) === digest);
  if (leaf === undefined || authority === undefined || identityOf(leaf)?.role !== "daemon") {
    throw new ChannelError(
      "other-mesh",
      `the daemon at ${address} belongs to another mesh, not the join token's mesh; check the address, or create a new token on a node of the mesh that you want to join`,
    );
  }
  if (leaf.validToDate < now) throw channelErrorOf(new Error("CERT_HAS_EXPIRED"), address);
  if (leaf.validFromDate > now) throw channelErrorOf(new Error("CERT_NOT_YET_VALID"), address);
  return authority;
}
