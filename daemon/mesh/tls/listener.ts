import { constants, X509Certificate } from "node:crypto";
import { createServer, type Server, type Socket } from "node:net";
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type Server as TlsServer,
  type TLSSocket,
} from "node:tls";
import * as grpc from "@grpc/grpc-js";
import { certificatesIn, isIssuedBy, RETIRED_KEY } from "../../../runtime/certificate-chain.ts";
import { FOLDER_DOMAIN, TRANSFER_SERVER_NAME } from "../../../transfer/stream.ts";
import { identityOf, type Identity } from "../../security/ca.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { holderDigest } from "../../security/identity.ts";
import { retiredAuthorities, whyRetired } from "../../security/retired-keys.ts";
import { JOIN_SERVER_NAME } from "./channels.ts";
import { peekHello } from "./listener-hello.ts";
import { DEFAULT_LISTENER_LIMITS, type ListenerLimits } from "./listener-limits.ts";
import { ENDED_IN_HANDSHAKE, NOT_HTTP2, refusalOfHandshake, refusalOfMember } from "./listener-refusals.ts";
import { refuseCalls } from "./refuse-calls.ts";

export type { ListenerLimits } from "./listener-limits.ts";

export type ListenerOptions = {
  /** The address to listen on: one of this machine's, or `0.0.0.0` or `::` for all. */
  readonly host: string;
  /** 0 lets the system choose a free port. */
  readonly port: number;
  readonly identity: Credentials;
  /** Serves the members of the mesh. */
  readonly mutual: grpc.Server;
  /** Serves callers without a valid certificate. It must offer only calls that prove themselves. */
  readonly joining: grpc.Server;
  /** Takes over a paused connection that asks for `transfer.gpumesh`, before its handshake, and must close it. */
  readonly onTransfer?: (socket: Socket, serverName: string) => void;
  /** The same for the stream of a mounted folder. */
  readonly onFolder?: (socket: Socket, serverName: string) => void;
  /** The same for `client.gpumesh`. */
  readonly onClientDownload?: (socket: Socket) => void;
  readonly limits?: Partial<ListenerLimits>;
  /** Called for each refused connection, with the reason and its `address:port`. */
  readonly onRefused: (reason: string, remoteAddress: string) => void;
  /** Why a member's valid certificate opens nothing; null if it does. All calls of such a member get this answer. */
  readonly whyRevoked?: (identity: Identity) => string | null;
  /**
   * Called with the `address:port` of a member when the member's side closes an open connection, by FIN or RST. This
   * happens before the streams on the connection end for that reason. Not called for connections that this side closes,
   * for example after a time-out.
   */
  readonly onEndedByPeer?: (remoteAddress: string) => void;
};

/**
 * One TCP port with two endpoints. The server name (SNI) that a connection asks for selects the endpoint. `join.gpumesh`
 * selects the joining endpoint, which requires no client certificate. Any other name selects the mutual endpoint, which
 * requires a certificate of this mesh's authority.
 *
 * TLS ends here and not in grpc-js, whose own TLS server sets no minimum version and does not report handshake
 * failures. Both endpoints accept only TLS 1.3, and a grpc server gets only sockets that have passed their endpoint.
 */
export type Listener = {
  /** The port on which it listens. Throws before `start`. */
  readonly port: number;
  start(): Promise<void>;
  /**
   * Stops listening, gives calls `drainMs` to finish, then cuts the remaining connections. Does not stop the grpc
   * servers, which belong to the caller.
   */
  stop(): Promise<void>;
  /** Cuts the open connections of members that `whyRevoked` names by now. */
  disconnectRevoked(): void;
  /**
   * Cuts the open connections whose certificate no trusted authority has issued, except those with a `holderDigest` in
   * `kept`. These have proven a key that has a new certificate, and may carry a job's remote shells and folders.
   */
  disconnectRetired(kept: ReadonlySet<string>): void;
  /** Uses renewed credentials for new connections. Open connections keep the old ones. */
  renew(identity: Credentials): void;
  /** How many connections were refused since the start. */
  readonly refusedCount: number;
};

/** Creates a listener that does not listen yet. Throws if the identity cannot be parsed. */
export function createListener(options: ListenerOptions): Listener {
  return new TwoEndpointListener(options);
}

type EndpointKind = "mutual" | "joining";

type Endpoint = {
  readonly tls: TlsServer;
  readonly injector: ReturnType<grpc.Server["createConnectionInjector"]>;
};

type Connection = {
  readonly remoteAddress: string;
  /** The TCP socket, or the TLS socket that owns it once the handshake is finished. */
  socket: Socket;
  /** Resolves when the TCP socket is closed. */
  readonly closed: Promise<unknown>;
  stage: "hello" | "handshake" | "open" | "closing";
  /** From the certificate of a member, once the handshake is finished. */
  identity?: Identity | null;
  /** That certificate in DER. */
  certificate?: Buffer | undefined;
};

class TwoEndpointListener implements Listener {
  readonly #options: ListenerOptions;
  readonly #limits: ListenerLimits;
  readonly #server: Server;
  readonly #endpoints: Readonly<Record<EndpointKind, Endpoint>>;
  readonly #connections = new Map<string, Connection>();
  /** Those of `#connections` that have not finished their handshake. */
  readonly #handshaking = new Set<Connection>();
  readonly #joining = new Set<Connection>();
  #refusedCount = 0;
  #meshId: string;
  #credentials: Credentials;
  #retired: readonly X509Certificate[];

  constructor(options: ListenerOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_LISTENER_LIMITS, ...options.limits };
    this.#meshId = meshIdOf(options.identity);
    this.#credentials = options.identity;
    this.#retired = retiredAuthorities(options.identity);
    this.#endpoints = {
      mutual: this.#makeEndpoint("mutual", options.mutual),
      joining: this.#makeEndpoint("joining", options.joining),
    };
    this.#server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
    this.#server.maxConnections = this.#limits.connectionsMax;
    this.#server.on("drop", (dropped) => {
      const from = `${dropped?.remoteAddress ?? "unknown"}:${dropped?.remotePort ?? 0}`;
      this.#report(`this daemon is at its limit of ${this.#limits.connectionsMax} connections`, from);
    });
  }

  get port(): number {
    const address = this.#server.address();
    if (address === null || typeof address === "string") throw new Error("the listener is not started");
    return address.port;
  }

  get refusedCount(): number {
    return this.#refusedCount;
  }

  start(): Promise<void> {
    const { host, port } = this.#options;
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen({ host, port }, () => {
        this.#server.off("error", reject);
        // A failed accept, for example when no file descriptor is left, costs one connection but does not stop the
        // daemon.
        this.#server.on("error", (error) =>
          this.#report(`it could not be accepted (${error.message})`, "unknown"),
        );
        resolve();
      });
    });
  }

  async stop(): Promise<void> {
    // Its callback never comes once a child process that was sent a socket has ended (`_usingWorkers` in Node's lib/net.js).
    this.#server.close();
    const closed = Promise.all(this.#connections.values().map((connection) => connection.closed));
    for (const connection of this.#handshaking) {
      connection.stage = "closing";
      connection.socket.destroy();
    }
    for (const endpoint of Object.values(this.#endpoints)) endpoint.injector.destroy();
    const cut = setTimeout(() => {
      for (const connection of this.#connections.values()) connection.socket.destroy();
    }, this.#limits.drainMs);
    await closed;
    clearTimeout(cut);
  }

  disconnectRevoked(): void {
    for (const connection of this.#connections.values()) {
      const why = connection.stage === "open" ? this.#whyRevoked(connection) : null;
      if (why !== null) this.#refuse(connection, why);
    }
  }

  disconnectRetired(kept: ReadonlySet<string>): void {
    const trusted = certificatesIn(this.#credentials.authorityPem);
    for (const connection of this.#connections.values()) {
      if (connection.stage !== "open" || connection.certificate === undefined) continue;
      const certificate = new X509Certificate(connection.certificate);
      if (!kept.has(holderDigest(certificate)) && !isIssuedBy(certificate, trusted))
        this.#refuse(connection, RETIRED_KEY);
    }
  }

  #whyRevoked({ identity }: Connection): string | null {
    return identity ? (this.#options.whyRevoked?.(identity) ?? null) : null;
  }

  renew(identity: Credentials): void {
    this.#meshId = meshIdOf(identity);
    this.#credentials = identity;
    this.#retired = retiredAuthorities(identity);
    for (const endpoint of Object.values(this.#endpoints))
      endpoint.tls.setSecureContext(secureContextOptions(identity));
  }

  #makeEndpoint(kind: EndpointKind, server: grpc.Server): Endpoint {
    const tls = createTlsServer({
      ...secureContextOptions(this.#options.identity),
      ALPNProtocols: ["h2"],
      handshakeTimeout: this.#limits.handshakeTimeoutMs,
      requestCert: kind === "mutual",
      // Node would cut the connection without saying whose it was. #enter refuses unauthorised callers with a reason.
      rejectUnauthorized: false,
    });
    const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
    tls.on("secureConnection", (socket) => this.#enter(kind, socket));
    tls.on("tlsClientError", (error, socket) => {
      // A closed socket has no address any more. The close event of its TCP socket reports it.
      const connection = this.#connections.get(endpointsOf(socket));
      if (connection !== undefined) {
        this.#refuse(connection, refusalOfHandshake(error, this.#limits.handshakeTimeoutMs));
      }
    });
    return { tls, injector };
  }

  #accept(socket: Socket): void {
    const endpoints = endpointsOf(socket);
    const remoteAddress = `${socket.remoteAddress}:${socket.remotePort}`;
    const closed = new Promise((resolve) => void socket.once("close", resolve));
    const connection: Connection = { remoteAddress, socket, closed, stage: "hello" };
    socket.on("error", ignoreError);
    if (this.#handshaking.size >= this.#limits.handshakesMax) {
      return this.#refuse(
        connection,
        `${this.#limits.handshakesMax} other connections are still in their handshake`,
      );
    }
    this.#connections.set(endpoints, connection);
    this.#handshaking.add(connection);
    socket.once("close", () => {
      if (connection.stage === "handshake") this.#refuse(connection, ENDED_IN_HANDSHAKE);
      this.#connections.delete(endpoints);
      this.#handshaking.delete(connection);
      this.#joining.delete(connection);
    });
    peekHello(socket, this.#limits, (hello) => {
      if (connection.stage !== "hello") return;
      switch (hello.kind) {
        case "silent":
          socket.destroy();
          return;
        case "refused":
          return this.#refuse(connection, hello.reason);
        case "hello":
          if (hello.serverName?.endsWith(TRANSFER_SERVER_NAME) && this.#options.onTransfer)
            return this.#options.onTransfer(socket, hello.serverName);
          if (hello.serverName?.endsWith(FOLDER_DOMAIN) && this.#options.onFolder)
            return this.#options.onFolder(socket, hello.serverName);
          if (hello.serverName === "client.gpumesh" && this.#options.onClientDownload)
            return this.#options.onClientDownload(socket);
          connection.stage = "handshake";
          this.#endpoints[hello.serverName === JOIN_SERVER_NAME ? "joining" : "mutual"].tls.emit(
            "connection",
            socket,
          );
          return;
      }
    });
  }

  /** Passes a connection through its endpoint after the handshake, or refuses it. */
  #enter(kind: EndpointKind, socket: TLSSocket): void {
    // grpc-js and http2 do not handle errors of a TLS socket that others created (nodejs/node#35824).
    socket.on("error", ignoreError);
    const connection = this.#connections.get(endpointsOf(socket));
    if (connection?.stage !== "handshake") {
      socket.destroy();
      return;
    }
    connection.socket = socket;
    const certificate = kind === "mutual" ? socket.getPeerX509Certificate() : undefined;
    const retired = certificate === undefined ? null : whyRetired(this.#retired, certificate);
    const refusal = kind === "mutual" ? refusalOfMember(socket, this.#meshId) : this.#refusalOfJoining();
    if (refusal !== null && retired === null) return this.#refuse(connection, refusal);
    connection.certificate = certificate?.raw;
    connection.identity = certificate === undefined ? null : identityOf(certificate);
    const revoked = this.#whyRevoked(connection) ?? retired;
    if (revoked !== null) {
      connection.stage = "closing";
      this.#handshaking.delete(connection);
      refuseCalls(socket, revoked);
      return this.#report(revoked, connection.remoteAddress);
    }
    if (socket.alpnProtocol !== "h2") return this.#refuse(connection, NOT_HTTP2);
    connection.stage = "open";
    this.#handshaking.delete(connection);
    if (kind === "joining") this.#limitJoining(connection);
    else this.#watchPeer(connection);
    keepPeerCertificate(socket);
    this.#endpoints[kind].injector.injectConnection(socket);
  }

  #refusalOfJoining(): string | null {
    const { joiningConnectionsMax } = this.#limits;
    return this.#joining.size < joiningConnectionsMax
      ? null
      : `${joiningConnectionsMax} join requests are already in progress; try again`;
  }

  #limitJoining(connection: Connection): void {
    this.#joining.add(connection);
    const timer = setTimeout(() => connection.socket.destroy(), this.#limits.joiningConnectionMsMax);
    connection.socket.once("close", () => clearTimeout(timer));
  }

  #watchPeer({ socket, remoteAddress }: Connection): void {
    const ended = (): void => this.#options.onEndedByPeer?.(remoteAddress);
    socket.once("end", ended);
    socket.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ECONNRESET" || error.code === "EPIPE") ended();
    });
  }

  #refuse(connection: Connection, reason: string): void {
    connection.stage = "closing";
    connection.socket.destroy();
    this.#report(reason, connection.remoteAddress);
  }

  #report(reason: string, remoteAddress: string): void {
    this.#refusedCount += 1;
    this.#options.onRefused(reason, remoteAddress);
  }
}

function ignoreError(): void {
  // A close event follows every error of a socket, and that event is handled.
}

/**
 * grpc-js asks for the peer's certificate at each call, and Node decodes it again each time. The certificate of a TLS
 * 1.3 connection never changes, so this keeps the first result.
 */
function keepPeerCertificate(socket: TLSSocket): void {
  const certificate = socket.getPeerCertificate(true);
  socket.getPeerCertificate = () => certificate;
}

/** Identifies a connection of a listening port: no two open connections have the same two ends. */
function endpointsOf(socket: Socket): string {
  return `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
}

function meshIdOf(identity: Credentials): string {
  const stated = identityOf(new X509Certificate(identity.certificatePem));
  if (stated?.role !== "daemon")
    throw new Error("a listener needs the certificate of a daemon; see `mesh init` or `join`");
  return stated.meshId;
}

/**
 * The chain includes the authority, so that a joining machine can compare it with its token. There are no session
 * tickets: with a resumed session, a certificate that has expired since would not be checked.
 */
export function secureContextOptions(identity: Credentials): SecureContextOptions {
  const hasChain = certificatesIn(identity.certificatePem).length > 1;
  return {
    ca: identity.authorityPem,
    cert: hasChain ? identity.certificatePem : `${identity.certificatePem}\n${identity.authorityPem}`,
    key: identity.privateKeyPem,
    minVersion: "TLSv1.3",
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}
