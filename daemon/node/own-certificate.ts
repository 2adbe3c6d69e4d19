import type { Channel } from "@grpc/grpc-js";
import { certificatesIn, trustDigest, type Certified } from "../../runtime/certificate-chain.ts";
import { lifeOf } from "../../proto/renewal-due.ts";
import { errorMessage } from "../../runtime/errors.ts";
import type { Logger } from "../../runtime/logger.ts";
import { trustedAuthorities } from "../../model/secrets/ca-rotation.ts";
import { renewFrom } from "../api/nodes/renew-service.ts";
import { askForRenewal, type RenewalAnswer } from "../mesh/tls/ask-renewal.ts";
import { openChannel } from "../mesh/tls/channels.ts";
import type { Directory } from "../mesh/members/directory.ts";
import type { OpenPeerChannel } from "../mesh/peers.ts";
import type { Credentials } from "../security/credentials-store.ts";
import { writeDaemonCredentials } from "../security/credentials-store.ts";
import { withRenewed } from "../security/renewal.ts";
import type { Store } from "../state-store/store.ts";

const CHECK_INTERVAL_MS = 10_000;
/** The pause after a failure, unless the certificate has ended. */
const RETRY_MS = 600_000;

/** Gets a new certificate (PEM) for the present one. */
export type Renew = (certificatePem: string, authorityPem: string) => Promise<RenewalAnswer>;

/**
 * A voter signs its new certificate itself, because the state holds the key of the mesh's authority. So a mesh whose
 * certificates have all ended comes back. Other daemons ask the mesh.
 */
export function renewalBy(name: string, directory: Directory, store: () => Store | null): Renew {
  return async (certificatePem, authorityPem) => {
    const view = store()?.view();
    if (view?.mesh)
      return {
        kind: "renewed",
        authorities: trustedAuthorities(view.mesh),
        certificatePem: await renewFrom(view, certificatePem, Date.now()),
      };
    return askForRenewal(certificatePem, directory, { name, authorityPem });
  };
}

export interface OwnCertificateOptions {
  readonly credentials: Credentials;
  /** Holds the credentials on disk. */
  readonly folder: string;
  readonly renew: Renew;
  /** Called with the new credentials, for all connections from now on. Open ones keep the old certificate. */
  readonly onRenewed: (credentials: Credentials) => void;
  /** The wall clock (Unix ms). */
  readonly now: () => number;
  readonly log: Logger;
}

/**
 * The credentials of this daemon. It replaces them after two thirds of their life, or as soon as it can if they have
 * ended. It looks at the clock again and again, because a machine may sleep for months.
 */
export class OwnCertificate {
  readonly #options: OwnCertificateOptions;
  #credentials: Credentials;
  #life: ReturnType<typeof lifeOf>;
  #renewing: Promise<void> | null = null;
  /** On the monotonic clock: nothing is tried before. */
  #pauseEndsAt = 0;
  #told = "";
  /** Ends after the last write to disk. */
  #written: Promise<unknown> = Promise.resolve();
  #trust: string | null;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: OwnCertificateOptions) {
    this.#options = options;
    this.#credentials = options.credentials;
    this.#life = lifeOf(options.credentials.certificatePem);
    this.#trust = trustOf(options.credentials);
  }

  get credentials(): Credentials {
    return this.#credentials;
  }

  /** The value of `TRUST_HEADER`; null while the mesh has its first key. */
  get trust(): string | null {
    return this.#trust;
  }

  /** Takes a certificate that the leader has renewed. Rejects if it does not fit, or is not on disk. */
  async install({ certificate, authorities }: Certified): Promise<void> {
    const credentials = withRenewed(this.#credentials, certificate, authorities);
    if (credentials === null)
      throw new Error("that certificate is not for this daemon, or is signed by an old CA key");
    this.#use(credentials);
    await this.#write();
  }

  /** Opens a channel that presents the newest certificate. */
  readonly openChannel: OpenPeerChannel = ({ name, address }) =>
    openChannel({ address, peerName: name, identity: this.#credentials });

  /** Opens a channel to whichever daemon of the mesh is at this address. */
  readonly openChannelTo = (address: string): Channel =>
    openChannel({ address, peerName: null, identity: this.#credentials });

  start(): void {
    this.#timer = setInterval(() => void this.check(), CHECK_INTERVAL_MS).unref();
    void this.check();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Renews the certificate if it is time. Never rejects. */
  check(): Promise<void> {
    if (this.#renewing === null && this.#isDue && performance.now() >= this.#pauseEndsAt)
      this.#renewing = this.#renew().then((pauseMs) => {
        this.#pauseEndsAt = performance.now() + pauseMs;
        this.#renewing = null;
      });
    return this.#renewing ?? Promise.resolve();
  }

  get #isDue(): boolean {
    const now = this.#options.now();
    // A voter whose clock was ahead may have signed it.
    return now < this.#life.beginsAt || now >= this.#life.dueAt;
  }

  /** Resolves with the pause before the next try, in ms. */
  async #renew(): Promise<number> {
    const { renew, now } = this.#options;
    const answer = await renew(this.#credentials.certificatePem, this.#credentials.authorityPem).catch(
      (error: unknown) => ({
        kind: "failed" as const,
        reasons: [errorMessage(error)],
      }),
    );
    if (answer.kind === "failed") {
      this.#failed(answer.reasons);
      return now() < this.#life.endsAt ? RETRY_MS : 0;
    }
    const credentials = withRenewed(this.#credentials, answer.certificatePem, answer.authorities);
    if (credentials === null) {
      this.#failed(["the reply is not a certificate for this daemon"]);
      return RETRY_MS;
    }
    this.#use(credentials);
    await this.#keep();
    // If the new certificate is due at once, this machine's clock is wrong.
    return this.#isDue ? RETRY_MS : 0;
  }

  #use(credentials: Credentials): void {
    this.#credentials = credentials;
    this.#life = lifeOf(credentials.certificatePem);
    this.#trust = trustOf(credentials);
    this.#options.onRenewed(credentials);
    this.#deliver(`this daemon has a new certificate, valid until ${this.#end}`);
  }

  #write(): Promise<void> {
    const writing = this.#written.then(() => writeDaemonCredentials(this.#options.folder, this.#credentials));
    this.#written = writing.catch(() => undefined);
    return writing;
  }

  /** Without its new certificate on disk, the next daemon of this node begins with the old one, and renews that. */
  async #keep(): Promise<void> {
    try {
      await this.#write();
    } catch (error) {
      this.#deliver(`the new certificate could not be written to disk: ${String(error)}`);
    }
  }

  #failed(reasons: readonly string[]): void {
    const verb = this.#options.now() < this.#life.endsAt ? "expires" : "expired";
    const what = `this daemon's certificate ${verb} at ${this.#end}`;
    const why = reasons.length === 0 ? "no other daemon is known" : reasons.join("; ");
    this.#deliver(`${what} and has not been renewed yet: ${why}`);
  }

  get #end(): string {
    return new Date(this.#life.endsAt).toISOString();
  }

  /** The same line is not repeated. */
  #deliver(line: string): void {
    if (line === this.#told) return;
    this.#told = line;
    this.#options.log(line);
  }
}

function trustOf({ certificatePem, authorityPem }: Credentials): string | null {
  return certificatesIn(certificatePem).length > 1 ? trustDigest(authorityPem) : null;
}
