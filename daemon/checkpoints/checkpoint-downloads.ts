import type { CheckpointRecord } from "../../model/job/checkpoint.ts";

/** A download that reads nothing for so long is over. */
const IDLE_MS_MAX = 300_000;

/** Pins the checkpoints that users download from this node, since a job may replace them faster than that. */
export class CheckpointDownloads {
  readonly #pins = new Map<
    string,
    { readonly tree: string; readonly step: CheckpointRecord; readonly expiry: NodeJS.Timeout }
  >();

  /** Begins or extends a pin. */
  pin(job: number, tree: string, step: CheckpointRecord): void {
    const key = `${job}/${tree}`;
    const expiry =
      this.#pins.get(key)?.expiry.refresh() ?? setTimeout(() => this.#pins.delete(key), IDLE_MS_MAX).unref();
    this.#pins.set(key, { tree, step, expiry });
  }

  /** Finds only the job's own, because the user may not be allowed to read other jobs. */
  pinned(job: number, tree: string): CheckpointRecord | undefined {
    return this.#pins.get(`${job}/${tree}`)?.step;
  }

  needs(tree: string): boolean {
    return this.#pins.values().some((pin) => pin.tree === tree);
  }
}
