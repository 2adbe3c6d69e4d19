import type { Channel, ChannelCredentials } from "@grpc/grpc-js";

const reachedAtMs = new WeakMap<Channel, number>();

/** The time since a machine first accepted the channel's TCP connection; null if none has. */
export function reachedForMs(channel: Channel): number | null {
  const atMs = reachedAtMs.get(channel);
  return atMs === undefined ? null : performance.now() - atMs;
}

/**
 * Opens a channel for which `reachedForMs` works. grpc-js 1.14 gives the connected socket to the connector of the
 * credentials (`Http2SubchannelConnector.connect` in src/transport.ts). Its factory is private, but nothing public tells
 * a dial from a handshake: the channel is CONNECTING during both. channel-reach.test.ts fails if the factory changes.
 */
export function noteReach(
  credentials: ChannelCredentials,
  open: (noting: ChannelCredentials) => Channel,
): Channel {
  const createConnector = credentials["_createSecureConnector"].bind(credentials);
  credentials["_createSecureConnector"] = (...target) => {
    const connector = createConnector(...target);
    const connect = connector.connect.bind(connector);
    connector.connect = (socket) => {
      if (!reachedAtMs.has(channel)) reachedAtMs.set(channel, performance.now());
      return connect(socket);
    };
    return connector;
  };
  const channel = open(credentials);
  return channel;
}
