import { join } from "node:path";
import { CHECKPOINT_MARK_NAME, SAVE_BEGIN_NAME } from "../../../scheduler/launch/layout.ts";
import type { PartReport } from "../../../scheduler/model/job/part-report.ts";
import { files } from "../../guarded-fs/files.ts";

/** How often the mesh hears of saved work at most. A job may save more often. */
const LOOK_EVERY_MS = 30_000;

type Saved = Extract<PartReport, { readonly kind: "saved" }>;

/** Checks from time to time whether a job has touched the file that says that its work is saved. */
export class CheckpointWatch {
  readonly #folder: string;
  readonly #onSaved: (saved: Saved) => void;
  readonly #everyMs: number;
  #begun = false;
  #newest = 0;

  /** @param folder the folder of the attempt */
  constructor(folder: string, onSaved: (saved: Saved) => void, everyMs = LOOK_EVERY_MS) {
    this.#folder = folder;
    this.#onSaved = onSaved;
    this.#everyMs = everyMs;
  }

  /** Checks until the signal aborts. Only the first call has an effect. */
  begin(signal: AbortSignal): void {
    if (this.#begun || signal.aborted) return;
    this.#begun = true;
    const timer = setInterval(() => void this.#look(signal), this.#everyMs).unref();
    signal.addEventListener("abort", () => clearInterval(timer));
  }

  async #look(signal: AbortSignal): Promise<void> {
    const at = await this.#touchedAt(CHECKPOINT_MARK_NAME);
    if (at <= this.#newest) return;
    const beganAt = await this.#touchedAt(SAVE_BEGIN_NAME);
    if (at <= this.#newest || signal.aborted) return;
    // Otherwise it is the beginning of an earlier save, or of the next one.
    const isTimed = beganAt > this.#newest && beganAt <= at;
    this.#newest = at;
    this.#onSaved({ kind: "saved", at, ...(isTimed && { tookMs: Math.max(1, at - beganAt) }) });
  }

  /** Unix ms; 0 for never. Most jobs make neither file. */
  #touchedAt(name: string): Promise<number> {
    return files.look(join(this.#folder, name)).then(
      (found) => found?.changedAt ?? 0,
      () => 0,
    );
  }
}
