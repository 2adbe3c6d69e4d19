import type { ResetGpusReply } from "../../../proto/gen/gpumesh/v1/ResetGpusReply.ts";
import type { ResetGpusRequest__Output } from "../../../proto/gen/gpumesh/v1/ResetGpusRequest.ts";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Gpu } from "../../../model/node/inventory.ts";
import type { OfferGpus } from "./excluded-gpus.ts";
import type { GpuWatch } from "./gpu-watch.ts";

/** As `resetGpus`. */
type Reset = (gpus: readonly Gpu[], mig: boolean | undefined) => Promise<void>;

const REMEMBERED_MAX = 64;

/** Serves `node reset-gpu`. A reset outlasts a call, so the caller repeats its request until it is done. */
export class GpuResets {
  readonly #watch: GpuWatch;
  readonly #reset: Reset;
  readonly #offer: OfferGpus;
  /** By request id, the oldest first. */
  readonly #replies = new Map<string, ResetGpusReply>();

  constructor(watch: GpuWatch, reset: Reset, offer: OfferGpus = (all) => all) {
    this.#watch = watch;
    this.#reset = reset;
    this.#offer = offer;
  }

  answer(request: ResetGpusRequest__Output): ResetGpusReply {
    const { requestId } = request;
    const known = this.#replies.get(requestId);
    if (known !== undefined) return known;
    if ([...this.#replies.values()].some(({ done }) => done === false))
      return { done: true, failure: "another reset is in progress: try again when it has ended" };
    for (const old of [...this.#replies.keys()].slice(0, -REMEMBERED_MAX)) this.#replies.delete(old);
    this.#replies.set(requestId, { done: false });
    void this.#run(request).then(
      () => this.#replies.set(requestId, { done: true }),
      (error: unknown) => this.#replies.set(requestId, { done: true, failure: errorMessage(error) }),
    );
    return { done: false };
  }

  async #run({ gpus: names, mig }: ResetGpusRequest__Output): Promise<void> {
    const all = this.#watch.facts().inventory.gpus;
    const offered = this.#offer(all);
    const chosen = names.length === 0 ? offered : [...new Set(names.map((name) => findGpu(offered, name)))];
    if (chosen.length === 0 && all.length > 0) throw new Error("all GPUs of the node are excluded");
    // Without names, nvidia-smi resets all GPUs of the machine.
    const named = names.length === 0 && offered.length === all.length ? [] : chosen;
    await this.#watch.withholdDuring(
      chosen.map(({ uuid }) => uuid),
      () => this.#reset(named, mig === "" ? undefined : mig === "on"),
    );
  }
}

function findGpu(all: readonly Gpu[], name: string): Gpu {
  const gpu = all.find(({ index, uuid, pciBusId }) =>
    [String(index), uuid, pciBusId].some((id) => id.toLowerCase() === name.toLowerCase()),
  );
  if (gpu !== undefined) return gpu;
  const known = all.map(({ index }) => index).join(", ") || "none";
  throw new Error(`there is no GPU ${JSON.stringify(name.slice(0, 64))}; the node has: ${known}`);
}
