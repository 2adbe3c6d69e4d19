import { parentPort, workerData } from "node:worker_threads";
import { simulateSharing, type SharingPolicy } from "../../../scheduler/simulate/sharing/compare.ts";
import type { Workload } from "../../../scheduler/simulate/sharing/workload.ts";

/** One run of `bench sharing`, in a thread of its own. It answers with its metrics. */
const { workload, policy } = workerData as { readonly workload: Workload; readonly policy: SharingPolicy };
parentPort?.postMessage(simulateSharing(workload, policy), []);
