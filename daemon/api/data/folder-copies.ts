import { status } from "@grpc/grpc-js";
import { STILL_COPYING } from "../../../model/data/job-source.ts";
import { CallError } from "../../mesh/call-error.ts";

/** A client gives a call 5 s. */
const WAIT_MS_MAX = 2_000;
/** Nobody waits for a copy that no call has asked about for so long. A finished one serves new requests as long. */
const IDLE_MS_MAX = 60_000;

export interface CopyOrder<Result> {
  /** Orders with one key share a copy. */
  readonly key: string;
  /** For users. */
  readonly title: string;
  readonly run: (onProgress: (text: string) => void, signal: AbortSignal) => Promise<Result>;
}

interface Copy<Result> {
  readonly title: string;
  readonly result: Promise<Result>;
  readonly idle: NodeJS.Timeout;
  readonly progress: { text: string };
}

/**
 * The copies that a leader has ordered. One may take far longer than a call, so the call fails with its progress, and the
 * client repeats it. A new leader orders it again, and finds the blocks that are stored already.
 */
export class FolderCopies<Result> {
  readonly #byKey = new Map<string, Copy<Result>>();
  readonly #byRequest = new Map<string, { readonly copy: Copy<Result>; readonly idle: NodeJS.Timeout }>();

  /**
   * Throws a CallError that begins with `STILL_COPYING` if the copy takes longer.
   *
   * @param order is called once for each request, so a repeated call stays with its version while the job saves newer ones
   */
  async ask(request: string, order: () => Promise<CopyOrder<Result>>): Promise<Result> {
    const { copy, idle } = this.#byRequest.get(request) ?? this.#note(request, await order());
    for (const expiry of [idle, copy.idle]) expiry.refresh();
    const late = Promise.withResolvers<null>();
    const timer = setTimeout(late.resolve, WAIT_MS_MAX, null);
    try {
      const done = await Promise.race([copy.result.then((result) => ({ result })), late.promise]);
      if (done !== null) return done.result;
    } catch (error) {
      clearTimeout(idle);
      this.#byRequest.delete(request);
      throw error;
    } finally {
      clearTimeout(timer);
    }
    throw new CallError(status.UNAVAILABLE, `${STILL_COPYING} ${copy.title}: ${copy.progress.text}`);
  }

  #note(request: string, order: CopyOrder<Result>) {
    const noted = {
      copy: this.#byKey.get(order.key) ?? this.#begin(order),
      idle: setTimeout(() => this.#byRequest.delete(request), IDLE_MS_MAX).unref(),
    };
    this.#byRequest.set(request, noted);
    return noted;
  }

  #begin({ key, title, run }: CopyOrder<Result>): Copy<Result> {
    const [abandoned, progress] = [new AbortController(), { text: "listing its files" }];
    const result = run((text) => (progress.text = text), abandoned.signal);
    const copy = { title, result, progress, idle: setTimeout(() => abandoned.abort(), IDLE_MS_MAX).unref() };
    const forget = (): boolean => this.#byKey.delete(key);
    result.then(() => setTimeout(forget, IDLE_MS_MAX).unref(), forget);
    this.#byKey.set(key, copy);
    return copy;
  }
}
