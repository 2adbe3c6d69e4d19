import { experimental, type ChannelOptions } from "@grpc/grpc-js";

/** As gRPC's scheme `dns`, but the channel's sockets end with the `AbortSignal` in the option of this name. */
export const ABORTABLE_DNS = "gpumesh-dns";

/**
 * grpc-js forgets a socket that is still connecting when its channel closes, and that socket keeps the process alive
 * for minutes. It passes each resolved address to `net.connect` as it is (`tcpConnect` in its transport.ts), so the
 * address can carry a signal.
 */
class AbortableResolver implements experimental.Resolver {
  readonly #dns: experimental.Resolver;

  constructor(
    target: experimental.GrpcUri,
    listener: experimental.ResolverListener,
    options: ChannelOptions,
  ) {
    const signal = options[ABORTABLE_DNS] as AbortSignal;
    const withSignal = ({ addresses }: experimental.Endpoint): experimental.Endpoint => ({
      addresses: addresses.map((address) => ({ ...address, signal })),
    });
    this.#dns = experimental.createResolver(
      { ...target, scheme: "dns" },
      (found, ...rest) =>
        listener(found.ok ? { ...found, value: found.value.map(withSignal) } : found, ...rest),
      options,
    );
  }

  static getDefaultAuthority({ path }: experimental.GrpcUri): string {
    return path;
  }

  updateResolution(): void {
    this.#dns.updateResolution();
  }

  destroy(): void {
    this.#dns.destroy();
  }
}

experimental.registerResolver(ABORTABLE_DNS, AbortableResolver);
