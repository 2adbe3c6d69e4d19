import { status } from "@grpc/grpc-js";
import { STILL_WORKING } from "../../model/still-working.ts";
import { CallError } from "../mesh/call-error.ts";

/** A client gives a call 5 s. */
const WAIT_MS_MAX = 2_000;
/** Nobody waits for a task that no call has asked about for so long. A finished one serves new requests as long. */
const IDLE_MS_MAX = 60_000;

export interface WorkOrder<Result> {
  /** Orders with one key share a task. */
  readonly key: string;
  /** For users, such as `copying job://12/out`. */
  readonly activity: string;
  readonly run: (onProgress: (text: string) => void, signal: AbortSignal) => Promise<Result>;
}

interface Task<Result> {
  readonly activity: string;
  readonly result: Promise<Result>;
  readonly idle: NodeJS.Timeout;
  readonly progress: { text: string };
}

/** Tasks that may take far longer than a call. The call then fails with their progress, and the client repeats it. A new leader begins them again. */
export class SlowWork<Result> {
  readonly #byKey = new Map<string, Task<Result>>();
  readonly #byRequest = new Map<string, { readonly task: Task<Result>; readonly idle: NodeJS.Timeout }>();

  /**
   * Throws a CallError that begins with `STILL_WORKING` if the task takes longer.
   *
   * @param order is called once for each request, so a repeated call stays with its version while newer ones appear
   */
  async ask(request: string, order: () => Promise<WorkOrder<Result>> | WorkOrder<Result>): Promise<Result> {
    const { task, idle } = this.#byRequest.get(request) ?? this.#note(request, await order());
    for (const expiry of [idle, task.idle]) expiry.refresh();
    const late = Promise.withResolvers<null>();
    const timer = setTimeout(late.resolve, WAIT_MS_MAX, null);
    try {
      const done = await Promise.race([task.result.then((result) => ({ result })), late.promise]);
      if (done !== null) return done.result;
    } catch (error) {
      clearTimeout(idle);
      this.#byRequest.delete(request);
      throw error;
    } finally {
      clearTimeout(timer);
    }
    throw new CallError(status.UNAVAILABLE, `${STILL_WORKING}${task.activity}: ${task.progress.text}`);
  }

  #note(request: string, order: WorkOrder<Result>) {
    const noted = {
      task: this.#byKey.get(order.key) ?? this.#begin(order),
      idle: setTimeout(() => this.#byRequest.delete(request), IDLE_MS_MAX).unref(),
    };
    this.#byRequest.set(request, noted);
    return noted;
  }

  #begin({ key, activity, run }: WorkOrder<Result>): Task<Result> {
    const [abandoned, progress] = [new AbortController(), { text: "listing its files" }];
    const result = run((text) => (progress.text = text), abandoned.signal);
    const task = {
      activity,
      result,
      progress,
      idle: setTimeout(() => abandoned.abort(), IDLE_MS_MAX).unref(),
    };
    const forget = (): boolean => this.#byKey.delete(key);
    result.then(() => setTimeout(forget, IDLE_MS_MAX).unref(), forget);
    this.#byKey.set(key, task);
    return task;
  }
}
