import { z } from "zod";

/** A line of Docker's answer while it pulls an image. A line about one layer has the id of that layer. */
const stepSchema = z.object({
  /** What went wrong. Engines before Docker 29 repeat it as `error`, which may come alone. */
  errorDetail: z.object({ message: z.string().optional() }).nullish(),
  error: z.string().nullish(),
  id: z.string().optional(),
  status: z.string().optional(),
  progressDetail: z.object({ current: z.number().optional(), total: z.number().optional() }).optional(),
});
export type PullStep = z.infer<typeof stepSchema>;

/** @throws ZodError or SyntaxError for a line that Docker does not send. */
export function parsePullStep(line: string): PullStep {
  return stepSchema.parse(JSON.parse(line));
}

/** Why the pull has failed; null for a step that went well. */
export function failureOf({ errorDetail, error }: PullStep): string | null {
  return errorDetail?.message || error || null;
}

interface Layer {
  readonly bytes: number;
  /** Docker knows the size only when it begins with the layer, and never tells it for a small one. */
  readonly total: number | null;
}

const MB = 1e6;
const GB = 1e9;

/** How much of an image has been pulled. */
export class PullProgress {
  readonly #layers = new Map<string, Layer>();

  take({ id = "", status, progressDetail }: PullStep): void {
    if (status === "Pulling fs layer") this.#layers.set(id, { bytes: 0, total: null });
    else if (status === "Downloading")
      this.#layers.set(id, { bytes: progressDetail?.current ?? 0, total: progressDetail?.total ?? null });
    else if (status === "Download complete") {
      const size = this.#layers.get(id)?.total ?? 0;
      this.#layers.set(id, { bytes: size, total: size });
    }
  }

  /** Of the layers whose size is known so far. */
  get totalBytes(): number {
    return this.#layers.values().reduce((sum, layer) => sum + (layer.total ?? layer.bytes), 0);
  }

  /** `: 1.2 of 4.0 GB`; empty while no size is known. */
  text(): string {
    const layers = [...this.#layers.values()];
    const total = this.totalBytes;
    if (total === 0) return "";
    const bytes = layers.reduce((sum, layer) => sum + layer.bytes, 0);
    const [unit, name] = total >= GB ? [GB, "GB"] : [MB, "MB"];
    const atLeast = layers.some((layer) => layer.total === null) ? "at least " : "";
    const next = bytes === total && atLeast === "" ? ", now unpacking" : "";
    return `: ${(bytes / unit).toFixed(1)} of ${atLeast}${(total / unit).toFixed(1)} ${name}${next}`;
  }
}
