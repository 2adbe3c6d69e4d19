/** GPU time for which there are samples, and the part of it in which the GPUs computed nothing. In whole GPU-ms. */
export interface GpuTime {
  readonly sampledMs: number;
  readonly idleMs: number;
}

/** The sum as a field to spread into a record, which stays without it if nothing was sampled. */
export function sumGpuTimes(...times: readonly (GpuTime | undefined)[]): { readonly gpuTime?: GpuTime } {
  const sum = (key: keyof GpuTime): number => times.reduce((total, time) => total + (time?.[key] ?? 0), 0);
  const sampledMs = sum("sampledMs");
  return sampledMs === 0 ? {} : { gpuTime: { sampledMs, idleMs: sum("idleMs") } };
}
