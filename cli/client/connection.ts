import type { CallOptions, ClientReadableStream, Metadata } from "@grpc/grpc-js";
import { addressesIn } from "../../proto/address-header.ts";
import { callUnary, type ReplyOf, type RequestOf } from "../../proto/unary.ts";
import { RETIRED_KEY, TRUST_HEADER, trustDigest } from "../../runtime/certificate-chain.ts";
import type { ApiClient } from "../../proto/gen/gpumesh/v1/Api.ts";
import { ApiError } from "./api-error.ts";
import { BrokenCall, callErrorOf } from "./broken-call.ts";
import { readContext, usableAddresses, type ClientContext } from "./context.ts";
import { openDaemonChannel, type DaemonChannel } from "./daemon-channel.ts";
import { checkLeaderVersion, FOR_ANY_VERSION } from "./mesh-version.ts";
import { abortReason } from "./pause.ts";
import { renewNow } from "./renew-context.ts";
import { Retrying } from "./retrying.ts";
import { STILL_WORKING } from "../../model/still-working.ts";

/** Opens one stream from the mesh. */
export type Open<Message> = (api: ApiClient, options: CallOptions) => ClientReadableStream<Message>;

/** See `ConnectOptions`. */
export interface ConnectionOptions {
  /** Lets the CLI agent lend its connections. It is no part of the public `ConnectOptions`. */
  readonly openLine?: typeof openDaemonChannel;
  readonly renewIn?: string | undefined;
  readonly retryForMs: number;
  readonly unansweredForMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onAddresses?: ((addresses: readonly string[]) => void) | undefined;
  readonly onTrouble?: ((remainingMs: number) => void) | undefined;
  readonly onProgress?: ((text: string | null) => void) | undefined;
}

interface Connecting {
  /** Why the call was hung up; null if it was not. */
  failure: BrokenCall | null;
  stop(): void;
}

/** A connection attempt or TLS handshake that takes longer fails. grpc-js itself has no such limit. */
const CONNECT_TIMEOUT_MS = 3_000;
/** A handshake takes three round trips, and each of them may take a third of a second. */
const CONNECT_TIMEOUT_LEAST_MS = 1_000;
/** The head start of a connection attempt before others begin beside it, as in RFC 8305, section 5. */
export const HEAD_START_MS = 250;
/** The longest time that one daemon may take for a unary call before the client asks another one. */
const TRY_TIMEOUT_MS = 5_000;
const TRY_TIMEOUT_LEAST_MS = 500;
const RENEW_AGAIN_MS = 10_000;

/** The channels whose mesh has passed `checkVersion`. The CLI agent lends one to many connections. */
const checkedChannels = new WeakSet<ApiClient>();

/**
 * Connections to all daemons of one mesh. Calls go to the current daemon. After a failure the next daemon becomes the
 * current one, and the call is repeated there until `retryForMs` has passed.
 */
export class Connection {
  readonly meshId: string;
  readonly retryForMs: number;
  readonly unansweredForMs: number;
  #context: ClientContext;
  readonly #renewIn: string | undefined;
  /** The newest renewal that a daemon has asked for, with its time on the monotonic clock. */
  #renewal: { readonly trust: string; readonly at: number; readonly done: Promise<void> } | null = null;
  /** The certificate that each line presents. */
  readonly #presented = new WeakMap<DaemonChannel, string>();
  readonly #lines = new Map<string, DaemonChannel>();
  readonly #openLine: typeof openDaemonChannel;
  readonly #stopped = new AbortController();
  readonly #unlink: () => void;
  readonly #onTrouble: ((remainingMs: number) => void) | undefined;
  readonly #onProgress: ConnectionOptions["onProgress"];
  readonly #onAddresses: ConnectionOptions["onAddresses"];
  #addresses: readonly string[];
  #troubleToldAt = -Infinity;
  #current = 0;
  #pinned: string | undefined;
  #versionCheck: Promise<void> | undefined;

  constructor(
    context: ClientContext,
    {
      retryForMs,
      unansweredForMs = retryForMs,
      signal,
      renewIn,
      onTrouble,
      onProgress,
      onAddresses,
      openLine: open = openDaemonChannel,
    }: ConnectionOptions,
  ) {
    this.#openLine = open;
    this.#onTrouble = onTrouble;
    this.#onProgress = onProgress;
    this.#onAddresses = context.forwarded ? undefined : onAddresses;
    this.#addresses = context.addresses;
    this.meshId = context.meshId;
    this.retryForMs = retryForMs;
    this.unansweredForMs = unansweredForMs;
    this.#context = context;
    this.#renewIn = renewIn;
    const abort = (): void => this.close(signal === undefined ? undefined : abortReason(signal));
    signal?.addEventListener("abort", abort, { once: true });
    this.#unlink = () => signal?.removeEventListener("abort", abort);
    if (signal?.aborted === true) abort();
  }

  get addresses(): readonly string[] {
    return this.#addresses;
  }

  /** See `ClientContext.forwarded`. */
  get isForwarded(): boolean {
    return this.#context.forwarded === true;
  }

  /** For a stream to a transfer process. */
  get credentials(): { readonly ca: string; readonly cert: string; readonly key: string } {
    const { ca, certificate: cert, key } = this.#context;
    return { ca, cert, key };
  }

  /** The address whose daemon is asked next. */
  get address(): string {
    const { addresses } = this;
    return addresses[this.#current % addresses.length] ?? "";
  }

  /** A signal that is aborted when the caller's signal is, or when the connection closes. */
  signalWith(signal: AbortSignal | undefined): AbortSignal {
    return signal === undefined ? this.#stopped.signal : AbortSignal.any([signal, this.#stopped.signal]);
  }

  /**
   * Makes the same daemon the current one in every command, even if another would connect sooner, because it has the
   * blocks of earlier uploads. After a failure the next one takes over as usual.
   */
  pin(): void {
    const [lowest = ""] = this.addresses.toSorted();
    this.#pinned = lowest;
    this.#current = this.addresses.indexOf(lowest);
  }

  /** Makes the next daemon the current one, unless `address` is no longer the current address. */
  moveOnFrom(address: string): void {
    if (this.address === address) this.#current = (this.#current + 1) % this.addresses.length;
  }

  /** Reports trouble once for calls that fail at the same time, because they fail for the same reason. */
  reportTrouble(remainingMs: number): void {
    const now = performance.now();
    if (now - this.#troubleToldAt < this.retryForMs) return;
    this.#troubleToldAt = now;
    this.#onTrouble?.(remainingMs);
  }

  /** Rejects as `unary` does, and if the mesh is too old for this client. It asks the mesh once for each channel. */
  async checkVersion(): Promise<void> {
    const { signal } = this.#stopped;
    if (signal.aborted) throw abortReason(signal);
    if (checkedChannels.has(this.#line(this.address).api)) return;
    this.#versionCheck ??= this.unary("getMesh", {})
      .then(async (mesh) => {
        await checkLeaderVersion(mesh, async () => (await this.unary("listPools", {})).pools);
        const line = this.#lines.get(this.address);
        if (line !== undefined) checkedChannels.add(line.api);
      })
      .finally(() => (this.#versionCheck = undefined));
    await this.#versionCheck;
  }

  /**
   * Carries out a call on any daemon, and repeats it if no answer comes, or while the mesh works for it. Rejects with `ApiError`, `MeshUnreachable` or
   * the signal's reason.
   */
  async unary<Name extends keyof ApiClient>(
    name: Name,
    request: RequestOf<ApiClient[Name]>,
  ): Promise<ReplyOf<ApiClient[Name]>> {
    if (!FOR_ANY_VERSION.has(name)) await this.checkVersion();
    const signal = this.#stopped.signal;
    const retrying = new Retrying(this, signal);
    using _ = { [Symbol.dispose]: () => this.#onProgress?.(null) };
    for (;;) {
      const { address } = this;
      if (signal.aborted) throw abortReason(signal);
      const line = this.#line(address);
      try {
        const reply = await this.#tryOnce(address, name, request, retrying.remainingMs);
        await this.#renewal?.done;
        return reply;
      } catch (failure) {
        if (signal.aborted) throw abortReason(signal);
        const error = await this.#unlessRenewed(address, line, failure);
        if (!(error instanceof BrokenCall)) throw error;
        if (error.message.startsWith(STILL_WORKING)) {
          retrying.succeeded();
          this.#onProgress?.(error.message);
        } else await retrying.after(address, error);
      }
    }
  }

  /**
   * Opens one stream on the current daemon and yields its messages, without retrying. Throws `BrokenCall` if the stream
   * may be opened again, `ApiError` if the mesh refused it, and the reason of an aborted signal.
   */
  async *stream<Message>(open: Open<Message>, signal: AbortSignal): AsyncGenerator<Message, void> {
    if (signal.aborted) throw abortReason(signal);
    const { address } = this;
    const line = this.#line(address);
    const call = open(line.api, {});
    const hangUp = (): void => call.cancel();
    const connecting = this.#watchConnecting(address, hangUp);
    signal.addEventListener("abort", hangUp, { once: true });
    // The status may arrive after the loop below has ended, when nothing else listens for it.
    call.on("error", () => undefined);
    try {
      for await (const message of call as AsyncIterable<Message>) yield message;
    } catch (error) {
      if (signal.aborted) throw abortReason(signal);
      throw connecting.failure ?? (await this.#unlessRenewed(address, line, callErrorOf(error, "stream")));
    } finally {
      connecting.stop();
      signal.removeEventListener("abort", hangUp);
      hangUp();
    }
    if (signal.aborted) throw abortReason(signal);
  }

  /** Ends all calls: they reject with `reason`. Safe to call twice. */
  close(reason = new Error("the connection to the mesh was closed")): void {
    this.#unlink();
    this.#stopped.abort(reason);
    for (const line of this.#lines.values()) line.close();
    this.#lines.clear();
  }

  async #tryOnce<Name extends keyof ApiClient>(
    address: string,
    name: Name,
    request: RequestOf<ApiClient[Name]>,
    remainingMs: number,
  ): Promise<ReplyOf<ApiClient[Name]>> {
    const signal = this.#stopped.signal;
    const line = this.#line(address);
    // A slow mesh gets as long as the failed tries took.
    const grownMs = Math.max(TRY_TIMEOUT_MS, this.retryForMs - remainingMs || 0);
    const timeoutMs = Math.min(grownMs, 3 * TRY_TIMEOUT_MS, Math.max(TRY_TIMEOUT_LEAST_MS, remainingMs));
    const [begun, call] = [performance.now(), new AbortController()];
    const hangUp = (): void => call.abort();
    const connecting = this.#watchConnecting(address, hangUp);
    const onHeader = (header: Metadata): void => {
      this.#learn(address, addressesIn(header));
      this.#followTrust(address, header.get(TRUST_HEADER)[0]?.toString());
    };
    signal.addEventListener("abort", hangUp, { once: true });
    try {
      return await callUnary(line.api, name, request, { timeoutMs, signal: call.signal, onHeader });
    } catch (error) {
      const failure = callErrorOf(error, "unary");
      const isStuck = failure instanceof BrokenCall && failure.timedOut && !line.ready();
      throw connecting.failure ?? (isStuck ? this.#stuck(address, begun) : failure);
    } finally {
      connecting.stop();
      signal.removeEventListener("abort", hangUp);
    }
  }

  /**
   * Hangs up if the connection takes too long, or if another daemon connects first, which becomes the current one. Only
   * connections race: the call itself goes to one daemon at a time.
   */
  #watchConnecting(address: string, hangUp: () => void): Connecting {
    const line = this.#line(address);
    const begun = performance.now();
    // A daemon that is connected already has had its turn, and must not keep a slower one from getting its own.
    const rivals = this.addresses.filter(
      (other) => address !== this.#pinned && other !== address && this.#lines.get(other)?.ready() !== true,
    );
    let racing = 0;
    const timer = setInterval(() => {
      if (line.ready() || this.#stopped.signal.aborted) return connecting.stop();
      const winner = rivals.find((other) => this.#lines.get(other)?.ready());
      if (winner === undefined && performance.now() - begun < this.#connectTimeoutMs(line)) {
        // Further handshakes would only make slow daemons slower.
        const slow = rivals.filter((other) => this.#lines.get(other)?.shakesHands()).length;
        if (slow < 2 + (performance.now() - begun) / 1_000) racing = 2 * racing + 2;
        for (const other of rivals.slice(0, racing)) this.#line(other).connect();
        return;
      }
      if (winner !== undefined) this.#current = this.addresses.indexOf(winner);
      connecting.stop();
      connecting.failure = this.#stuck(address, begun);
      hangUp();
    }, HEAD_START_MS);
    const connecting: Connecting = { failure: null, stop: () => clearInterval(timer) };
    return connecting;
  }

  /** Renews the context if a daemon trusts other authorities, which means that the mesh rotates its key. */
  #followTrust(address: string, trust: string | undefined): void {
    const [folder, last, at] = [this.#renewIn, this.#renewal, performance.now()];
    if (folder === undefined || trust === undefined || trust === trustDigest(this.#context.ca)) return;
    if (last?.trust === trust && at - last.at < RENEW_AGAIN_MS) return;
    const renew = async (): Promise<void> => {
      await last?.done;
      await this.#reread();
      if (trust === trustDigest(this.#context.ca)) return;
      await renewNow(folder, { ...this.#context, addresses: [address] }, TRY_TIMEOUT_MS);
      await this.#reread();
    };
    this.#renewal = { trust, at, done: renew() };
  }

  /** Makes the refusal of an old certificate a reason to try again, if this or another process has renewed it. */
  async #unlessRenewed(address: string, line: DaemonChannel, error: unknown): Promise<unknown> {
    if (!(error instanceof ApiError) || !error.message.startsWith(RETIRED_KEY)) return error;
    await this.#reread();
    if (this.#presented.get(line) === this.#context.certificate) return error;
    if (this.#lines.get(address) === line) {
      this.#lines.delete(address);
      line.close();
    }
    return new BrokenCall("UNAVAILABLE", error.message);
  }

  async #reread(): Promise<void> {
    const found = this.#renewIn === undefined ? null : await readContext(this.#renewIn).catch(() => null);
    if (found?.key === this.#context.key) this.#context = found;
  }

  #learn(from: string, told: readonly string[]): void {
    if (this.#onAddresses === undefined) return;
    this.#addresses = usableAddresses([...this.#addresses, ...told]);
    this.#onAddresses([from, ...told]);
  }

  /** Short enough to try every address before the time is over, if that is possible. A slow daemon gets more than an absent one. */
  #connectTimeoutMs(line: DaemonChannel): number {
    const fairMs = line.shakesHands()
      ? Math.min(3 * TRY_TIMEOUT_MS, this.retryForMs / 2)
      : Math.min(CONNECT_TIMEOUT_MS, this.retryForMs / this.addresses.length);
    return Math.max(CONNECT_TIMEOUT_LEAST_MS, fairMs);
  }

  /** Closes the channel, so that the next call connects anew instead of waiting for the attempt that hangs. */
  #stuck(address: string, begun: number): BrokenCall {
    this.#lines.get(address)?.close();
    this.#lines.delete(address);
    const seconds = ((performance.now() - begun) / 1_000).toFixed(1);
    const error = `the connection attempt got no answer within ${seconds} s`;
    return new BrokenCall("UNAVAILABLE", error, { error, answered: false, permanent: false });
  }

  #line(address: string): DaemonChannel {
    const known = this.#lines.get(address);
    if (known !== undefined) return known;
    const line = this.#openLine(address, this.#context);
    this.#lines.set(address, line);
    this.#presented.set(line, this.#context.certificate);
    return line;
  }
}
