/**
 * Loads the modules that a daemon loads late or only sometimes, which leaves them in the compile cache, see `runtime.js`.
 * Rejects if this version cannot be loaded here.
 */
export async function loadLateModules(): Promise<void> {
  await import("../main/daemon.ts");
  await import("../main/replica.ts");
  await import("../executor/containers/engine.ts");
  await import("../hardware/inventory-watch.ts");
  await import("../hardware/nvidia-smi-output.ts");
  await import("../hardware/nvidia-smi-parser/link-strengths.ts");
}
