import type * as grpc from "@grpc/grpc-js";
import type { HoldAnswer } from "../../../proto/gen/gpumesh/v1/HoldAnswer.ts";
import type { HoldPing__Output } from "../../../proto/gen/gpumesh/v1/HoldPing.ts";

/**
 * Records how long this daemon, as a witness, has answered no ping of a node. Its own start counts as an answer to
 * every node, because it does not know what an earlier process answered.
 */
export class Witness {
  readonly #startedMs = performance.now();
  readonly #answeredMs = new Map<string, number>();
  #isOpen = false;

  /**
   * Whether pings are answered. Before `open` they are not: a machine that was confirmed dead counts as silent until a
   * leader has admitted it again, and it may have been started since.
   */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** Call this when a leader has admitted this daemon since its machine booted. */
  open(): void {
    this.#isOpen = true;
  }

  /** Call this before an answer is sent, because the node may receive it. */
  answers(node: string): void {
    this.#answeredMs.set(node, performance.now());
  }

  /** In whole ms, on a monotonic clock. Never more than the time that has passed. */
  silentMs(node: string): number {
    return Math.floor(performance.now() - (this.#answeredMs.get(node) ?? this.#startedMs));
  }
}

/** Answers the pings of this node in order. */
export function answerPings(
  witness: Witness,
  node: string,
  call: grpc.ServerDuplexStream<HoldPing__Output, HoldAnswer>,
): void {
  call.on("data", ({ sequence }: HoldPing__Output) => {
    if (!witness.isOpen) return;
    witness.answers(node);
    call.write({ sequence });
  });
  call.on("error", () => undefined);
  call.on("end", () => call.end());
}
