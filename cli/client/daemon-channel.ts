import { setMaxListeners } from "node:events";
import { createSecureContext } from "node:tls";
import * as grpc from "@grpc/grpc-js";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import { loadApi } from "../../proto/load.ts";
import { MESSAGE_BYTES_MAX } from "../../proto/message-size.ts";
import { noteReach, reachedForMs } from "../../runtime/channel-reach.ts";
import { parseAddress } from "../../model/text/address.ts";
import type { ClientContext } from "./context.ts";
import { ABORTABLE_DNS } from "../../runtime/abortable-dns.ts";

/** A channel to one daemon. It connects on first use and again after a loss. */
export interface DaemonChannel {
  readonly api: ApiClient;
  /** A client of another service, over the same connection. */
  of<Client>(service: ServiceConstructor<Client>): Client;
  /** Whether it is connected. */
  ready(): boolean;
  /** Whether a machine has accepted its connection, and has not finished the handshake yet. */
  shakesHands(): boolean;
  /** Begins to connect, without a call. */
  connect(): void;
  close(): void;
}

type ServiceConstructor<Client> = new (
  address: string,
  credentials: grpc.ChannelCredentials,
  options: grpc.ClientOptions,
) => Client;

/** The time for a connection to close in good order, before its socket is destroyed. */
const CLOSING_MS = 100;
const REPLY_BYTES_MAX = 16 * 1024 * 1024;
/** The same as between daemons. */
const WINDOW_BYTES = 262_144;

/**
 * gRPC does not retry: the caller does, because it knows which calls may be repeated. Keepalive finds daemons that
 * vanished without closing the connection.
 */
const CHANNEL_OPTIONS: grpc.ClientOptions = {
  "grpc.ssl_target_name_override": "daemon.gpumesh",
  "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
  "grpc.max_receive_message_length": REPLY_BYTES_MAX,
  "grpc-node.flow_control_window": WINDOW_BYTES,
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.initial_reconnect_backoff_ms": 50,
  "grpc.max_reconnect_backoff_ms": 1_000,
  "grpc.enable_retries": 0,
  "grpc.enable_channelz": 0,
  "grpc.enable_http_proxy": 0,
  "grpc.service_config_disable_resolution": 1,
  "grpc.use_local_subchannel_pool": 1,
};

/**
 * Opens a channel over mutual TLS 1.3. Any daemon of the mesh may answer: each one's certificate carries the name
 * `daemon.gpumesh`.
 */
export function openDaemonChannel(address: string, context: ClientContext): DaemonChannel {
  const { ca, certificate, key } = context;
  const secure = createSecureContext({ ca, cert: certificate, key, minVersion: "TLSv1.3" });
  const credentials = grpc.ChannelCredentials.createFromSecureContext(secure);
  const Api = (apiConstructor ??= loadApi().Api);
  const sockets = new AbortController();
  setMaxListeners(0, sockets.signal);
  const options = { ...CHANNEL_OPTIONS, [ABORTABLE_DNS]: sockets.signal };
  const channel = noteReach(credentials, (noting) => new grpc.Channel(grpcTarget(address), noting, options));
  const api = new Api(address, credentials, { channelOverride: channel });
  return {
    api,
    of: (Service) => new Service(address, credentials, { channelOverride: channel }),
    ready: () => channel.getConnectivityState(false) === grpc.connectivityState.READY,
    shakesHands: () =>
      reachedForMs(channel) !== null &&
      channel.getConnectivityState(false) === grpc.connectivityState.CONNECTING,
    connect: () => void channel.getConnectivityState(true),
    close() {
      api.close();
      setTimeout(() => sockets.abort(), CLOSING_MS).unref();
    },
  };
}

let apiConstructor: ReturnType<typeof loadApi>["Api"] | undefined;

function grpcTarget(address: string): string {
  const parsed = parseAddress(address);
  if (parsed === null) throw new Error(`${JSON.stringify(address)} is not host:port`);
  const { host, port } = parsed;
  return `${ABORTABLE_DNS}:${host.includes(":") ? `[${host}]` : host}:${port}`;
}
