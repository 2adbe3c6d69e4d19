import { partAt } from "./gang.ts";
import type { LaunchInput } from "./launch-input.ts";

/** Divides the part's CPUs among its ranks. By default, each rank would start a thread for every core of the machine. */
export function threadSettings(
  { spec, attempt, partIndex }: LaunchInput,
  ranks: number,
): Readonly<Record<string, string>> {
  if (ranks < 2) return {};
  const cpus = Math.min(partAt(attempt, partIndex).slots, spec.limits?.cpus ?? Infinity);
  return { OMP_NUM_THREADS: String(Math.max(1, Math.floor(cpus / ranks))) };
}
