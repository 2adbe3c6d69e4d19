import type { GpuReading } from "../../proto/gen/gpumesh/v1/GpuReading.ts";
import type { GpuSampler } from "../hardware/gpu-sampler.ts";
import { isComputing } from "../hardware/nvidia-smi-parser/samples.ts";

/** An older sample is left from an nvidia-smi that hangs. */
const SAMPLE_AGE_MS_MAX = 30_000;

/** A GPU's newest sample as the leader gets it; null without a recent one. */
export function toGpuReading(latest: ReturnType<GpuSampler["latest"]>): GpuReading | null {
  if (latest === null || latest.ageMs > SAMPLE_AGE_MS_MAX) return null;
  const { gpuPercent, memoryUsedMiB, powerW, powerLimitW, temperatureC, uncorrectableErrors } = latest.sample;
  return {
    ...(gpuPercent !== null && {
      utilizationPercent: gpuPercent,
      idleMs: isComputing(latest.sample) ? 0 : Math.max(1, Math.round(latest.idleMs)),
    }),
    ...(memoryUsedMiB !== null && { memoryUsedMib: memoryUsedMiB }),
    ...(powerW !== null && { powerWatts: powerW }),
    ...(powerLimitW !== null && { powerLimitWatts: powerLimitW }),
    ...(temperatureC !== null && { temperatureCelsius: temperatureC }),
    ...(uncorrectableErrors !== null && { uncorrectableErrors }),
    slowdowns: [...latest.sample.slowdowns],
  };
}
