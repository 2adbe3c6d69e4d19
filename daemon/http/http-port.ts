import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type Server } from "node:https";
import type { Socket } from "node:net";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import { pageFile, PAGE_HEADERS } from "../../package/page-files.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { clientRoutes, LAPTOP_PATHS } from "./client-routes.ts";
import type { Answer } from "./installer.ts";
import { installerRoutes, sendLine } from "./installer.ts";
import { RequestLimiter, type AskLeader } from "./request-limiter.ts";
import { urlOf, type InstallerEndpoint } from "../installer/join-line.ts";
import {
  readOperatorCertificate,
  type CertificateFiles,
  type OperatorCertificate,
} from "./operator-certificate.ts";
import { ownHosts } from "./own-hosts.ts";
import { portIdentity } from "../installer/port-identity.ts";
import { keptCertificate, signedCertificate, type CertifyPort } from "./signed-certificate.ts";

export type HttpPortOptions = {
  readonly host: string;
  /** Default: `host`. */
  readonly listenHost?: string | undefined;
  readonly port: number;
  /** The folder of the port's key and certificate. */
  readonly identityFolder: string;
  /** See `installerRoutes`. */
  readonly installedFolder: string | null;
  /** The certificate of the mesh's authority, which callers trust. */
  readonly authorityPem: string;
  readonly certify: CertifyPort;
  /** The operator's certificate, which is read again each day; absent if there is none. */
  readonly operatorFiles?: CertificateFiles | undefined;
  /** Answers all requests but those for the installer. */
  readonly ask: AskLeader;
  readonly now: () => number;
  readonly log: Logger;
};

const CONNECTIONS_MAX = 512;
const HEADER_BYTES_MAX = 8 * 1024;
/** For the TLS handshake, and again for a whole request. */
const REQUEST_TIMEOUT_MS = 10_000;
/** A connection on which nothing moves for so long ends. */
const IDLE_TIMEOUT_MS = 30_000;
const RETRY_MS = 10_000;
export const RENEW_MS = 24 * 3_600_000;
const SIGN_AGAIN_MS = 500;
const SIGNED_MS_MAX = 15_000;
const MIN_VERSION = "TLSv1.2";

/** The daemon's HTTPS port. Callers show a token, except for the installer and the files of the dashboard, which anybody may have. */
export class HttpPort {
  readonly #options: HttpPortOptions;
  readonly #place: InstallerEndpoint;
  readonly #keyPem: string;
  readonly #server: Server;
  readonly #renewal: NodeJS.Timeout;
  readonly #desk: RequestLimiter;
  #retry: NodeJS.Timeout | null = null;
  #isClosed = false;
  #authorityPem: string;
  #operators: OperatorCertificate | null = null;
  /** Settles once the port shows a certificate of the mesh's authority. */
  readonly #signed: Promise<void>;

  /**
   * Opens the port. If another program has it, this goes on trying: a daemon has more important work than its HTTPS
   * port.
   */
  static async open(options: HttpPortOptions): Promise<HttpPort> {
    const { host, identityFolder, authorityPem, now } = options;
    const { pin, privateKeyPem: key, certificatePem } = await portIdentity(identityFolder, host, now());
    const wish = { keyPem: key, authorityPem, hosts: ownHosts(host), now: now() };
    // After a restart nobody should find a port that the mesh has not signed.
    const kept = await keptCertificate(signedFolder(options), wish);
    const port = new HttpPort(options, pin, { key, cert: kept ?? certificatePem });
    await port.#readOperators();
    await port.#listen();
    return port;
  }

  private constructor(options: HttpPortOptions, pin: string, identity: { key: string; cert: string }) {
    this.#options = options;
    this.#place = { url: urlOf(options.host, options.port), pin };
    this.#keyPem = identity.key;
    this.#authorityPem = options.authorityPem;
    this.#desk = new RequestLimiter(options.ask, options.log);
    const routes = new Map([
      ...installerRoutes(options.installedFolder, this.#place, options.log),
      ...clientRoutes(options.installedFolder, this.#place),
    ]);
    this.#server = createServer(
      {
        ...identity,
        minVersion: MIN_VERSION,
        // Join lines and tokens name the host, and their users expect the port's own key there.
        SNICallback: (name, done) =>
          done(
            null,
            name !== options.host && this.#operators?.isFor(name) ? this.#operators.context : undefined,
          ),
        handshakeTimeout: REQUEST_TIMEOUT_MS,
        headersTimeout: REQUEST_TIMEOUT_MS,
        requestTimeout: REQUEST_TIMEOUT_MS,
        maxHeaderSize: HEADER_BYTES_MAX,
      },
      (request, response) => void this.#answer(routes, request, response),
    );
    this.#server.maxConnections = CONNECTIONS_MAX;
    this.#server.timeout = IDLE_TIMEOUT_MS;
    this.#server.on("clientError", refuse);
    this.#signed = this.#untilSigned();
    this.#renewal = setInterval(() => void this.#renew(), RENEW_MS).unref();
  }

  /** Takes over a connection to the daemon's own port, before its handshake. It may fetch only the client. */
  accept(socket: Socket): void {
    this.#server.emit("connection", socket);
  }

  /** Where new machines get the installer; null while they cannot. */
  installer(): InstallerEndpoint | null {
    return this.#server.listening && this.#options.installedFolder !== null ? this.#place : null;
  }

  /** Where scripts call, once they can trust the port. Null if it is not open, or has no certificate after some seconds. */
  async url(): Promise<string | null> {
    const late = new Promise<boolean>((resolve) => setTimeout(resolve, SIGNED_MS_MAX, false).unref());
    const isSigned = await Promise.race([this.#signed.then(() => true), late]);
    return isSigned && this.#server.listening ? this.#place.url : null;
  }

  /** The port keeps its certificate until that one's authority is retired, so callers have time to get the new one. */
  trust(authorityPem: string): void {
    if (authorityPem === this.#authorityPem) return;
    this.#authorityPem = authorityPem;
    void this.#untilSigned();
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#renewal);
    if (this.#retry !== null) clearTimeout(this.#retry);
    this.#server.close();
    this.#server.closeAllConnections();
  }

  #listen(): Promise<void> {
    const { listenHost: host = this.#options.host, port, log } = this.#options;
    return new Promise((resolve) => {
      let told = false;
      this.#server.on("error", (error) => {
        if (!told) log(`cannot serve on ${this.#place.url} (will keep trying): ${error.message}`, "warn");
        told = true;
        this.#retry = setTimeout(() => this.#server.listen({ host, port }), RETRY_MS).unref();
        resolve();
      });
      this.#server.on("listening", () => {
        told = false;
        resolve();
      });
      this.#server.listen({ host, port });
    });
  }

  /** The mesh may have no leader yet. Until it has, the port shows a certificate that it has signed itself. */
  async #untilSigned(): Promise<void> {
    while (!this.#isClosed) {
      try {
        return await this.#sign();
      } catch {
        await new Promise((resolve) => setTimeout(resolve, SIGN_AGAIN_MS).unref());
      }
    }
  }

  async #sign(): Promise<void> {
    const { host, certify, now } = this.#options;
    const keyPem = this.#keyPem;
    const wish = { keyPem, authorityPem: this.#authorityPem, hosts: ownHosts(host), now: now() };
    const cert = await signedCertificate(signedFolder(this.#options), wish, certify);
    this.#server.setSecureContext({ key: keyPem, cert, minVersion: MIN_VERSION });
  }

  /** After a failure the port goes on with the certificate that it has. */
  async #readOperators(): Promise<void> {
    const { operatorFiles, log } = this.#options;
    if (operatorFiles === undefined) return;
    try {
      this.#operators = await readOperatorCertificate(operatorFiles);
    } catch (error) {
      log(errorMessage(error), "warn");
    }
  }

  async #renew(): Promise<void> {
    const { log } = this.#options;
    await this.#readOperators();
    try {
      await this.#sign();
    } catch (error) {
      log(`the certificate of ${this.#place.url} was not renewed: ${errorMessage(error)}`, "warn");
    }
  }

  async #answer(
    routes: ReadonlyMap<string, Answer>,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    const url = URL.parse(request.url ?? "", this.#place.url);
    if (
      (request.socket as TLSSocket).servername === "client.gpumesh" &&
      !LAPTOP_PATHS.includes(url?.pathname ?? "")
    )
      return sendLine(response, 404, `this host name serves only ${LAPTOP_PATHS.join(" and ")}`);
    const answer = url === null ? undefined : (routes.get(url.pathname) ?? pageAt(url.pathname));
    if (url === null || answer === undefined)
      return this.#desk.serve(request, response, originOf(request, this.#place.url));
    if (request.method !== "GET") return sendLine(response, 405, `${url.pathname} can only be read with GET`);
    try {
      await answer(response, url.searchParams);
    } catch (error) {
      this.#options.log(`${url.pathname} could not be served: ${errorMessage(error)}`, "error");
      sendLine(response, 500, `this daemon cannot serve ${url.pathname} now; its log says why`);
    }
  }
}

function pageAt(path: string): Answer | undefined {
  const file = pageFile(path.slice(1));
  if (file === null) return undefined;
  return (response) =>
    void response.writeHead(200, { ...PAGE_HEADERS, "content-type": file.type }).end(file.content);
}

function signedFolder({ identityFolder }: HttpPortOptions): string {
  return join(identityFolder, "signed");
}

/** How the caller reached this port, which may be through another name or port. */
function originOf({ headers: { host } }: IncomingMessage, url: string): string {
  return host !== undefined && /^[-.:[\]\w]{1,260}$/.test(host) ? `https://${host}` : url;
}

/** Answers what is not HTTP, or is too long or slow, with one line. */
function refuse(error: Error & { readonly code?: string }, socket: Duplex): void {
  if (!socket.writable) return void socket.destroy();
  const [status, line] =
    error.code === "HPE_HEADER_OVERFLOW"
      ? [
          "431 Request Header Fields Too Large",
          `the request headers are longer than ${HEADER_BYTES_MAX} bytes`,
        ]
      : error.code === "ERR_HTTP_REQUEST_TIMEOUT"
        ? ["408 Request Timeout", `the request took longer than ${REQUEST_TIMEOUT_MS / 1_000} s`]
        : ["400 Bad Request", "this is not a valid HTTP request"];
  socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-type: text/plain\r\n\r\n${line}\n`);
}
